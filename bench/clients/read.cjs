// Prints the seconds in which it reads so many records in a group: read.cjs CLIENT ADDRESS TOPIC RECORDS
// The time begins at the first record, and so leaves out joining the group.

const [client, address, topic] = process.argv.slice(2);
const count = Number(process.argv[5]);
const group = `bench-${crypto.randomUUID()}`;
let read = 0;
let start = 0;

/** Returns whether this record is the last. */
function counted() {
  if (++read === 1) start = performance.now();
  if (read === count) console.log((performance.now() - start) / 1000);
  return read === count;
}

async function withLograft() {
  const cluster = await require("@lograft/client").connect(address);
  for await (const record of cluster.subscribe(topic, { group })) if (record.value && counted()) break;
  await cluster.close();
}

async function withKafkaJs() {
  const { Kafka, logLevel } = require("kafkajs");
  const consumer = new Kafka({ brokers: address.split(","), logLevel: logLevel.NOTHING }).consumer({ groupId: group });
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      if (message.value && counted()) void consumer.disconnect();
    },
  });
}

void (client === "kafkajs" ? withKafkaJs() : withLograft());
