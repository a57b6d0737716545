const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const { mkdtempSync, rmSync, symlinkSync } = require("node:fs");
const { tmpdir } = require("node:os");
const { dirname, join } = require("node:path");
const { beforeEach, test } = require("node:test");
const { context, propagation, SpanKind, SpanStatusCode, trace } = require("@opentelemetry/api");
const { AsyncLocalStorageContextManager } = require("@opentelemetry/context-async-hooks");
const { W3CTraceContextPropagator } = require("@opentelemetry/core");
const { TracerProvider } = require("@opentelemetry/sdk-trace");
const { Cluster } = require("../dist/cluster");
const { LograftError } = require("../dist/errors");
const { Retry } = require("../dist/worker");
const { response, scriptedConnection } = require("./fakes");

const TRACE = "0af7651916cd43dd8448eb211c80319c";
const SENDER = "b7ad6b7169203331";
const PARENT = `00-${TRACE}-${SENDER}-01`;
const ORDER = { topic: "orders", value: "x" };

const ended = [];
const processor = { onStart() {}, onEnd: (span) => ended.push(span) };
const propagator = new W3CTraceContextPropagator();
context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
propagation.setGlobalPropagator(propagator);
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [processor] }));
beforeEach(() => ended.splice(0));

const named = (name) => ended.filter((span) => span.name === name);
const parentOf = (span) => span.parentSpanContext?.spanId;
const idOf = (span) => span.spanContext().spanId;
const headerOf = (span) => `traceparent=00-${span.spanContext().traceId}-${idOf(span)}-01`;
const headersOf = ({ record }) => (record.headers ?? []).map(({ key, value }) => `${key}=${value}`);
const stored = (offset, value = Buffer.from(PARENT)) => ({
  topic: "orders",
  partition: 0,
  offset,
  headers: [{ key: "traceparent", value }],
});
const inRequest = (work) =>
  trace.getTracer("shop").startActiveSpan("request", async (span) => [await work(), span].at(-1));
const writes = ({ correlationId, records }, broker) =>
  broker.answer({
    correlationId,
    failedCount: 0,
    results: records.map((_, offset) => ({ correlationId: offset, partition: 0, offset })),
  });

/** Runs the work with a cluster whose one broker follows the script. Returns that broker's requests. */
async function using(script, work, more = {}) {
  const connection = Object.assign(scriptedConnection(script), more);
  const cluster = new Cluster(connection, 60_000, 1 << 30);
  try {
    await work(cluster, connection.links[0]);
  } finally {
    await cluster.close();
  }
  return connection.links[0].requests;
}

test("a send replaces an earlier context in a copy of the headers, and links to it", async () => {
  const headers = Object.freeze({ shop: "north", TraceParent: PARENT, tracestate: "old=1" });
  let request;

  const [{ records }] = await using(
    writes,
    async (cluster) => (request = await inRequest(() => cluster.publish({ ...ORDER, headers }))),
  );

  const [send] = named("send orders");
  assert.deepEqual(
    [send.kind, parentOf(send), send.links.map((link) => link.context.spanId)],
    [SpanKind.PRODUCER, idOf(request), [SENDER]],
  );
  assert.deepEqual(headersOf(records[0]), ["shop=north", headerOf(send)]);
});

test("outside of a span a record continues its own trace", async () => {
  await using(writes, (cluster) => cluster.publishAll([{ ...ORDER, headers: { traceparent: PARENT } }]));

  assert.deepEqual(named("send orders").map(parentOf), [SENDER]);
});

test("a record that is refused, at once or by the broker, fails its span", async () => {
  const refuses = ({ correlationId }, broker) =>
    broker.answer({
      correlationId,
      failedCount: 1,
      results: [{ correlationId: 0, failure: { code: "ERROR_CODE_INVALID_REQUEST", message: "planted" } }],
    });

  await using(refuses, async (cluster) => {
    await assert.rejects(cluster.publish({ ...ORDER, value: Buffer.alloc(16 << 20) }), /RECORD_TOO_LARGE/);
    await assert.rejects(cluster.publish(ORDER), /planted/);
  });

  assert.deepEqual(
    ended.map(({ status }) => status.code),
    [SpanStatusCode.ERROR, SpanStatusCode.ERROR],
  );
});

test("a named producer and a transaction have a span for each record", async () => {
  const answers = (_, broker) => broker.answer({ partition: 0, offset: 3, duplicate: false });
  const [sent] = await using(answers, (cluster) => cluster.namedProducer("relay").publish({ ...ORDER, sequence: 1 }));
  let records;
  await using(writes, (cluster, link) => {
    link.probe = async () => {};
    link.call = async (_, request) => ({
      records: (records = request.records).map((_, offset) => ({ partition: 0, offset })),
    });
    return cluster.transact("id", [ORDER, ORDER]);
  });

  assert.deepEqual([sent, ...records].flatMap(headersOf), named("send orders").map(headerOf));
  assert.equal(ended.length, 3);
});

test("each attempt of a queue's handler is a child of the send", async () => {
  const active = [];
  let worker;
  const delivers = (request, broker) => {
    if (request.start || request.settle?.[0].id === 1) {
      const attempt = request.start ? 1 : 2;
      broker.answer({ settled: [], deliveries: [{ id: attempt, attempt, record: stored(0) }] });
    } else if (request.settle) {
      worker.stop();
    }
  };

  const requests = await using(delivers, (cluster) =>
    (worker = cluster.queue("billing")).process(async ({ attempt }) => {
      await new Promise(setImmediate);
      active.push(idOf(trace.getActiveSpan()));
      if (attempt === 1) throw new Retry("busy");
    }),
  );

  const spans = named("process orders");
  assert.deepEqual(
    spans.map((span) => [parentOf(span), span.status.code]),
    [
      [SENDER, SpanStatusCode.ERROR],
      [SENDER, SpanStatusCode.UNSET],
    ],
  );
  assert.deepEqual(active, spans.map(idOf));
  assert.deepEqual(
    requests.flatMap(({ settle = [] }) => settle.map(({ action }) => action)),
    ["WORK_ACTION_RETRY", "WORK_ACTION_ACK"],
  );
});

test("in a loop, a record without a readable context begins a trace that links to the loop's span", async () => {
  const records = [
    stored(0),
    stored(1, null),
    stored(2, Buffer.from([0, 255])),
    stored(3, Buffer.from(PARENT.slice(1))),
  ];
  const sends = (request, broker) => request.start && broker.answer(response({ records, started: true }));
  let loop;

  await using(sends, async (cluster) => {
    const orders = cluster.subscribe("orders");
    loop = await inRequest(async () => {
      for await (const record of orders) if ((await orders.trace(record, () => record.offset)) === 3) orders.stop();
    });
  });

  assert.deepEqual(named("process orders").map(parentOf), [SENDER, undefined, undefined, undefined]);
  assert.deepEqual(
    named("process orders").map(({ links }) => links[0].context.spanId),
    Array(4).fill(idOf(loop)),
  );
});

test("the results of transform are children of their record, and end with their transaction", async () => {
  const sends = (request, broker) =>
    request.start && broker.answer(response({ records: [stored(0), stored(1)], started: true }));
  const written = [];

  await using(sends, async (cluster, link) => {
    link.call = async (_, { records }) => {
      assert.equal(named("send invoices").length, written.length);
      if (written.push(...records) === 2) throw new LograftError("INVALID_REQUEST", "planted");
      return {};
    };
    const orders = cluster.subscribe("orders", { group: "billing" });
    await assert.rejects(
      orders.transform("billing-1", () => [{ topic: "invoices", value: "x" }]),
      /planted/,
    );
  });

  const invoices = named("send invoices");
  assert.deepEqual(invoices.map(parentOf), named("process orders").map(idOf));
  assert.deepEqual(
    invoices.map(({ status }) => status.code),
    [SpanStatusCode.UNSET, SpanStatusCode.ERROR],
  );
  assert.deepEqual(written.flatMap(headersOf), invoices.map(headerOf));
});

test("a failure of OpenTelemetry fails no record, and is warned of once", async (t) => {
  for (const [owner, method] of [
    [processor, "onStart"],
    [processor, "onEnd"],
    [propagator, "inject"],
    [propagator, "extract"],
  ]) {
    const planted = t.mock.method(owner, method, () => assert.fail("planted"));
    const warnings = [];
    const work = async (cluster) => {
      const record = { ...stored(0), headers: [["traceparent", Buffer.from(PARENT)]] };
      assert.equal((await cluster.subscribe("orders").trace(record, () => cluster.publish(ORDER))).offset, 0);
    };

    await using(writes, work, { warn: (message) => warnings.push(message) });

    assert.equal(warnings.length, 1, method);
    planted.mock.restore();
  }
});

test("a client can do without traces", async () => {
  const [{ records }] = await using(writes, (cluster) => inRequest(() => cluster.publish(ORDER)), { tracing: false });

  assert.deepEqual([headersOf(records[0]), ended], [[], []]);
});

test("nothing is traced without the API, or without a provider", (t) => {
  const onlyGrpc = mkdtempSync(join(tmpdir(), "lograft-"));
  t.after(() => rmSync(onlyGrpc, { recursive: true }));
  symlinkSync(dirname(dirname(require.resolve("@grpc/grpc-js/package.json"))), join(onlyGrpc, "@grpc"));
  const program = `require("../dist");
    const tracer = require("../dist/tracing").tracerOf({ tracing: true, warn: console.log });
    console.log(tracer, Object.keys(require.cache).some((file) => file.includes("@opentelemetry")));`;
  const run = (NODE_PATH) =>
    execFileSync(process.execPath, ["-e", program], { cwd: __dirname, env: { NODE_PATH }, encoding: "utf8" });

  assert.equal(run(onlyGrpc), "undefined false\n");
  assert.equal(run(process.env.NODE_PATH), "undefined true\n");
});
