const assert = require("node:assert/strict");
const { test } = require("node:test");
const { Publisher } = require("../dist/publisher");
const { scriptedConnection } = require("./fakes");

const MESSAGE = { topic: "orders", value: "x" };
const writes = ({ sequence }, broker) => broker.answer({ partition: 0, offset: sequence });
const refuses = (code) => (_, broker) => broker.answer({ failure: { code: `ERROR_CODE_${code}`, message: "" } });

async function offsets(connection, count, timeoutMs = 600_000) {
  const publisher = new Publisher(connection, timeoutMs);
  const all = Promise.all(Array.from({ length: count }, () => publisher.publish(MESSAGE)));
  const [written] = await Promise.all([all, publisher.close()]);
  return written.map(({ offset }) => offset);
}

test("unanswered records are resent with their name and sequences", async () => {
  const diesAfterOne = (request, broker) => (request.sequence === 1 ? writes(request, broker) : broker.die());
  const connection = scriptedConnection(diesAfterOne, writes);

  assert.deepEqual(await offsets(connection, 3), [1, 2, 3]);
  const [first, second] = connection.links;
  assert.ok(first.requests[0].producerName);
  assert.deepEqual(
    second.requests.map(({ sequence, producerName }) => [sequence, producerName]),
    [
      [2, first.requests[0].producerName],
      [3, ""],
    ],
  );
  assert.deepEqual(connection.avoided, [first]);
});

test("a retriable failure resends from that record on", async () => {
  assert.deepEqual(await offsets(scriptedConnection(refuses("NOT_ENOUGH_REPLICAS"), writes), 2), [1, 2]);
});

test("a refused record fails alone", async () => {
  const publisher = new Publisher(scriptedConnection(refuses("UNKNOWN_TOPIC"), writes), 600_000);

  await assert.rejects(publisher.publish(MESSAGE), { code: "UNKNOWN_TOPIC" });
  assert.equal((await publisher.publish(MESSAGE)).offset, 2);
  await publisher.close();
});

test("a record that runs out of time may be written", async () => {
  const connection = scriptedConnection((_, broker) => broker.die());

  await assert.rejects(offsets(connection, 1, 0), { code: "OUTCOME_UNKNOWN" });
});
