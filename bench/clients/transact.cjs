// Prints the seconds that so many transactions of one record take: transact.cjs CLIENT ADDRESS TOPIC COUNT

const [client, address, topic] = process.argv.slice(2);
const count = Number(process.argv[5]);
const value = Buffer.alloc(200, "x");
const transactionalId = `${topic}-${client}`;

/** @param {() => Promise<unknown>} transact */
async function measure(transact) {
  // The first transaction also finds the coordinator.
  await transact();
  const start = performance.now();
  for (let i = 0; i < count; i++) await transact();
  console.log((performance.now() - start) / 1000);
}

async function withLograft() {
  const cluster = await require("@lograft/client").connect(address);
  await measure(() => cluster.transact(transactionalId, [{ topic, value }]));
  await cluster.close();
}

async function withKafkaJs() {
  const { Kafka, Partitioners, logLevel } = require("kafkajs");
  const kafka = new Kafka({ brokers: address.split(","), logLevel: logLevel.NOTHING });
  const producer = kafka.producer({
    transactionalId,
    idempotent: true,
    maxInFlightRequests: 1,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  await measure(async () => {
    const transaction = await producer.transaction();
    await transaction.send({ topic, messages: [{ value }] });
    await transaction.commit();
  });
  await producer.disconnect();
}

void (client === "kafkajs" ? withKafkaJs() : withLograft());
