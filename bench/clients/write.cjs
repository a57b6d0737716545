// Prints the seconds in which it writes so many records: write.cjs CLIENT ADDRESS TOPIC RECORDS
// One more record comes first, so that the time leaves out the connecting.

const [client, address, topic] = process.argv.slice(2);
const count = Number(process.argv[5]);
const value = Buffer.alloc(200, "x");
const CHUNK = 1000;

/** @param {() => Promise<void>} write */
async function measure(write) {
  const start = performance.now();
  await write();
  console.log((performance.now() - start) / 1000);
}

function* messages(from = 0, to = count) {
  for (let i = from; i < Math.min(to, count); i++) yield { topic, key: String(i), value };
}

async function withLograft() {
  const cluster = await require("@lograft/client").connect(address);
  await cluster.publish({ topic, value });
  await measure(async () => {
    if (client === "publishAll") return cluster.publishAll(messages());
    for (let i = 0; i < count; i += CHUNK)
      await Promise.all([...messages(i, i + CHUNK)].map((each) => cluster.publish(each)));
  });
  await cluster.close();
}

// KafkaJS does not batch by itself, so it gets whole batches.
async function withKafkaJs() {
  const { Kafka, Partitioners, logLevel } = require("kafkajs");
  const kafka = new Kafka({ brokers: address.split(","), logLevel: logLevel.ERROR });
  const producer = kafka.producer({
    idempotent: true,
    maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  await producer.send({ topic, messages: [{ value }] });
  await measure(async () => {
    for (let i = 0; i < count; i += CHUNK) await producer.send({ topic, messages: [...messages(i, i + CHUNK)] });
  });
  await producer.disconnect();
}

void (client === "kafkajs" ? withKafkaJs() : withLograft());
