// Rebalance callbacks, seeks, pauses, and reads that end.

const assert = require("node:assert/strict");
const { test } = require("node:test");
const { LograftError } = require("../dist/errors");
const { Reading } = require("../dist/reading");
const { Subscription } = require("../dist/subscription");
const { response, scriptedConnection } = require("./fakes");

const PARTITION = { topic: "orders", partition: 0 };
const at = (offset) => ({ ...PARTITION, offset });
const records = (...offsets) =>
  response({ records: offsets.map((offset) => ({ ...at(offset), headers: [] })), creditUsed: 77 });
const ASSIGNED = response({ started: true, assigned: [at(0)] });
const subscribe = (connection, options) => new Subscription(connection, ["orders"], options, () => {});
const commits = ({ requests }) => requests.flatMap(({ commit }) => commit?.positions[0].offset ?? []);

/** Assigns the partition, sends these responses, and answers commits and seeks. A seek is followed by one record. */
const serves =
  (...responses) =>
  ({ start, commit, seek }, broker) => {
    if (start) [ASSIGNED, ...responses].forEach(broker.answer);
    if (commit) broker.answer(response({ committed: commit.positions }));
    if (seek) [response({ sought: seek.targets }), records(seek.targets[0].offset)].forEach(broker.answer);
  };

function assigned() {
  const sent = [];
  const reading = new Reading(
    (request) => sent.push(request),
    true,
    () => {},
  );
  reading.onResponse(ASSIGNED);
  return { sent, reading, offsets: () => reading.take(9).map(({ offset }) => offset) };
}

test("records before the answer to the last seek are dropped, and their credit goes back", () => {
  const { sent, reading, offsets } = assigned();
  reading.onResponse(records(0));
  reading.seek([at(5)]);
  reading.seek([at(9)]);
  for (const each of [records(1), response({ sought: [at(5)] }), records(5), response({ sought: [at(9)] }), records(9)])
    reading.onResponse(each);

  assert.deepEqual(offsets(), [9]);
  assert.deepEqual(sent.slice(2), Array(3).fill({ creditBytes: 77 }));
});

test("a pause goes back to the first dropped record, also if that was still on its way", () => {
  const { sent, reading, offsets } = assigned();
  reading.pause([PARTITION]);
  reading.onResponse(records(3, 4));
  reading.onResponse(response({ atEnd: true }));

  assert.deepEqual([offsets(), reading.isAtEnd], [[], false]);
  assert.deepEqual(sent, [{ pause: { partitions: [PARTITION] } }, { seek: { targets: [at(3)] } }, { creditBytes: 77 }]);
});

test("a paused partition that is lost and assigned again is resumed", () => {
  const { sent, reading } = assigned();
  reading.pause([PARTITION]);
  reading.lose([PARTITION]);
  reading.onResponse(ASSIGNED);

  assert.deepEqual(sent.slice(1), [{ resume: { partitions: [PARTITION] } }]);
});

test("a seek back to the current record does not commit it", async () => {
  const connection = scriptedConnection(serves(records(0, 1)));
  const orders = subscribe(connection, { group: "billing" });
  const offsets = [];
  for await (const { offset } of orders) {
    if (offsets.push(offset) === 2) break;
    orders.seek("orders", 0, offset);
  }

  assert.deepEqual([offsets, commits(connection.links[0])], [[0, 0], []]);
  assert.throws(() => orders.seek("orders", 0, 0), /not assigned/);
});

test("without a group, an unanswered seek goes to the next stream, and onAssign is not repeated", async () => {
  const connection = scriptedConnection(
    (request, broker) => (request.start ? broker.answer(ASSIGNED) : broker.die()),
    serves(records(0)),
  );
  let calls = 0;
  const orders = subscribe(connection, { onAssign: () => (calls++, orders.seek("orders", 0, 7)) });

  assert.deepEqual([(await orders.poll(5_000))[0].offset, calls], [7, 1]);
  await orders.close();
});

test("callbacks run between records, and onRevoke can commit before the release", async () => {
  const connection = scriptedConnection(serves(records(0, 1)), serves(records(1)));
  const [{ broker, requests }] = connection.links;
  const events = [];
  const orders = subscribe(connection, {
    group: "billing",
    onAssign: () => events.push("assign"),
    onLost: () => events.push("lost"),
    async onRevoke() {
      await orders.commit();
      events.push(`revoke ${orders.assignment().length}`);
    },
  });
  for await (const { offset } of orders) {
    if (offset === 0) [response({ revoked: [PARTITION] }), ASSIGNED, records(5)].forEach(broker.answer);
    if (offset === 5) broker.die();
    events.push(offset);
    if (offset === 1) break;
  }

  assert.deepEqual(events, ["assign", 0, "revoke 1", "assign", 5, "lost", "assign", 1, "revoke 1"]);
  assert.deepEqual(
    requests
      .filter((each) => each.commit || each.release)
      .slice(0, 2)
      .flatMap(Object.keys),
    ["commit", "release"],
  );
  assert.deepEqual(commits(connection.links[1]), []);
});

test("a loop ends at the end, or when it is idle, and warnings are logged", async () => {
  for (const [options, last] of [
    [{ untilEnd: true }, { atEnd: true }],
    [{ idleTimeoutMs: 200 }, {}],
  ]) {
    const connection = scriptedConnection(
      serves(response({ warning: "490 records were deleted" }), records(0, 1), response(last)),
    );
    for await (const _ of subscribe(connection, { group: "billing", ...options }));

    assert.deepEqual([commits(connection.links[0]).at(-1), connection.warnings], [2, ["490 records were deleted"]]);
  }
});

test("the records of a poll count as handled at the next poll, but not at close", async () => {
  const connection = scriptedConnection(serves(records(0, 1, 2)));
  const orders = subscribe(connection, { group: "billing" });

  assert.deepEqual([(await orders.poll(5_000, 2)).length, (await orders.poll(0)).length], [2, 1]);
  await orders.close();

  assert.deepEqual([commits(connection.links[0]), await orders.poll(0), orders.hasEnded], [[2], [], true]);
  await assert.rejects(orders.poll(0), /has ended/);
});

test("the failure of a callback's own call reaches the application", async () => {
  const failure = new LograftError("REQUEST_TIMED_OUT", "a record was not acknowledged");
  for (const [callback, event] of [
    ["onAssign", {}],
    ["onRevoke", { revoked: [PARTITION] }],
    ["onLost", { lost: [PARTITION] }],
  ]) {
    const connection = scriptedConnection(serves(response(event)), serves(records(0)));
    let calls = 0;
    const orders = subscribe(connection, {
      group: "billing",
      [callback]: () => calls++ === 0 && Promise.reject(failure),
    });

    await assert.rejects(
      orders.poll(5_000).finally(() => orders.close()),
      (error) => error === failure,
    );
  }
});

test("a member joins again if the stream fails during a callback's commit", async () => {
  const diesAtTheCommit = (request, broker) => (request.commit ? broker.die() : serves(records(0, 1))(request, broker));
  const connection = scriptedConnection(diesAtTheCommit, serves(records(7)));
  const orders = subscribe(connection, { group: "billing", onRevoke: () => orders.commit() });
  await orders.poll(5_000, 1);
  connection.links[0].broker.answer(response({ revoked: [PARTITION] }));

  assert.equal((await orders.poll(5_000))[0].offset, 7);
  await orders.close();
});

test("lost and revoked partitions cancel the end, until it is reported again", () => {
  for (const event of [{ lost: [PARTITION] }, { revoked: [PARTITION] }]) {
    const { reading } = assigned();
    const ends = [{ atEnd: true }, event, { atEnd: true }].map(
      (each) => (reading.onResponse(response(each)), reading.isAtEnd),
    );

    assert.deepEqual(ends, [true, false, true]);
  }
});

test("a time that is plausible only in another unit is refused", () => {
  const orders = subscribe(scriptedConnection(serves(records(0))), {});
  for (const number of [Date.now() / 1000, Date.now() * 1000, 20260131120000]) {
    assert.throws(() => orders.seekToTime(number, []), /milliseconds since 1970/);
  }
});

test("seeks and pauses of all partitions are refused before reading has begun", async () => {
  const orders = subscribe(scriptedConnection(serves(records(0))), {});
  const calls = [
    () => orders.seekToBeginning(),
    () => orders.seekToEnd(),
    () => orders.seekToTime(5),
    () => orders.pause(),
  ];
  for (const call of calls) assert.throws(call, /onAssign/);

  const polled = orders.poll(5_000);
  for (const call of calls) assert.throws(call, /onAssign/);
  await polled;
  orders.pause();
  await orders.close();
});
