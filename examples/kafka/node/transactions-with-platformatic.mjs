// @ts-check
// Commits and aborts transactions that overlap, and reads what was committed, with @platformatic/kafka. Then it commits its
// position together with a record. Arguments: address, an empty topic with one partition, group.
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka'

const [address, topic, groupId] = process.argv.slice(2)
const common = { clientId: 'example', bootstrapBrokers: address.split(','), retries: 200, retryDelay: 500 }
const [a, b] = ['a', 'b'].map(
  (name) => new Producer({ ...common, serializers: stringSerializers, idempotent: true, transactionalId: `${groupId}-${name}` }),
)
// It reads only committed records by default.
const consumer = new Consumer({ ...common, groupId, deserializers: stringDeserializers, autocommit: false, maxWaitTime: 500 })

/** @type {(transaction: Awaited<ReturnType<typeof a.beginTransaction>>, value: string) => Promise<unknown>} */
const send = (transaction, value) => transaction.send({ messages: [{ topic, value }] })

let [ofA, ofB] = [await a.beginTransaction(), await b.beginTransaction()]
await send(ofA, 'a1')
await send(ofB, 'b1')
await send(ofB, 'b2')
await send(ofA, 'a2')
await ofB.abort()
await ofA.abort()

ofA = await a.beginTransaction()
ofB = await b.beginTransaction()
await send(ofA, 'a3')
await send(ofB, 'b3')
await send(ofA, 'a4')
await ofA.commit()
await ofB.abort()

const records = await consumer.consume({ topics: [topic], mode: 'earliest' })
for await (const message of records) {
  console.log(`read ${message.value}`)
  if (message.value !== 'a4') continue
  ofA = await a.beginTransaction()
  await send(ofA, 'receipt')
  await ofA.addConsumer(consumer)
  await ofA.addOffset(message)
  await ofA.commit()
  break
}
await Promise.all([a.close(), b.close(), consumer.close(true)])
