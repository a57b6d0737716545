// An application that sets up its own topic and queue, against a cluster without security.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, Reject } from "@lograft/client";

// More than publishAll takes at once.
const COUNT = 25_000;
const cluster = await connect({ clientId: "fraud" });
const { admin } = cluster;

await assert.rejects(admin.describeTopic("js-app"), { code: "UNKNOWN_TOPIC" });
assert.equal(await admin.createTopic("js-app", { partitions: 2, configs: { "retention.ms": 86_400_000 } }), true);
assert.equal(await admin.createTopic("js-app", { ifAbsent: true }), false);
await assert.rejects(admin.createTopic("js-app"), { code: "TOPIC_ALREADY_EXISTS", message: /ifAbsent: true/ });
await assert.rejects(cluster.publish({ topic: "js-missing", value: "x" }), ({ message }) => !message.includes("stream"));

const all = Array.from({ length: COUNT }, (_, number) => number);
await cluster.publishAll(all.map((number) => ({ topic: "js-app", value: String(number), partition: 0 })));
const topic = await admin.describeTopic("js-app");
assert.deepEqual([topic.partitions.map((each) => each.endOffset), topic.configs["retention.ms"]], [[COUNT, 0], "86400000"]);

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
const outcomes = await Promise.allSettled([0, -1, 0].map((partition) => cluster.publish({ topic: "js-app", value: "late", partition })));
assert.deepEqual(outcomes.map(({ value, reason }) => value?.offset ?? reason.code), [COUNT, "INVALID_REQUEST", COUNT + 1]);
assert.deepEqual((await admin.describeGroup("js-app-read")).offsets, [{ topic: "js-app", partition: 0, committed: COUNT, lag: 2 }]);

await admin.createTopic("js-jobs", { partitions: 1 });
assert.equal(await admin.createQueue("js-queue", "js-jobs", { "share.order": "key" }), true);
assert.equal(await admin.createQueue("js-queue", "js-jobs"), false);
await admin.describeTopic("dlq.js-queue");
await cluster.publishAll(["good", "bad"].map((value) => ({ topic: "js-jobs", value })));
const worker = cluster.queue("js-queue");
const working = worker.process(async ({ record }) => {
  if (`${record.value}` === "bad") throw new Reject("bad");
  for (const value of ["a", "b"]) await cluster.transact("js-app", [{ topic: "js-app", value }], { group: "js-app-calls" });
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
await cluster.close();
console.log("passed");
