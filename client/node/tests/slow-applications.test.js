// Subscriptions whose applications are slow, hang, or have many results.

const assert = require("node:assert/strict");
const { test } = require("node:test");
const { Server, ServerCredentials } = require("@grpc/grpc-js");
const { Connection, logService } = require("../dist/connection");
const { Subscription } = require("../dist/subscription");
const { response, scriptedConnection, until } = require("./fakes");

const backlog = (count, started = true) => (request, broker) => {
  const records = Array.from({ length: count }, (_, offset) => ({ topic: "orders", partition: 0, offset, headers: [] }));
  if (request.start) broker.answer(response({ started, records, creditUsed: 77 }));
};
const member = (connection, options) => new Subscription(connection, ["orders"], { group: "billing", ...options }, () => {});

for (const [started, heartbeat] of [[true, undefined], [false, "1"]]) {
  test(`heartbeats continue while a handler blocks the event loop, with ${started ? "a new" : "an old"} broker`, async (context) => {
    const server = new Server();
    context.after(() => server.forceShutdown());
    const [headers, requests] = [[], []];
    const Subscribe = (call) => {
      headers.push(...call.metadata.get("lograft-heartbeats"));
      call.on("data", (request) => (request.start ? call.write({ started, records: [{ topic: "orders" }] }) : requests.push(request)));
    };
    server.addService({ Subscribe: logService.Subscribe }, { Subscribe });
    const port = await new Promise((resolve) => server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (_, bound) => resolve(bound)));
    const link = new Connection([`127.0.0.1:${port}`], () => undefined, "test", () => {}, false, 120).open();
    context.after(() => link.close());
    const stream = link.streamWithHeartbeats(logService.Subscribe);
    stream.send({ start: { topics: ["orders"] } });
    while (!stream.poll()) await stream.changed(1_000);

    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);

    await until(() => requests.length >= 5);
    assert.deepEqual([headers, requests.at(-1).creditBytes?.toString()], [["120"], heartbeat]);
  });
}

test("a member sends its poll interval, and leaves the release timeout to it", async () => {
  const connection = scriptedConnection(backlog(1));
  for await (const _ of member(connection)) break;

  const { maxPollIntervalMs, releaseTimeoutMs } = connection.links[0].requests[0].start;
  assert.deepEqual([maxPollIntervalMs, releaseTimeoutMs], [300_000, 0]);
});

test("an old broker gets a release timeout of 30 seconds", async () => {
  const connection = scriptedConnection(backlog(1, false), backlog(1, false));
  for await (const _ of member(connection)) break;

  assert.equal(connection.links[1].requests[0].start.releaseTimeoutMs, 30_000);
  assert.deepEqual(connection.warnings, []);
});

test("an old broker never ignores an option", async () => {
  for (const options of [{ untilEnd: true }, { start: new Date(5) }, { maxPollIntervalMs: 5_000 }]) {
    await assert.rejects(member(scriptedConnection(backlog(1, false)), options).batches().next(), { code: "UNSUPPORTED_VERSION" });
  }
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

  assert.deepEqual([many.sizes, large.sizes], [[4_000, 8_000, 8_000, 8_000], [1, 2, 2, 2]]);
});

test("the results of one record that fit no transaction are named", async () => {
  await assert.rejects(transformed(1, () => Array(10_001).fill({ topic: "lines", value: "x" })), /10001 results for the one record orders-0@0/);
  await assert.rejects(transformed(1, () => [{ topic: "lines", value: Buffer.alloc(16 << 20) }]), { code: "RECORD_TOO_LARGE" });
});
