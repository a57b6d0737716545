// Writes records while it reads in a group, with KafkaJS. Arguments: address, topic, count, group.
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, logLevel } from 'kafkajs'

const [address, topic, number, groupId] = process.argv.slice(2)
const count = Number(number)
// Tries again soon and often: by default it gives up on a broker after some seconds, and then waits for ten.
const retry = { retries: 100, maxRetryTime: 1000 }
const kafka = new Kafka({ brokers: address.split(','), logLevel: logLevel.ERROR, retry })
const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 })
const consumer = kafka.consumer({ groupId })
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic, fromBeginning: true })

let last = Date.now()
await consumer.run({
  eachMessage: async ({ partition, message }) => {
    console.log(`read ${partition} ${message.offset} ${message.value}`)
    last = Date.now()
  },
})
for (let i = 0; i < count; i += 10) {
  // One key, and so one partition: KafkaJS confuses several ones of a request when leaders change.
  const key = `key ${i % 100}`
  const messages = Array.from({ length: Math.min(10, count - i) }, (_, n) => ({ key, value: `${i + n}` }))
  await producer.send({ topic, messages })
  messages.forEach(({ value }) => console.log(`wrote ${value}`))
  await sleep(100)
}
last = Date.now()
while (Date.now() - last < 10_000) await sleep(100)
await Promise.all([producer.disconnect(), consumer.disconnect()])
process.exit() // after the loss of a broker KafkaJS may leave a connection open
