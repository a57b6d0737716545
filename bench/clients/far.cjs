// Prints how fast the package writes and reads records of 16 KB, for LongLinkBench: far.cjs ADDRESS TOPIC

const WARM_UP_RECORDS = 2_000;
const RECORDS = 6_000;
const value = Buffer.alloc(16_000);
const [brokers, topic] = process.argv.slice(2);

/** @type {(title: string, since: number) => void} */
const report = (title, since) =>
  console.log(`${title}: ${((RECORDS * value.length) / 1e3 / (performance.now() - since)).toFixed(1)} MB/s`);

async function main() {
  const cluster = await require("@lograft/client").connect({ brokers, discover: false });
  let start = 0;
  for (const count of [WARM_UP_RECORDS, RECORDS]) {
    start = performance.now();
    await cluster.publishAll(Array(count).fill({ topic, value }));
  }
  report("Node.js writes", start);

  let count = 0;
  for await (const _ of cluster.subscribe(topic)) {
    if (++count === WARM_UP_RECORDS) start = performance.now();
    if (count === WARM_UP_RECORDS + RECORDS) break;
  }
  report("Node.js reads", start);
  await cluster.close();
}

void main();
