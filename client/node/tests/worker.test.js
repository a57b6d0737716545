const assert = require("node:assert/strict");
const { test } = require("node:test");
const { Server, ServerCredentials, status } = require("@grpc/grpc-js");
const { Link, logService } = require("../dist/connection");
const { SecurityReader } = require("../dist/security-reader");
const { toWire } = require("../dist/records");
const { Retry, Worker } = require("../dist/worker");
const { scriptedConnection, until } = require("./fakes");

/** Delivers one record, and stops the worker once that is settled. */
function work(handler, options) {
  const settled = [];
  const warnings = [];
  const connection = scriptedConnection((request, broker) => {
    if (request.start) broker.answer({ settled: [], deliveries: [{ id: 1, attempt: 1, record: { headers: [] } }] });
    if (request.settle) worker.stop();
    settled.push(...(request.settle ?? []));
  });
  connection.warn = (message) => warnings.push(message);
  const worker = new Worker(connection, "billing", [], () => {});
  return { settled, warnings, requests: connection.links[0].requests, ended: worker.process(handler, options) };
}

test("a generator is refused and costs no attempt", async () => {
  for (const generator of [function* () {}, async function* () {}]) {
    const direct = work(generator);
    await assert.rejects(direct.ended, /generator/);
    assert.deepEqual(direct.requests, []);
    const wrapped = work(() => generator());
    await assert.rejects(wrapped.ended, /generator/);
    assert.deepEqual(wrapped.settled, [{ id: 1, action: "WORK_ACTION_UNTRIED" }]);
  }
});

test("a pause that is no number is the queue's own, with a warning", async () => {
  const numbers = [
    [1500.2, 1500, 0],
    ["1500", 1500, 0],
    [-1, 0, 0],
    [undefined, undefined, 0],
  ];
  const others = [NaN, null, "30s", "", Infinity].map((after) => [after, undefined, 1]);
  for (const [after, pauseMs, warningCount] of [...numbers, ...others]) {
    const { settled, warnings, ended } = work(() => Promise.reject(new Retry("busy", after)));
    await ended;
    assert.deepEqual(settled, [{ id: 1, action: "WORK_ACTION_RETRY", reason: "busy", pauseMs }]);
    assert.equal(warnings.length, warningCount);
  }
});

test("whatever a handler throws is retried, also a value without a text", async () => {
  const withoutText = { toString: () => assert.fail("no text") };
  const numbered = Object.assign(new Retry("busy"), { message: 7 });
  for (const thrown of [Object.create(null), withoutText, numbered, Symbol("down"), undefined]) {
    // eslint-disable-next-line @typescript-eslint/prefer-promise-reject-errors -- A handler may throw anything.
    const { settled, ended } = work(() => Promise.reject(thrown));
    await ended;
    assert.deepEqual(
      settled.map(({ action }) => action),
      ["WORK_ACTION_RETRY"],
    );
  }
});

test("a worker may do without renewals", async () => {
  const { requests, ended } = work(() => {}, { renew: false });
  await ended;
  assert.equal(requests[0].start.renewManually, true);
});

test("after a broken stream, free slots take records while a long handler still runs", async () => {
  const delivers = (offset) => (request, broker) =>
    request.start && broker.answer({ settled: [], deliveries: [{ id: 1, record: { offset, headers: [] } }] });
  const connection = scriptedConnection(delivers(0), delivers(1));
  const [first, second] = connection.links;
  const worker = new Worker(connection, "billing", [], () => {});
  let endLongJob;
  const ended = worker.process(
    ({ record }) => record.offset === 0 && new Promise((resolve) => (endLongJob = resolve)),
    { concurrency: 3 },
  );
  try {
    await until(() => endLongJob);
    first.broker.die();
    await until(() => second.requests.length === 2);
    assert.match(connection.warnings[0], /the broker is gone/);
    endLongJob();
    await until(() => second.requests.length === 3);
  } finally {
    worker.stop();
    endLongJob();
    await ended;
  }

  assert.deepEqual(
    second.requests.map(({ credit, settle, lastReceivedId }) => [credit, settle?.length, lastReceivedId]),
    [
      [2, undefined, undefined],
      [1, 1, undefined],
      [1, undefined, undefined],
      [undefined, undefined, 1],
    ],
  );
});

test("times may have fractions", () => {
  const { timestampMs, deliverAtMs } = toWire({
    topic: "t",
    value: "a",
    timestampMs: 5.7,
    deliverAtMs: 1e12 + 0.2,
  }).record;
  assert.deepEqual([timestampMs, deliverAtMs], [5, 1e12 + 1]);
  assert.throws(() => toWire({ topic: "t", value: "a", timestampMs: NaN }), TypeError);
});

test("a delivery time in seconds is refused", () => {
  assert.throws(() => toWire({ topic: "t", value: "a", deliverAtMs: 1798594831 }), /not seconds/);
});

test("a stream on its own thread promises heartbeats, and passes on responses and failures", async (context) => {
  const server = new Server();
  context.after(() => server.forceShutdown());
  const promises = [];
  server.addService(
    { Work: logService.Work },
    {
      Work(call) {
        promises.push(...call.metadata.get("lograft-heartbeats"));
        call.on("data", ({ credit }) =>
          credit < 0
            ? call.emit("error", { code: status.UNAUTHENTICATED, details: "who?" })
            : call.write({ lost: [credit] }),
        );
        call.on("end", () => call.end());
      },
    },
  );
  const port = await new Promise((resolve) =>
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (_, bound) => resolve(bound)),
  );
  const link = new Link(`127.0.0.1:${port}`, new SecurityReader(undefined), "test");
  context.after(() => link.close());
  const answers = async (credit) => {
    const stream = link.streamWithHeartbeats(logService.Work);
    const lost = [];
    stream.send({ credit });
    for (stream.finish(); !stream.hasEnded; lost.push(...(stream.poll()?.lost ?? []))) await stream.changed(1_000);
    return lost;
  };

  assert.deepEqual(await answers(7), [7]);
  await assert.rejects(answers(-1), { code: "UNAUTHENTICATED" });
  assert.deepEqual(promises, ["30000", "30000"]);
});
