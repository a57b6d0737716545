// Subscriptions whose applications are slow, hang, or have many results.

const assert = require("node:assert/strict");
const { test } = require("node:test");
const { Server, ServerCredentials } = require("@grpc/grpc-js");
const { Connection, logService, metadataService } = require("../dist/connection");
const { Subscription } = require("../dist/subscription");
const { response, scriptedConnection, until } = require("./fakes");

const backlog =
  (count, started = true) =>
  (request, broker) => {
    const records = Array.from({ length: count }, (_, offset) => ({
      topic: "orders",
      partition: 0,
      offset,
      headers: [],
    }));
    if (request.start) broker.answer(response({ started, records, creditUsed: 77 }));
  };
const member = (connection, options) =>
  new Subscription(connection, ["orders"], { group: "billing", ...options }, () => {});

/** A gRPC server that answers the start of each stream with a record. */
async function served(context) {
  const server = new Server();
  context.after(() => server.forceShutdown());
  const [headers, requests] = [[], []];
  const Subscribe = (call) => {
    headers.push(...call.metadata.get("lograft-heartbeats"));
    call.on("data", (request) =>
      request.start ? call.write({ started: true, records: [{ topic: "orders" }] }) : requests.push(request),
    );
  };
  const DescribeTopics = (_, answer) => answer(null, {});
  server.addService(
    { Subscribe: logService.Subscribe, DescribeTopics: metadataService.DescribeTopics },
    { Subscribe, DescribeTopics },
  );
  const port = await new Promise((resolve) =>
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (_, bound) => resolve(bound)),
  );
  return {
    headers,
    requests,
    connection: new Connection([`127.0.0.1:${port}`], undefined, "test", () => {}, false, 120),
  };
}

function startedThreads(context) {
  const threads = [];
  const note = (thread) => threads.push(thread);
  process.on("worker", note);
  context.after(() => process.off("worker", note));
  return threads;
}

test("streams share one thread, which ends with the last of them", async (context) => {
  const { connection, requests } = await served(context);
  const threads = startedThreads(context);
  const links = [connection.open(), connection.open()];
  context.after(() => links.map((link) => link.close()));
  const streams = links.map((link) => link.streamWithHeartbeats(logService.Subscribe));
  for (const stream of streams) stream.send({ start: { topics: ["orders"] } });
  for (const stream of streams) await until(() => stream.poll());

  links[0].close();
  await until(() => streams[0].failure);
  streams[1].send({ creditBytes: 7 });
  await until(() => requests.some(({ creditBytes }) => creditBytes === 7));
  links[1].close();

  assert.equal(threads.length, 1);
  await until(() => threads[0].threadId === -1);
});

test("without a group, heartbeats need no thread and are not promised", async (context) => {
  const { connection, headers, requests } = await served(context);
  const threads = startedThreads(context);
  for await (const _ of new Subscription(connection, ["orders"], {}, () => {})) {
    await until(() => requests.length >= 5);
    break;
  }

  assert.deepEqual([threads.length, headers, requests.at(-1).creditBytes], [0, [], undefined]);
});

test("heartbeats continue while a handler blocks the event loop", async (context) => {
  const { connection, headers, requests } = await served(context);
  const link = connection.open();
  context.after(() => link.close());
  const stream = link.streamWithHeartbeats(logService.Subscribe);
  stream.send({ start: { topics: ["orders"] } });
  while (!stream.poll()) await stream.changed(1_000);

  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);

  await until(() => requests.length >= 5);
  assert.deepEqual([headers, requests.at(-1).creditBytes], [["120"], undefined]);
});

test("a member sends its poll interval, and leaves the release timeout to it", async () => {
  const connection = scriptedConnection(backlog(1));
  for await (const _ of member(connection)) break;

  const { maxPollIntervalMs, releaseTimeoutMs } = connection.links[0].requests[0].start;
  assert.deepEqual([maxPollIntervalMs, releaseTimeoutMs], [300_000, 0]);
});

test("the answer to a heartbeat may come before the start", async () => {
  const answersFirst = (request, broker) => {
    if (request.start) broker.answer(response({}));
    backlog(1)(request, broker);
  };
  const offsets = [];
  for await (const { offset } of member(scriptedConnection(answersFirst))) {
    offsets.push(offset);
    break;
  }

  assert.deepEqual(offsets, [0]);
});

test("a broker that does not report the start is too old", async () => {
  const batches = member(scriptedConnection(backlog(1, false))).batches();

  await assert.rejects(batches.next(), { code: "UNSUPPORTED_VERSION", message: /needs brokers of Lograft 0.8.0/ });
});

test("the default poll interval grows after a single record that outlasted it", async (context) => {
  let now = 0;
  context.mock.method(performance, "now", () => now);
  async function rejoined(count, elapsedMs, options) {
    const connection = scriptedConnection(backlog(count), backlog(count));
    for await (const _ of member(connection, options).batches()) {
      if (connection.links[1].requests.length > 0) break;
      now += elapsedMs;
      connection.links[0].broker.die();
    }
    return [connection.links[1].requests[0].start.maxPollIntervalMs, /poll interval/.test(connection.warnings.join())];
  }

  assert.deepEqual(await rejoined(1, 400_000), [800_000, true]);
  assert.deepEqual(await rejoined(1, 50_000_000), [86_400_000, true]);
  assert.deepEqual(await rejoined(1, 200_000), [300_000, false]);
  assert.deepEqual(await rejoined(2, 400_000), [300_000, false]);
  assert.deepEqual(await rejoined(1, 400_000, { maxPollIntervalMs: 300_000 }), [300_000, false]);
});

test("the end of a stream is logged while the handler hangs, and the buffered records are dropped", async () => {
  const connection = scriptedConnection(backlog(3), backlog(1));
  const offsets = [];
  for await (const { offset } of member(connection)) {
    if (offsets.push(offset) === 2) break;
    connection.links[0].broker.die();
    assert.match(connection.warnings.join(), /while the application is handling/);
  }

  assert.deepEqual(offsets, [0, 0]);
});

test("batches shrink after one that took longer than the poll interval", async (context) => {
  let now = 0;
  context.mock.method(performance, "now", () => now);
  const sizes = [];
  for await (const { length } of member(scriptedConnection(backlog(1000))).batches(500)) {
    if (sizes.push(length) === 3) break;
    now += length * 1_000;
  }

  assert.deepEqual(sizes, [500, 150, 150]);
});

/** Transforms a backlog, and returns the connection and the numbers of results in the transactions. */
async function transformed(count, results) {
  const connection = scriptedConnection(backlog(count));
  const orders = member(connection);
  const sizes = [];
  connection.links[0].call = async (_, { records, commits }) => {
    sizes.push(records.length);
    if (commits[0].offset === count) orders.stop();
  };
  await orders.transform("billing-1", results);
  return { connection, sizes };
}

test("transform shows progress between the records of a transaction", async (context) => {
  let now = 0;
  context.mock.method(performance, "now", () => now);
  const { connection } = await transformed(7, ({ offset }) => ((now += offset < 3 ? 0 : 2_000), []));

  assert.ok(connection.links[0].requests.filter(({ creditBytes }) => creditBytes === 0).length >= 3);
});

test("a transaction ends before it has too many records or bytes", async (context) => {
  context.mock.method(performance, "now", () => 0);
  const many = await transformed(7, () => Array(4_000).fill({ topic: "lines", value: "x" }));
  const large = await transformed(7, () => [{ topic: "lines", value: Buffer.alloc(3 << 20) }]);

  assert.deepEqual(
    [many.sizes, large.sizes],
    [
      [4_000, 8_000, 8_000, 8_000],
      [1, 2, 2, 2],
    ],
  );
});

test("the results of one record that fit no transaction are named", async () => {
  await assert.rejects(
    transformed(1, () => Array(10_001).fill({ topic: "lines", value: "x" })),
    /10001 results for the one record orders-0@0/,
  );
  await assert.rejects(
    transformed(1, () => [{ topic: "lines", value: Buffer.alloc(16 << 20) }]),
    { code: "RECORD_TOO_LARGE" },
  );
});
