// Knows only the broker that PackagesTest kills, which has the one replica of a partition of js-logs.

import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@lograft/client";

let warned = new AbortController();
const onWarning = (message) => (message.includes("has no leader; waiting") ? warned.abort() : console.log(message));
const cluster = await connect({
  brokers: process.env.LOGRAFT_BOOTSTRAP?.split(",")[0],
  publishTimeoutMs: 280_000,
  onWarning,
});
await cluster.admin.createTopic("js-logs", { partitions: 3, replicas: 1 });
await cluster.admin.createTopic("js-orders", { partitions: 1, replicas: 3 });
await cluster.admin.createQueue("js-workers", "js-logs");
writeFileSync("ready", "");
while (!existsSync("killed")) await sleep(50);

const logs = [];
let written = 0;
for (let number = 0; number < 30; number++) {
  logs.push(cluster.publish({ topic: "js-logs", value: "x", key: String(number) }).then(() => written++));
  await cluster.publishAll([{ topic: "js-orders", value: "x" }]);
}
assert.ok(written < 30);
for await (const record of cluster.subscribe("js-logs", { signal: warned.signal }))
  assert.equal(`${record.value}`, "x");
const worker = cluster.queue("js-workers");
warned = new AbortController();
warned.signal.onabort = () => worker.stop();
await worker.process(() => {});
writeFileSync("served", "");

await Promise.all(logs);
const [first, second, third, ...added] = (await cluster.admin.describeTopic("js-logs")).partitions.map(
  (each) => each.endOffset ?? 0,
);
assert.deepEqual([first + second + third, added], [30, [0, 0]]);
await cluster.close();
console.log("passed");
