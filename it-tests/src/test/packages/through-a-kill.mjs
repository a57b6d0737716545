// Uses the installed Node.js package while PackagesTest kills a broker. Files in the working directory are the signals.

import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, Reject, Retry } from "@lograft/client";

const tasks = [];

async function wait(condition) {
  while (!condition()) await sleep(50);
}

function collect(subscription) {
  const numbers = [];
  const read = async () => {
    for await (const record of subscription) numbers.push(Number(record.value));
  };
  tasks.push(read());
  return numbers;
}

async function first(subscription) {
  for await (const record of subscription) return record;
}

const ca = readFileSync(`${process.env.LOGRAFT_SECURITY}/ca.crt`);
await assert.rejects(connect({ security: { ca, user: "alice", password: "wrong" } }), { code: "UNAUTHENTICATED" });

const cluster = await connect({ discover: false });
await assert.rejects(first(cluster.subscribe("secret")), { code: "TOPIC_AUTHORIZATION_FAILED" });
await Promise.all([
  assert.rejects(cluster.publishAll([{ topic: "node-missing", value: "x" }]), { code: "UNKNOWN_TOPIC" }),
  assert.rejects(cluster.publish({ topic: "node-odd", value: Buffer.alloc(2 << 20) }), { code: "RECORD_TOO_LARGE" }),
]);
await cluster.publish({
  topic: "node-odd",
  value: null,
  key: "",
  headers: [
    ["a", null],
    ["a", "é"],
  ],
  timestampMs: 5,
});
assert.deepEqual(await first(cluster.subscribe("node-odd")), {
  topic: "node-odd",
  partition: 0,
  offset: 0,
  key: Buffer.alloc(0),
  value: null,
  headers: [
    ["a", null],
    ["a", Buffer.from("é")],
  ],
  timestampMs: 5,
});
const written = await cluster.transact(
  "node-once",
  ["a", "b"].map((value) => ({ topic: "node-odd", value })),
);
assert.deepEqual(
  written.map((at) => at.offset),
  [1, 2],
);

// The record at which the loop ends comes again, unless it is committed.
assert.equal((await first(cluster.subscribe("node-odd", { group: "node-steps" }))).offset, 0);
const steps = cluster.subscribe("node-odd", { group: "node-steps" });
for await (const record of steps) {
  assert.equal(record.offset, 0);
  await steps.commit();
  break;
}
assert.equal((await first(cluster.subscribe("node-odd", { group: "node-steps" }))).offset, 1);

const member = () => cluster.subscribe("node-in", { group: "node-read", bufferBytes: 4096 });
const byFirst = collect(member());
const byAlone = collect(cluster.subscribe("node-in"));
const results = collect(cluster.subscribe("node-out"));
const fromLatest = collect(cluster.subscribe("node-in", { group: "node-latest", start: "latest" }));
const stage = cluster.subscribe("node-in", { group: "node-stage" });
tasks.push(stage.transform("node-stage", ({ value }) => [{ topic: "node-out", value }]));

const worked = new Set();
const work = async ({ record, attempt }) => {
  const number = Number(record.value);
  if (number === 1 && attempt === 1) throw new Retry("not yet", 100);
  if (number === 2) throw new Reject("never");
  worked.add(number);
};
tasks.push(cluster.queue("node-work").process(work, { concurrency: 4 }));

let bySecond;
const acknowledgements = [];
for (let left = 200; left > 0; left -= existsSync("killed") ? 1 : 0) {
  const number = acknowledgements.length;
  const headers = { traceparent: "x".repeat(500) };
  acknowledgements.push(cluster.publish({ topic: "node-in", value: `${number}`, key: `${number % 7}`, headers }));
  if (byFirst.length > 0) bySecond ??= collect(member());
  if (bySecond?.length > 0 && results.length > 0 && fromLatest.length > 0 && worked.has(1)) writeFileSync("ready", "");
  await sleep(20);
}
const everything = (await Promise.all(acknowledgements)).map((_, number) => number);

const hasAll = (numbers) => new Set(numbers).size === everything.length;
await wait(() => [[...byFirst, ...bySecond], byAlone, results].every(hasAll));
const ofKey = (numbers, key) => numbers.filter((number) => number % 7 === key);
for (let key = 0; key < 7; key++) {
  const wanted = () => ofKey(everything, key).filter((number) => number >= ofKey(fromLatest, key)[0]);
  await wait(() => wanted().length > 0 && wanted().every((number) => fromLatest.includes(number)));
}
await wait(() => worked.size === everything.length - 1);
await cluster.close();
await Promise.all(tasks);
assert.equal(results.length, everything.length, "a result was written twice");
for (let key = 0; key < 7; key++) assert.deepEqual(ofKey(byAlone, key), ofKey(everything, key));
const accepted = everything.filter((number) => number !== 2);
for (let key = 0; key < 7; key++) assert.deepEqual(ofKey([...worked], key), ofKey(accepted, key));
console.log("passed");
