const assert = require("node:assert/strict");
const { test } = require("node:test");
const { Admin, deadLetterTopic } = require("../dist/admin");
const { LograftError } = require("../dist/errors");

const topicId = Buffer.from("id");

/** The lag of a group that has committed 10. */
async function lag(logState, nextRecord) {
  const answers = {
    FindCoordinator: () => ({ coordinator: { brokerId: 1 } }),
    DescribeGroups: () => ({ groups: [{ members: [] }] }),
    FetchOffsets: () => ({ offsets: [{ topicId, partition: 0, offset: 10 }] }),
    ListTopics: () => ({ topics: [{ topicId, name: "orders" }] }),
    DescribeTopics: () => ({
      topics: [{ name: "orders", partitions: [{ partition: 0, leader: 2, logState, offsetGaps: [] }] }],
    }),
    ListOffsets: (path) => {
      assert.match(path, /^\/relay\.2\./);
      if (!nextRecord) throw new LograftError("UNAVAILABLE", "planted");
      return { answers: [{ offset: nextRecord }] };
    },
  };
  const call = async ({ path }) => answers[path.split("/").at(-1)](path);
  const { offsets } = await new Admin({ open: () => ({ call, close() {} }) }).describeGroup("billing");
  return offsets[0].lag;
}

test("neither a transaction's marker nor an open transaction is lag", async () => {
  assert.equal(await lag({ highWatermark: 11, lastStableOffset: 11 }, 11), 0);
  assert.equal(await lag({ highWatermark: 20, lastStableOffset: 15 }, 11), 4);
});

test("the lag counts from the committed offset if the leader does not name the next record", async () => {
  assert.equal(await lag({ highWatermark: 11 }), 1);
});

test("a dead-letter topic has a hash only if it cannot have the queue's name, as in the Java SDK", () => {
  assert.equal(deadLetterTopic("billing.mail_1-a"), "dlq.billing.mail_1-a");
  assert.equal(deadLetterTopic("größe 📦"), "dlq.gr__e___6438bee69fead29c");
});

test("no two queues get the same dead-letter topic", () => {
  const long = [245, 246, 247].map((count) => "x".repeat(count));
  const queues = ["a b", "a/b", "a_b", deadLetterTopic("a b").slice("dlq.".length), ...long];
  const topics = new Set(queues.map(deadLetterTopic));
  assert.equal(topics.size, queues.length);
  for (const topic of topics) assert.match(topic, /^dlq[.][a-zA-Z0-9._-]{1,245}$/);
});
