const assert = require("node:assert/strict");
const { test } = require("node:test");
const { Outbox } = require("../dist/outbox");
const { murmur2 } = require("../dist/partitioner");
const { described } = require("./fakes");

function withTwoPartitions() {
  const outbox = new Outbox(600_000);
  outbox.onDescribed(described("orders", 2), 0);
  const outcomes = [];
  const add = ({ partition, key, at = 0, topic = "orders" } = {}) => {
    const value = outcomes.push("waits") - 1;
    const outcome = { resolve: () => (outcomes[value] = "written"), reject: ({ code }) => (outcomes[value] = code) };
    outbox.add({ topic, record: { topic, partition, record: { key, value } }, size: 10, outcome, at });
  };
  const requests = (next = outbox.window.nextRequest()) => (next ? [next, ...requests()] : []);
  const answer = ({ correlationId }, indexes, pendingCount = 0) =>
    outbox.onResponse({ correlationId, results: indexes.map((index) => ({ correlationId: index })), pendingCount });
  const stall = () => {
    add({ partition: 0 });
    const [late] = requests();
    answer(late, [], 1);
    return late;
  };
  return { outbox, outcomes, add, requests, answer, stall };
}

test("keys have the hashes of the Java SDK", () => {
  const hashes = { "": 275646681, a: 584102524, é: 186971271, "€": 795291646, four: 299630654, ÿÿÿÿÿ: 685701269 };
  for (const [key, hash] of Object.entries(hashes)) assert.equal(murmur2(Buffer.from(key)), hash);
});

test("a stalled partition holds back only its own records", () => {
  const { outcomes, add, requests, answer, stall } = withTwoPartitions();
  const late = stall();
  for (let i = 0; i < 10; i++) {
    add({ partition: 0 });
    add();
    answer(requests()[0], [0]);
    assert.deepEqual(outcomes.slice(-2), ["waits", "written"]);
  }

  answer(late, [0]);
  assert.deepEqual(
    requests().map(({ records }) => records.length),
    [10],
  );
});

test("an unknown partition is retried while the description has it", () => {
  const { outbox, outcomes, add, requests } = withTwoPartitions();
  const refuse = () => {
    const results = [{ correlationId: 0, failure: { code: "ERROR_CODE_UNKNOWN_PARTITION", message: "" } }];
    outbox.onResponse({ correlationId: requests()[0].correlationId, results, pendingCount: 0 });
    outbox.onStreamEnd({ wasRefused: false });
  };
  add({ key: Buffer.alloc(0) });
  refuse();
  assert.deepEqual([outcomes, outbox.topicsToDescribe(0)], [["waits"], ["orders"]]);

  outbox.onDescribed(described("orders", 1), 0);
  refuse();
  assert.deepEqual(outcomes, ["UNKNOWN_PARTITION"]);
});

test("stalled records leave room, and fail at their own time", () => {
  const { outbox, outcomes, add, requests, answer, stall } = withTwoPartitions();
  const late = stall();
  for (let i = 0; i < 10_000; i++) add({ partition: 0, at: 5000 });
  assert.deepEqual(requests(), []);

  outbox.onTick(600_000);
  assert.deepEqual([outcomes[0], outcomes[1], outbox.hasRoom], ["OUTCOME_UNKNOWN", "waits", true]);
  outbox.onTick(605_000);
  answer(late, [0]);
  assert.deepEqual(
    [outcomes[0], outcomes[1], requests(), outbox.count],
    ["OUTCOME_UNKNOWN", "REQUEST_TIMED_OUT", [], 0],
  );
});

test("a missing topic holds up no other, and fails after a while", () => {
  const { outbox, outcomes, add, requests } = withTwoPartitions();
  const missing = { name: "typo", failure: { code: "ERROR_CODE_UNKNOWN_TOPIC", message: "" } };
  add({ topic: "typo" });
  add();
  outbox.onDescribed(missing, 1000);
  assert.deepEqual([requests().length, outbox.topicsToDescribe(2000)], [1, ["typo"]]);

  outbox.onDescribed(missing, 2000);
  assert.deepEqual(outcomes, ["UNKNOWN_TOPIC", "waits"]);
});

test("records are written once and in order through stalls, broken streams and added partitions", () => {
  const rising = (numbers) => [...numbers].sort((a, b) => a - b);
  for (let seed = 1; seed <= 30; seed++) {
    const { logs, outcomes } = simulate(seed);
    assert.deepEqual(rising(logs.flat()), [...outcomes.keys()], `seed ${seed}`);
    assert.deepEqual([logs, new Set(outcomes)], [logs.map(rising), new Set(["written"])], `seed ${seed}`);
  }
});

/** As a broker does, it drops a record whose sequence is not above the partition's last. */
function simulate(state) {
  const draw = (bound) => (state = (state * 48271) % 0x7fff_ffff) % bound;
  const { outbox, outcomes, add, requests, answer } = withTwoPartitions();
  const [logs, newest, atBroker] = [[[], []], [], new Map()];
  for (let step = 0, last = 0; step < 400; step++) {
    const isRough = step < 300;
    for (let i = isRough ? draw(4) : 0; i > 0; i--) add({ key: draw(2) ? Buffer.of(draw(256)) : undefined });
    for (const request of requests()) {
      assert.ok(request.firstSequence > last);
      last = request.firstSequence + request.records.length - 1;
      atBroker.set(request, new Set(request.records.keys()));
    }
    const works = logs.map(() => !isRough || draw(10) < 3);
    const isBreaking = isRough && draw(10) === 0;
    for (const [request, left] of atBroker) {
      const done = [...left].filter((index) => works[request.records[index].partition]);
      for (const index of done) {
        const { partition, record } = request.records[index];
        left.delete(index);
        if (request.firstSequence + index <= (newest[partition] ?? 0)) continue;
        newest[partition] = request.firstSequence + index;
        logs[partition].push(record.value);
      }
      if (!isBreaking && (done.length > 0 || draw(10) < 3)) answer(request, done, left.size);
      if (isBreaking || left.size === 0) atBroker.delete(request);
    }
    if (isBreaking) {
      last = 0;
      outbox.onStreamEnd({ wasRefused: false });
      if (draw(2)) outbox.onDescribed(described("orders", logs.push([])), 0);
    }
  }
  return { logs, outcomes };
}
