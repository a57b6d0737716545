const assert = require("node:assert/strict");
const { test } = require("node:test");
const { setTimeout: sleep } = require("node:timers/promises");
const { Cluster } = require("../dist/cluster");
const { within } = require("../dist/timeouts");
const { response, scriptedConnection, until } = require("./fakes");

const RESULT = { topic: "results", value: "x" };
const record = { topic: "orders", partition: 0, offset: 0, headers: [] };
const queue = (request, broker) =>
  request.start && broker.answer({ settled: [], deliveries: [1, 2].map((id) => ({ id, record })) });
const topic = (request, broker) =>
  request.start && broker.answer(response({ started: true, assigned: [record], records: [record], creditUsed: 1 }));
const writes = ({ correlationId, records }, broker) =>
  broker.answer({ correlationId, results: records.map((_, i) => ({ correlationId: i, partition: 0, offset: i })) });

function clusterOf(...scripts) {
  const connection = scriptedConnection(...scripts);
  return { connection, requests: connection.links[0].requests, cluster: new Cluster(connection, 60_000, 1 << 20) };
}
const actions = (requests) => requests.flatMap(({ settle = [] }) => settle.map(({ action }) => action));

test("close lets the running handlers of a queue publish", async () => {
  const { cluster, requests } = clusterOf(queue, writes);
  let begun = 0;
  const handler = async () => (begun++, await sleep(20), cluster.publish(RESULT));
  const working = cluster.queue("billing").process(handler, { concurrency: 2 });
  await until(() => begun === 2);

  await cluster.close();

  assert.deepEqual(actions(requests), ["WORK_ACTION_ACK", "WORK_ACTION_ACK"]);
  await assert.rejects(cluster.publish(RESULT), /closed/);
  await working;
});

test("handlers may await close, and publish afterwards", async () => {
  const { cluster, requests } = clusterOf(queue, writes);
  const handler = async () => (await sleep(1), await cluster.close(), cluster.publish(RESULT));

  await cluster.queue("billing").process(handler, { concurrency: 2 });

  assert.deepEqual(actions(requests), ["WORK_ACTION_ACK", "WORK_ACTION_ACK"]);
});

test("close waits until a loop has published and committed its current record", async () => {
  const { cluster, requests } = clusterOf(topic, writes);
  let hasBegun = false;
  const loop = (async () => {
    for await (const _ of cluster.subscribe("orders", { group: "billing" })) {
      hasBegun = true;
      await sleep(20);
      await cluster.publish(RESULT);
    }
  })();
  await until(() => hasBegun);

  await cluster.close();

  assert.ok(requests.some(({ commit }) => commit));
  await loop;
});

test("the timeout ends the wait for a loop", async () => {
  const { cluster, connection } = clusterOf(topic);
  const records = cluster.subscribe("orders", { group: "billing" })[Symbol.asyncIterator]();
  await records.next();

  await cluster.close({ timeoutMs: 10 });

  assert.match(connection.warnings[0], /still running/);
  await records.return();
});

test("close returns at once in the body of a loop, whose record is committed unless the loop is left", async () => {
  for (const [options, leaves] of [
    [undefined, false],
    [{ timeoutMs: 60_000 }, true],
    [{ timeoutMs: Infinity }, false],
  ]) {
    const { cluster, connection, requests } = clusterOf(topic, topic);
    for await (const _ of cluster.subscribe("orders", { group: "billing" })) {
      for await (const _ of cluster.subscribe("prices").batches()) break;
      await sleep(1);
      assert.equal(await within(1_000, cluster.close(options)), true);
      if (leaves) break;
    }

    assert.deepEqual([requests.some(({ commit }) => commit), connection.warnings], [!leaves, []]);
  }
});

test("a timer of an earlier record is no part of the loop's body", async () => {
  const two = (request, broker) =>
    request.start && broker.answer(response({ started: true, records: [record, { ...record, offset: 1 }] }));
  const { cluster } = clusterOf(two);
  const events = [];
  let closed;
  for await (const { offset } of cluster.subscribe("orders", { group: "billing" })) {
    if (offset === 0)
      closed = until(() => events.length === 1)
        .then(() => cluster.close())
        .then(() => events.push("closed"));
    else await sleep(events.push("begun") * 30).then(() => events.push("handled"));
  }
  await closed;

  assert.deepEqual(events, ["begun", "handled", "closed"]);
});

test("a timer of the last record waits until the idle loop has left its group", async () => {
  const { cluster } = clusterOf(topic);
  let hasLeft = false;
  let closed;
  const orders = cluster.subscribe("orders", {
    group: "billing",
    onRevoke: () => sleep(10).then(() => (hasLeft = true)),
  });
  for await (const _ of orders)
    closed = sleep(5)
      .then(() => cluster.close())
      .then(() => hasLeft);

  assert.equal(await closed, true);
});

test("close ends a polled subscription once its records are committed", async () => {
  const commits = (request, broker) =>
    request.commit ? broker.answer(response({ committed: request.commit.positions })) : topic(request, broker);
  const { cluster } = clusterOf(commits);
  const orders = cluster.subscribe("orders", { group: "billing" });
  assert.equal((await orders.poll(5_000)).length, 1);

  const closed = cluster.close();
  await orders.commit();
  await closed;

  assert.equal(orders.hasEnded, true);
});
