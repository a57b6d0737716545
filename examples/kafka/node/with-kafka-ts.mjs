// Writes records while it reads in a group, with kafka-ts. Arguments: address, topic, count, group.
import { setTimeout as sleep } from 'node:timers/promises'
import { createKafkaClient } from 'kafka-ts'

const [address, topic, number, groupId] = process.argv.slice(2)
const count = Number(number)
const bootstrapServers = address.split(',').map((one) => one.split(':')).map(([host, port]) => ({ host, port: Number(port) }))
const kafka = createKafkaClient({ clientId: 'example', bootstrapServers })
const producer = kafka.createProducer({ maxRetries: 100, maxRetryDelayMs: 1000 })

let last = Date.now()
const onBatch = (records) => {
  records.forEach(({ partition, offset, value }) => console.log(`read ${partition} ${offset} ${value}`))
  last = Date.now()
}
const consumer = await kafka.startConsumer({ groupId, topics: [topic], fromBeginning: true, maxWaitMs: 500, onBatch })
for (let i = 0; i < count; ) {
  const records = Array.from({ length: Math.min(10, count - i) }, (_, n) => ({ topic, key: `key ${n}`, value: `${i + n}` }))
  try {
    await producer.send(records)
    records.forEach(({ value }) => console.log(`wrote ${value}`))
    i += records.length
  } catch (error) {
    // The library leaves some passing errors to its caller; records that are sent again from here may be written twice.
    console.error(error.message)
  }
  await sleep(100)
}
last = Date.now()
while (Date.now() - last < 10_000) await sleep(100)
await Promise.all([producer.close(), consumer.close(true)])
process.exit()
