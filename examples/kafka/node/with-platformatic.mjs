// @ts-check
// Writes records while it reads in a group, with @platformatic/kafka. Arguments: address, topic, count, group.
import { setTimeout as sleep } from 'node:timers/promises'
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka'

const [address, topic, number, groupId] = process.argv.slice(2)
const count = Number(number)
// By default it gives up after three seconds, which is less than the failover of a broker may take.
const common = { clientId: 'example', bootstrapBrokers: address.split(','), retries: 200, retryDelay: 500 }
const producer = new Producer({ ...common, serializers: stringSerializers, idempotent: true })
const consumer = new Consumer({ ...common, groupId, deserializers: stringDeserializers, maxWaitTime: 500 })
const records = await consumer.consume({ topics: [topic], mode: 'committed', fallbackMode: 'earliest' })

let last = Date.now()
records.on('data', ({ partition, offset, value }) => {
  console.log(`read ${partition} ${offset} ${value}`)
  last = Date.now()
})
for (let i = 0; i < count; i += 10) {
  const key = `key ${i % 100}`
  const messages = Array.from({ length: Math.min(10, count - i) }, (_, n) => ({ topic, key, value: `${i + n}` }))
  await producer.send({ messages })
  messages.forEach(({ value }) => console.log(`wrote ${value}`))
  await sleep(100)
}
last = Date.now()
while (Date.now() - last < 10_000) await sleep(100)
await records.close()
await Promise.all([producer.close(), consumer.close()])
