const assert = require("node:assert/strict");
const { test } = require("node:test");
const { NamedProducer } = require("../dist/named-producer");
const { scriptedConnection } = require("./fakes");

const refusal = (code) => ({ failure: { code: `ERROR_CODE_${code}`, message: "planted" } });
const answers =
  (special = {}) =>
  ({ sequence }, broker) =>
    broker.answer({ partition: 0, offset: sequence, duplicate: false, ...special[sequence] });

async function outcomes(connection, sequences, timeoutMs = 60_000) {
  const producer = new NamedProducer(connection, "relay", { timeoutMs, bufferBytes: 1 << 20 }, () => {});
  const all = await Promise.allSettled(
    sequences.map((sequence) => producer.publish({ topic: "orders", key: "k", value: "x", sequence })),
  );
  const closed = await producer.close().then(
    () => "closed",
    ({ code, name }) => code ?? name,
  );
  return [
    ...all.map(({ value, reason }) =>
      value?.unverified ? "unverified" : (value?.offset ?? reason.code ?? reason.name),
    ),
    closed,
  ];
}

test("a new stream resends from the lowest failed sequence, to the same partitions", async () => {
  const connection = scriptedConnection(answers({ 5: refusal("NOT_LEADER") }), answers());
  connection.links[1].call = () => assert.fail("the partition is chosen only once");

  assert.deepEqual(await outcomes(connection, [2, 5, 9]), [2, 5, 9, "closed"]);
  const resent = connection.links[1].requests.map(({ producerName, sequence, partition }) => [
    producerName,
    sequence,
    partition,
  ]);
  assert.deepEqual(resent, [
    ["relay", 5, 0],
    ["", 9, 0],
  ]);
});

test("a record that is itself at fault fails alone, and close reports it", async () => {
  const connection = scriptedConnection(answers({ 1: refusal("OUT_OF_ORDER_SEQUENCE") }));

  assert.deepEqual(await outcomes(connection, [1, 3, 2]), ["OUT_OF_ORDER_SEQUENCE", 3, "RangeError", "RangeError"]);
});

test("no record is written after one that was given up", async () => {
  assert.deepEqual(
    await outcomes(scriptedConnection(answers({ 1: refusal("UNKNOWN_TOPIC") })), [1, 2]),
    Array(3).fill("UNKNOWN_TOPIC"),
  );
  assert.deepEqual(
    await outcomes(
      scriptedConnection(() => {}),
      [1, 2],
      10,
    ),
    Array(3).fill("OUTCOME_UNKNOWN"),
  );
});

test("a duplicate without an offset is unverified", async () => {
  const connection = scriptedConnection(answers({ 1: { duplicate: true, offset: -1 }, 2: { duplicate: true } }));

  assert.deepEqual(await outcomes(connection, [1, 2]), ["unverified", 2, "closed"]);
});

test("flush throws the first failure since the last flush", async () => {
  const connection = scriptedConnection(answers({ 1: refusal("INVALID_TIMESTAMP"), 2: refusal("RECORD_TOO_LARGE") }));
  const producer = new NamedProducer(connection, "relay", { timeoutMs: 60_000, bufferBytes: 1 << 20 }, () => {});
  for (const sequence of [1, 2, 3]) producer.publish({ topic: "orders", value: "x", sequence }).catch(() => {});

  await assert.rejects(producer.flush(), { code: "INVALID_TIMESTAMP" });
  await producer.close();
});

test("no record overtakes one that was refused for a full buffer", async () => {
  const producer = new NamedProducer(
    scriptedConnection(answers()),
    "relay",
    { timeoutMs: 60_000, bufferBytes: 1 },
    () => {},
  );
  const publish = (sequence) =>
    producer.publish({ topic: "orders", value: "x", sequence }).then(
      ({ offset }) => offset,
      ({ code }) => code,
    );

  assert.deepEqual(await Promise.all([1, 2].map(publish)), [1, "BUSY"]);
  assert.equal(await publish(3), "BUSY");
  await assert.rejects(producer.flush(), { code: "BUSY", message: /sequence 2/ });
  assert.deepEqual([await publish(2), await publish(4), await publish(3), await publish(4)], [2, "BUSY", 3, 4]);
  await producer.close();
});
