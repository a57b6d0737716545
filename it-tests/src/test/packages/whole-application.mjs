// An application that sets up its own topic and queue, against a cluster without security.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, DEFAULT_TIMEOUTS, Reject } from "@lograft/client";

// More than publishAll takes at once.
const COUNT = 25_000;
const cluster = await connect({ clientId: "fraud" });
const { admin } = cluster;

await assert.rejects(admin.describeTopic("js-app"), { code: "UNKNOWN_TOPIC" });
assert.equal(await admin.createTopic("js-app", { partitions: 2, configs: { "retention.ms": 86_400_000 } }), true);
assert.equal(await admin.createTopic("js-app", { ifAbsent: true }), false);
await assert.rejects(admin.createTopic("js-app"), { code: "TOPIC_ALREADY_EXISTS", message: /ifAbsent: true/ });
await assert.rejects(
  cluster.publish({ topic: "js-missing", value: "x" }),
  ({ message }) => !message.includes("stream"),
);

const all = Array.from({ length: COUNT }, (_, number) => number);
await cluster.publishAll(all.map((number) => ({ topic: "js-app", value: String(number), partition: 0 })));
const topic = await admin.describeTopic("js-app");
assert.deepEqual(
  [topic.partitions.map((each) => each.endOffset), topic.configs["retention.ms"]],
  [[COUNT, 0], "86400000"],
);

await assert.rejects(admin.describeGroup("js-app-read"), { code: "UNKNOWN_GROUP" });
const numbers = [];
const records = cluster.subscribe("js-app", { group: "js-app-read" });
for await (const record of records) {
  if (numbers.push(Number(record.value)) < COUNT) continue;
  const [member] = (await admin.describeGroup("js-app-read")).members;
  assert.deepEqual([member.clientId, member.partitions.map((at) => at.partition)], ["fraud", [0, 1]]);
  records.stop();
}
assert.deepEqual(numbers, all);
const outcomes = await Promise.allSettled(
  [0, -1, 0].map((partition) => cluster.publish({ topic: "js-app", value: "late", partition })),
);
assert.deepEqual(
  outcomes.map(({ value, reason }) => value?.offset ?? reason.code),
  [COUNT, "INVALID_REQUEST", COUNT + 1],
);
assert.deepEqual((await admin.describeGroup("js-app-read")).offsets, [
  { topic: "js-app", partition: 0, committed: COUNT, lag: 2 },
]);

await admin.createTopic("js-jobs", { partitions: 1 });
assert.equal(await admin.createQueue("js-queue", "js-jobs", { "share.order": "key" }), true);
assert.equal(await admin.createQueue("js-queue", "js-jobs"), false);
await admin.describeTopic("dlq.js-queue");
await cluster.publishAll(["good", "bad"].map((value) => ({ topic: "js-jobs", value })));
const worker = cluster.queue("js-queue");
const working = worker.process(async ({ record }) => {
  if (`${record.value}` === "bad") throw new Reject("bad");
  for (const value of ["a", "b"])
    await cluster.transact("js-app", [{ topic: "js-app", value }], { group: "js-app-calls" });
});
let queue;
do {
  await sleep(100);
  queue = await admin.describeQueue("js-queue");
} while (queue.workers.length === 0 || queue.partitions[0].dead === 0 || queue.partitions[0].leased > 0);
worker.stop();
await working;
assert.equal(queue.workers[0].clientId, "fraud");
assert.equal((await admin.describeGroup("js-app-calls")).offsets[0].committed, 2);

// The brokers' defaults for a worker's queue are the package's.
const plain = cluster.queue("js-plain", "js-jobs");
await plain.process(() => plain.stop());
const { settings } = await admin.describeQueue("js-plain");
const different = Object.keys(settings).filter((key) => settings[key] !== queue.settings[key]);
assert.deepEqual(different.sort(), ["errors.deadletterqueue.topic.name", "share.order"]);

// A named producer writes each sequence once, also after a restart of its process.
await admin.createTopic("js-rows", { partitions: 1 });
const START_MS = Date.now() - 60_000;
const rows = Array.from({ length: 10 }, (_, i) => ({
  topic: "js-rows",
  value: String(i),
  timestampMs: START_MS + 1000 * i + 0.5,
  sequence: 2 * i + 1,
}));
for (const isRepeat of [false, true]) {
  const relay = cluster.namedProducer("js-relay");
  const written = await Promise.all(rows.map((row) => relay.publish(row)));
  assert.deepEqual(
    written.map(({ duplicate }) => duplicate),
    Array(10).fill(isRepeat),
  );
  await relay.close();
}
assert.deepEqual(await cluster.lastSequences("js-relay", "js-rows"), [19]);

async function offsetsOf(subscription, onRecord = async () => {}) {
  const offsets = [];
  for await (const { offset } of subscription) await onRecord(offsets.push(offset));
  return offsets;
}
assert.deepEqual(
  await offsetsOf(cluster.subscribe(["js-rows"], { start: new Date(START_MS + 7000), untilEnd: true })),
  [7, 8, 9],
);
assert.deepEqual(await offsetsOf(cluster.subscribe("js-rows", { start: "latest", idleTimeoutMs: 500 })), []);

const events = [];
const seeking = cluster.subscribe("js-rows", {
  group: "js-seeking",
  untilEnd: true,
  maxPollIntervalMs: DEFAULT_TIMEOUTS.maxPollIntervalMs / 2,
  onAssign: ([{ topic, partition }]) => seeking.seek(topic, partition, 4),
  onRevoke: async (partitions) => events.push(partitions, await seeking.commit()),
});
const moves = [
  () => seeking.seekToBeginning(),
  () => seeking.seekToTime(START_MS + 8000),
  () => {},
  () => seeking.seekToEnd(),
];
assert.deepEqual(await offsetsOf(seeking, (count) => moves[count - 1]()), [4, 0, 8, 9]);
assert.deepEqual(events, [[{ topic: "js-rows", partition: 0 }], undefined]);

await admin.setGroupOffsets("js-polling", [{ topic: "js-rows", partition: 0, offset: 5 }]);
const polling = cluster.subscribe("js-rows", { group: "js-polling" });
const polled = async (timeoutMs) => (await polling.poll(timeoutMs, 1)).map(({ offset }) => offset);
assert.deepEqual([await polled(60_000), polling.assignment()], [[5], [{ topic: "js-rows", partition: 0 }]]);
polling.pause();
assert.deepEqual(await polled(300), []);
polling.resume();
assert.deepEqual(await polled(60_000), [6]);
await polling.close();
assert.equal((await admin.describeGroup("js-polling")).offsets[0].committed, 6);

// The results of these records are more than one transaction takes.
await admin.createTopic("js-lines", { partitions: 1 });
const lines = Array(3_000).fill({ topic: "js-lines", value: "a line" });
await cluster.subscribe("js-rows", { group: "js-split", untilEnd: true }).transform("js-split", () => lines);
assert.equal((await offsetsOf(cluster.subscribe("js-lines", { untilEnd: true }))).length, 30_000);

await admin.alterTopic("js-lines", { "retention.ms": 7_200_000, "retention.bytes": 1 << 30 });
await admin.alterTopic("js-lines", { "retention.bytes": null });
await admin.addPartitions("js-lines", 3);
const { partitions, configs } = await admin.describeTopic("js-lines");
assert.deepEqual([partitions.length, configs["retention.ms"], configs["retention.bytes"]], [3, "7200000", undefined]);
const listed = async () => [
  (await admin.listTopics()).includes("js-lines"),
  (await admin.listGroups()).includes("js-polling"),
  (await admin.listQueues()).includes("js-unused"),
];
await admin.createQueue("js-unused", "js-rows");
assert.deepEqual(await listed(), [true, true, true]);
await Promise.all([admin.deleteTopic("js-lines"), admin.deleteGroup("js-polling"), admin.deleteQueue("js-unused")]);
assert.deepEqual(await listed(), [false, false, false]);
await assert.rejects(admin.deleteTopic("js-lines"), { code: "UNKNOWN_TOPIC" });

// A handler that runs while the cluster is closed can still publish.
let result;
await new Promise((begun) =>
  cluster.queue("js-closing", "js-rows").process(async () => {
    begun();
    await sleep(200);
    result = await cluster.publish({ topic: "js-jobs", value: "a result" });
  }),
);
await cluster.close();
assert.equal(result.offset, 2);
console.log("passed");
