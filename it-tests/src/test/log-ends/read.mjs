// Reads each topic with KafkaJS until it is killed, and commits. Arguments: address, isolation level, group, topics.
// Prints "read TOPIC OFFSET" for each record.
import { createRequire } from "node:module";

const { Kafka, logLevel } = createRequire(new URL("../../../../examples/kafka/node/", import.meta.url))("kafkajs");
const [address, isolation, groupId, ...topics] = process.argv.slice(2);
const consumer = new Kafka({ brokers: address.split(","), logLevel: logLevel.ERROR }).consumer({
  groupId,
  readUncommitted: isolation === "read_uncommitted",
  maxWaitTimeInMs: 500,
});
await consumer.subscribe({ topics, fromBeginning: true });
await consumer.run({ eachMessage: async ({ topic, message }) => console.log("read", topic, message.offset) });
