// serializers.mjs write|read BOOTSTRAP REGISTRY DESCRIPTORS: the serializers of Confluent and of KafkaJS, in all formats.
// Writes one record with each, or prints the reader, the topic and the writer of each record.
import { fail } from "node:assert";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { SchemaRegistry, SchemaType } from "@kafkajs/confluent-schema-registry";
// The package's index would also load the drivers for the key services of clouds.
import { SchemaRegistryClient } from "@confluentinc/schemaregistry/dist/schemaregistry-client.js";
import { AvroDeserializer, AvroSerializer } from "@confluentinc/schemaregistry/dist/serde/avro.js";
import { JsonDeserializer, JsonSerializer } from "@confluentinc/schemaregistry/dist/serde/json.js";
import { ProtobufDeserializer, ProtobufSerializer } from "@confluentinc/schemaregistry/dist/serde/protobuf.js";
import { SerdeType } from "@confluentinc/schemaregistry/dist/serde/serde.js";
import kafkajs from "kafkajs";

// Confluent's package uses the CommonJS build of this library.
const require = createRequire(import.meta.url);
const { create, createFileRegistry, createMutableRegistry, fromBinary } = require("@bufbuild/protobuf");
const { FileDescriptorSetSchema } = require("@bufbuild/protobuf/wkt");

const [action, bootstrap, url, descriptors] = process.argv.slice(2);
const kafka = new kafkajs.Kafka({ brokers: [bootstrap], logLevel: kafkajs.logLevel.NOTHING });
const confluent = new SchemaRegistryClient({ baseURLs: [url] });
const other = new SchemaRegistry({ host: url });
const SIMPLE_PROTO = 'syntax = "proto3"; package shop; message Note { string writer = 1; }';

/** @returns {Promise<[string, Buffer][]>} values by topic */
async function byConfluent() {
  const plain = { writer: "confluent-js", counts: { cup: 2 } };
  await confluent.register("avro-value", { schemaType: "AVRO", schema: readFileSync("order.avsc", "utf8") });
  const latest = { useLatestVersion: true };
  const types = createFileRegistry(fromBinary(FileDescriptorSetSchema, readFileSync(descriptors)));
  /** @param {string} name */
  const message = (name) => create(types.getMessage(name) ?? fail(name), plain);
  const registry = createMutableRegistry(types);
  const protobuf = new ProtobufSerializer(confluent, SerdeType.VALUE, { autoRegisterSchemas: true, registry });
  return [
    ["avro", await new AvroSerializer(confluent, SerdeType.VALUE, latest).serialize("avro", plain)],
    ["json", await new JsonSerializer(confluent, SerdeType.VALUE, latest).serialize("json", plain)],
    ["protobuf", await protobuf.serialize("protobuf", message("shop.Order"))],
    ["lines", await protobuf.serialize("lines", message("shop.Order.Line"))],
  ];
}

/** @returns {Promise<[string, Buffer][]>} */
async function byKafkaJs() {
  /** @type {(topic: string, schema: Parameters<SchemaRegistry["register"]>[0]) => Promise<[string, Buffer]>} */
  const encoded = async (topic, schema) => {
    const { id } = await other.register(schema, { subject: `${topic}-value` });
    return [topic, await other.encode(id, { writer: "kafkajs", counts: { cup: 2 } })];
  };
  return [
    await encoded("avro", { type: SchemaType.AVRO, schema: readFileSync("order.avsc", "utf8") }),
    await encoded("json", { type: SchemaType.JSON, schema: readFileSync("order.schema.json", "utf8") }),
    // It writes no path to its message, so the other libraries could not read this one.
    await encoded("notes", { type: SchemaType.PROTOBUF, schema: SIMPLE_PROTO }),
  ];
}

async function write() {
  const producer = kafka.producer();
  await producer.connect();
  for (const [topic, value] of [...(await byConfluent()), ...(await byKafkaJs())]) {
    await producer.send({ topic, messages: [{ value }] });
  }
  await producer.disconnect();
}

/** @param {string} topic @param {Buffer} value */
async function print(topic, value) {
  const Deserializer = { avro: AvroDeserializer, json: JsonDeserializer, protobuf: ProtobufDeserializer }[topic];
  if (Deserializer) {
    const read = await new Deserializer(confluent, SerdeType.VALUE, {}).deserialize(topic, value);
    console.log("confluent-js", topic, read.writer);
  }
  if (topic !== "protobuf") console.log("kafkajs", topic, (await other.decode(value)).writer);
}

async function read() {
  const topics = ["avro", "json", "protobuf", "notes"];
  const admin = kafka.admin();
  await admin.connect();
  const ends = await Promise.all(topics.map((topic) => admin.fetchTopicOffsets(topic)));
  await admin.disconnect();
  let left = ends.flat().reduce((sum, { high }) => sum + Number(high), 0);
  const consumer = kafka.consumer({ groupId: "node", maxWaitTimeInMs: 100 });
  await consumer.subscribe({ topics, fromBeginning: true });
  await new Promise((done, reject) => {
    /** @type {import("kafkajs").EachMessageHandler} */
    const eachMessage = async ({ topic, message }) => {
      await print(topic, message.value ?? Buffer.alloc(0)).catch(reject);
      if (--left === 0) done(null);
    };
    consumer.run({ eachMessage }).catch(reject);
  });
  await consumer.disconnect();
}

await (action === "write" ? write() : read());
