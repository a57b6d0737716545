const assert = require("node:assert/strict");
const { test } = require("node:test");
const { nextBatchSize } = require("../dist/batch-sizes");
const { logService } = require("../dist/connection");
const { GrowingCredit } = require("../dist/credit");
const { LograftError } = require("../dist/errors");
const { Reading } = require("../dist/reading");
const { Subscription } = require("../dist/subscription");
const { described, response, scriptedConnection } = require("./fakes");

const PARTITION = { topic: "orders", partition: 0 };
const at = (offset) => ({ ...PARTITION, offset });
const commit = (offset) => ({ commit: { positions: [at(offset)] } });
const records = (offsets, partition = 0) =>
  response({
    records: offsets.map((offset) => ({ ...at(offset), partition, headers: [] })),
    creditUsed: 77,
    started: true,
  });
const sends = (answer) => (request, broker) => request.start && broker.answer(answer);
const diesAtTheCredit = (request, broker) => (request.start ? broker.answer(records([0, 1])) : broker.die());

function inGroup() {
  const sent = [];
  const reading = new Reading(
    (request) => sent.push(request),
    true,
    () => {},
  );
  return { sent, reading };
}

test("credit goes back once all records of a response are handled", () => {
  const { sent, reading } = inGroup();
  reading.onResponse(records([0, 1]));
  reading.take(1);
  reading.take(1);
  assert.deepEqual(sent, []);

  assert.deepEqual(reading.take(1), []);
  assert.deepEqual(sent, [{ creditBytes: 77 }]);
});

// SubscribeRecordPackerTest has the same bytes.
test("packed records are those that the broker has packed", () => {
  const { reading } = inGroup();
  const entries = `
    0500000000000000 0300000000010000 01000000 03000000 01000000
    0000008001000000 ffffffffffffffff 00000000 ffffffff 00000000
    0000000000000000 0300000000010000 ffffffff 00000000 02000000
    0900000000000000 0300000000010000 ffffffff 03000000 00000000`;
  const [trace, timeMs] = [{ key: "trace", value: Buffer.from("7") }, 2 ** 40 + 3];
  const packedRecords = {
    runs: [
      { ...PARTITION, count: 2 },
      { topic: "orders", partition: 1, count: 1 },
      { topic: "returns", partition: 1, count: 1 },
    ],
    entries: Buffer.from(entries.replaceAll(/\s/g, ""), "hex"),
    contents: Buffer.from("konetwo"),
    headers: [trace, { key: "flag" }, trace],
  };
  const { responseSerialize, responseDeserialize } = logService.Subscribe;
  reading.onResponse(responseDeserialize(responseSerialize({ packedRecords })));

  const text = (bytes) => bytes && bytes.toString();
  const rows = reading.take(9).map(({ topic, partition, offset, key, value, headers, timestampMs }) => {
    const pairs = headers.map(([name, data]) => `${name}=${text(data)}`);
    return [topic, partition, offset, text(key), text(value), pairs, timestampMs];
  });

  assert.deepEqual(rows, [
    ["orders", 0, 5, "k", "one", ["trace=7"], timeMs],
    ["orders", 0, 2 ** 32 + 2 ** 31, "", null, [], -1],
    ["orders", 1, 0, null, "", ["flag=null", "trace=7"], timeMs],
    ["returns", 1, 9, null, "two", [], timeMs],
  ]);
});

test("a fast reader commits ten times a second, and not after each response", () => {
  const { sent, reading } = inGroup();
  for (let offset = 0; offset < 40; offset++) {
    reading.onResponse(records([offset]));
    reading.take(1, 10 * offset);
    reading.advance(at(offset + 1));
  }

  assert.deepEqual(
    sent.filter((request) => request.commit),
    [1, 11, 21, 31].map(commit),
  );
});

test("a batch joins the small responses that wait", () => {
  const { sent, reading } = inGroup();
  for (const offset of [0, 1, 2, 3]) reading.onResponse(records([offset]));
  const offsets = () => reading.take(3).map(({ offset }) => offset);

  assert.deepEqual(offsets(), [0, 1, 2]);
  assert.deepEqual(sent, []);
  assert.deepEqual(offsets(), [3]);
  assert.deepEqual(sent, Array(3).fill({ creditBytes: 77 }));
});

test("a batch joins neither large responses nor two memberships", () => {
  const { reading } = inGroup();
  reading.onResponse({ ...records([0]), membership: "1:a", creditUsed: 2 << 20 });
  reading.onResponse({ ...records([1]), membership: "1:a" });
  reading.onResponse({ ...records([2]), membership: "2:a" });

  const taken = [0, 1, 2].map(() => [reading.take(9).length, reading.membership]);

  assert.deepEqual(taken, [
    [1, "1:a"],
    [1, "1:a"],
    [1, "2:a"],
  ]);
});

test("the window grows only for a fast application that has to wait", () => {
  const windowMib = (msForAMib, isBuffered) => {
    let mib = 1;
    const reading = new Reading(
      ({ creditBytes }) => (mib += (creditBytes >> 20) - 1),
      false,
      () => {},
      new GrowingCredit(),
    );
    for (let step = 0; step < 100; step++) {
      reading.onResponse({ ...records([step]), creditUsed: 1 << 20 });
      reading.take(1, step * msForAMib);
      if (!isBuffered) reading.take(1, step * msForAMib);
    }
    return mib;
  };

  assert.deepEqual([windowMib(60, false), windowMib(2000, false), windowMib(60, true)], [16, 1, 1]);
});

test("a revoked partition is committed and released, and its credit goes back", () => {
  const { sent, reading } = inGroup();
  reading.onResponse(records([0, 1]));
  reading.onResponse(records([5], 1));
  reading.take(1);
  reading.advance(at(1));

  reading.release([PARTITION]);

  assert.equal(reading.take(9)[0].offset, 5);
  assert.deepEqual(sent, [commit(1), { release: { partitions: [PARTITION] } }, { creditBytes: 77 }]);
});

test("a lost partition is not committed", () => {
  const { sent, reading } = inGroup();
  reading.advance(at(1));
  reading.lose([PARTITION]);
  reading.commit();

  assert.deepEqual(sent, []);
});

test("a commit that may succeed later is sent again", () => {
  const { sent, reading } = inGroup();
  reading.advance(at(1));
  reading.commit();
  reading.onCommitted([{ ...at(1), failure: { code: "ERROR_CODE_NOT_COORDINATOR", message: "" } }]);
  reading.commit();

  assert.deepEqual(sent, [commit(1), commit(1)]);
});

test("a commit for a deleted topic does not end the reading of the others", () => {
  const { sent, reading } = inGroup();
  const refuse = (code) => reading.onCommitted([{ ...at(1), failure: { code: `ERROR_CODE_${code}`, message: "" } }]);
  reading.advance(at(1));
  reading.commit();
  refuse("UNKNOWN_TOPIC");
  reading.commit();

  assert.deepEqual(sent, [commit(1)]);
  assert.equal(reading.commitFailure.code, "UNKNOWN_TOPIC");
  assert.throws(() => refuse("GROUP_AUTHORIZATION_FAILED"));
});

test("the record at which the loop is left is not committed", async () => {
  const connection = scriptedConnection(sends(records([0, 1, 2])));

  for await (const { offset } of new Subscription(connection, ["orders"], { group: "billing" }, () => {})) {
    if (offset === 2) break;
  }

  assert.deepEqual(connection.links[0].requests.filter((request) => request.commit).at(-1), commit(2));
});

test("without a group, the next stream begins after the last handled record", async () => {
  const connection = scriptedConnection(diesAtTheCredit, sends(records([2])));
  const alone = new Subscription(connection, ["orders"], {}, () => {});

  const offsets = [];
  for await (const { offset } of alone) {
    offsets.push(offset);
    if (offset === 2) alone.stop();
  }

  assert.deepEqual(offsets, [0, 1, 2]);
  assert.deepEqual(connection.links[1].requests[0].start.positions, [at(2)]);
});

/** Transforms with one stream for each code. Its transaction fails with that code, or is the last one for null. */
async function transform(...codes) {
  const connection = scriptedConnection(...codes.map(() => sends(records([0]))));
  const withGroup = new Subscription(connection, ["orders", "returns"], { group: "billing" }, () => {});
  for (const link of connection.links) {
    link.call = async () => {
      const code = codes.shift();
      if (code) throw new LograftError(code, "planted");
      withGroup.stop();
      return {};
    };
  }
  await withGroup.transform("billing-1", () => []);
  assert.deepEqual(codes, []);
}

/** Transforms a backlog of 15 records, on a clock that only the function advances. */
async function transactionSizes(context, msPerRecord) {
  const connection = scriptedConnection(sends(records([...Array(15).keys()])));
  const withGroup = new Subscription(connection, ["orders"], { group: "billing" }, () => {});
  const sizes = [];
  let handled = 0;
  connection.links[0].call = async (method, { commits, records: results }) => {
    assert.equal(commits[0].offset, handled);
    sizes.push(results.length);
    if (handled === 15) withGroup.stop();
    return { results: [] };
  };
  const clock = context.mock.method(performance, "now", () => handled * msPerRecord);
  await withGroup.transform("billing-1", () => [{ topic: "invoices", value: `${handled++}` }], 6);
  clock.mock.restore();
  return sizes;
}

test("transform takes few records for a slow function, so that it can release partitions in time", async (context) => {
  assert.deepEqual(await transactionSizes(context, 250), [1, 2, 4, 4, 4]);
  assert.deepEqual(await transactionSizes(context, 20_000), Array(15).fill(1));
});

test("transform grows step by step to maxRecords for a fast function", async (context) => {
  assert.deepEqual(await transactionSizes(context, 0), [1, 2, 4, 6, 2]);
});

test("a short and fast batch does not shrink the next transaction", () => {
  assert.equal(nextBatchSize(500, 1, 1, 1000), 500);
});

test("transform goes on after one of its topics is deleted", async () => {
  await transform("UNKNOWN_TOPIC", null);
});

test("transform throws if the next stream misses a topic too", async () => {
  await assert.rejects(transform("UNKNOWN_TOPIC", "UNKNOWN_TOPIC"), /UNKNOWN_TOPIC/);
});

/** Reads without a group, reconnects to a topic with this description, and returns the new stream's start. */
async function resumedAfter(topic) {
  const connection = scriptedConnection(diesAtTheCredit, sends(records([2])));
  connection.links[1].call = async () => ({ topics: [topic] });
  const alone = new Subscription(connection, ["orders"], { start: "latest" }, () => {});
  for await (const { offset } of alone) if (offset === 2) alone.stop();
  return connection.links[1].requests[0].start;
}

test("without a group, the broker is told the first id of a recreated topic", async () => {
  const { topicIds } = await resumedAfter({ ...described("orders", 1), topicId: Buffer.from("another") });

  assert.deepEqual(topicIds, { orders: Buffer.from("orders") });
});

test("without a group, the next stream names the first id of a topic that was missing meanwhile", async () => {
  const connection = scriptedConnection(diesAtTheCredit, sends(records([2])));
  connection.links[1].call = async () => ({
    topics: [{ name: "orders", failure: { code: "ERROR_CODE_UNKNOWN_TOPIC" } }],
  });

  for await (const { offset } of new Subscription(connection, ["orders"], {}, () => {})) if (offset === 2) break;

  assert.deepEqual(connection.links[1].requests[0].start.topicIds, { orders: Buffer.from("orders") });
});

test("without a group, a partition that was added between two streams is read from its start", async () => {
  assert.deepEqual((await resumedAfter(described("orders", 2))).positions, [{ ...at(0), partition: 1 }, at(2)]);
});
