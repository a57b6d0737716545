// An application of the suite, written with the Node.js package: with-package.mjs ROLE NAME INSTANCE
// The class Job of the suite describes the records and the printed lines.
import { rejects } from "node:assert/strict";
import { existsSync, writeFileSync, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, DEFAULT_TIMEOUTS } from "@lograft/client";

const [role, name, instance] = process.argv.slice(2);
const { TIME_FACTOR, POLL_INTERVAL_FACTOR, LIVENESS_MS_MIN, FROM_NOW_ON } = process.env;
const sessionTimeoutMs = Math.max(Number(LIVENESS_MS_MIN), DEFAULT_TIMEOUTS.sessionTimeoutMs / Number(TIME_FACTOR));
const maxPollIntervalMs = DEFAULT_TIMEOUTS.maxPollIntervalMs / Number(POLL_INTERVAL_FACTOR);

function isFirst(job) {
  try {
    writeFileSync(`fault-${job}`, "", { flag: "wx" });
    return true;
  } catch (error) {
    if (error.code !== "EEXIST") throw error;
    return false;
  }
}

/** Returns the job's id and its results. */
async function work({ value }) {
  const [job, workMs, count, planned] = `${value}`.trim().split(" ");
  writeSync(1, `began ${job}\n`);
  const fault = planned !== "NONE" && isFirst(job) ? planned : "NONE";
  if (fault === "THROW") throw new Error("the database is down");
  if (fault === "EXIT") process.exit(3);
  if (fault === "REFUSED") {
    write(resultOf("x".repeat(900_000)));
    return { job, results: [] };
  }
  if (fault === "INTERRUPT") await interruptSends();
  while (fault === "HANG" && !existsSync("released")) await sleep(100);
  if (Number(workMs) > 0) await sleep(Number(workMs));
  return { job, results: Array.from({ length: Number(count) }, (_, number) => resultOf(`${job}/${number}`)) };
}

/** The source of the records fails after the first one. */
async function interruptSends() {
  const interrupt = new Error("interrupted");
  function* messages() {
    yield resultOf("interrupted");
    throw interrupt;
  }
  await rejects(cluster.publishAll(messages()), interrupt);
}

async function handle(records) {
  const jobs = [];
  for (const record of records) {
    const { job, results } = await work(record);
    results.forEach(write);
    jobs.push(job);
  }
  for (const job of jobs) writeSync(1, `done ${job}\n`);
}

async function transform(record) {
  const { job, results } = await work(record);
  writeSync(1, `done ${job}\n`);
  return results;
}

const cluster = await connect({ sessionTimeoutMs });
const options = { group: name, maxPollIntervalMs, start: FROM_NOW_ON ? "latest" : "earliest" };
const resultOf = (value) => ({ topic: `${name}-out`, value });
const write = (result) => void cluster.publish(result);
process.on("SIGTERM", () => cluster.close());
try {
  if (role === "QUEUE") {
    await cluster.queue(name, name).process(({ record }) => handle([record]), { concurrency: 8 });
  } else if (role === "GROUP") {
    for await (const record of cluster.subscribe(name, options)) await handle([record]);
  } else if (role === "BATCH") {
    await cluster.subscribe(name, options).processBatches(handle);
  } else {
    await cluster.subscribe(name, options).transform(instance, transform);
  }
} finally {
  await cluster.close();
}
