// @ts-check
// Commits and aborts transactions that overlap, and reads what was committed, with KafkaJS. Then it commits its position
// together with a record. Arguments: address, an empty topic with one partition, group.
import { Kafka, logLevel } from 'kafkajs'

const [address, topic, groupId] = process.argv.slice(2)
const kafka = new Kafka({ brokers: address.split(','), logLevel: logLevel.ERROR, retry: { retries: 100, maxRetryTime: 1000 } })
const [a, b] = ['a', 'b'].map((name) => kafka.producer({ transactionalId: `${groupId}-${name}`, maxInFlightRequests: 1 }))
const consumer = kafka.consumer({ groupId }) // It reads only committed records by default.
await Promise.all([a.connect(), b.connect(), consumer.connect()])

/** @type {(transaction: import('kafkajs').Transaction, value: string) => Promise<unknown>} */
const send = (transaction, value) => transaction.send({ topic, messages: [{ value }] })

let [ofA, ofB] = [await a.transaction(), await b.transaction()]
await send(ofA, 'a1')
await send(ofB, 'b1')
await send(ofB, 'b2')
await send(ofA, 'a2')
await ofB.abort()
await ofA.abort()

ofA = await a.transaction()
ofB = await b.transaction()
await send(ofA, 'a3')
await send(ofB, 'b3')
await send(ofA, 'a4')
await ofA.commit()
await ofB.abort()

await consumer.subscribe({ topic, fromBeginning: true })
/** @type {string} */
const offset = await new Promise((resolve, reject) => {
  consumer
    .run({
      autoCommit: false,
      eachMessage: async ({ message }) => {
        console.log(`read ${message.value}`)
        if (`${message.value}` !== 'a4') return
        consumer.pause([{ topic }])
        resolve(`${BigInt(message.offset) + 1n}`)
      },
    })
    .catch(reject)
})

ofA = await a.transaction()
await send(ofA, 'receipt')
await ofA.sendOffsets({ consumerGroupId: groupId, topics: [{ topic, partitions: [{ partition: 0, offset }] }] })
await ofA.commit()
await Promise.all([a.disconnect(), b.disconnect(), consumer.disconnect()])
