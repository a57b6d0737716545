// Reads each topic with Lograft's package until it is killed. Arguments: address, isolation level, group, topics.
// Prints "read TOPIC OFFSET" for each record.
import { connect } from "@lograft/client";

const [brokers, isolation, group, ...topics] = process.argv.slice(2);
const cluster = await connect({ brokers });
for await (const record of cluster.subscribe(topics, { group, uncommitted: isolation === "read_uncommitted" })) {
  console.log("read", record.topic, String(record.offset));
}
