// An application of the suite, written with the Node.js package: with-package.mjs ROLE NAME INSTANCE
// The class Job of the suite describes the records and the printed lines.
import { existsSync, writeFileSync, writeSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, DEFAULT_TIMEOUTS } from "@lograft/client";

const [role, name, instance] = process.argv.slice(2);
const { TIME_FACTOR, POLL_INTERVAL_FACTOR, LIVENESS_MS_MIN } = process.env;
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

/** Returns the results, and writes them first if it is given a function for that. */
async function handle(value, write) {
  const [job, workMs, count, fault] = `${value}`.trim().split(" ");
  writeSync(1, `began ${job}\n`);
  if (fault === "THROW" && isFirst(job)) throw new Error("the database is down");
  if (fault === "HANG" && isFirst(job)) while (!existsSync("released")) await sleep(100);
  if (Number(workMs) > 0) await sleep(Number(workMs));
  const results = Array.from({ length: Number(count) }, (_, number) => ({
    topic: `${name}-out`,
    value: `${job}/${number}`,
  }));
  for (const result of write ? results : []) await write(result);
  writeSync(1, `done ${job}\n`);
  return results;
}

const cluster = await connect({ sessionTimeoutMs });
const write = (result) => cluster.publish(result);
process.on("SIGTERM", () => cluster.close());
try {
  if (role === "QUEUE") {
    await cluster
      .queue(name, name)
      .process(async ({ record }) => void (await handle(record.value, write)), { concurrency: 8 });
  } else if (role === "GROUP") {
    for await (const record of cluster.subscribe(name, { group: name, maxPollIntervalMs }))
      await handle(record.value, write);
  } else {
    await cluster.subscribe(name, { group: name, maxPollIntervalMs }).transform(instance, ({ value }) => handle(value));
  }
} finally {
  await cluster.close();
}
