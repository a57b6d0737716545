// Writes to three partitions through each broker, and prints what it reads back there: TOPIC ADDRESS…

import { randomUUID } from "node:crypto";
import { connect } from "@lograft/client";

const [topic, ...addresses] = process.argv.slice(2);
for (const brokers of addresses) {
  const cluster = await connect({ brokers, discover: false });
  const value = randomUUID();
  const read = [];
  await cluster.publishAll([0, 1, 2].map((partition) => ({ topic, value, partition })));
  for await (const record of cluster.subscribe(topic)) {
    if (`${record.value}` === value) read.push(record.partition);
    if (read.length === 3) break;
  }
  console.log(`[${read.sort().join(", ")}]`);
  await cluster.close();
}
