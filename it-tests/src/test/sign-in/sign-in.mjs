// Writes a record for each way that Node signs in. Arguments: gRPC address, Kafka address, the user's files, token.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { promisify } from "node:util";

const from = (example) => createRequire(resolve("examples", example, "package.json"));
const { Kafka, logLevel } = from("kafka/node")("kafkajs");
const grpc = from("node")("@grpc/grpc-js");
const loader = from("node")("@grpc/proto-loader");

const [address, kafkaAddress, directory, token] = process.argv.slice(2);
const [ca, username, password] = ["ca.crt", "user", "password"].map((name) =>
  readFileSync(resolve(directory, name), "utf8").trimEnd(),
);

for (const mechanism of ["plain", "scram-sha-256", "oauthbearer"]) {
  const sasl = { mechanism, username, password, oauthBearerProvider: async () => ({ value: token }) };
  const producer = new Kafka({ brokers: [kafkaAddress], ssl: { ca }, sasl, connectionTimeout: 30_000, logLevel: logLevel.ERROR }).producer();
  await producer.connect();
  await producer.send({ topic: username, messages: [{ value: `kafkajs ${mechanism}` }] });
  await producer.disconnect();
}

const definition = loader.loadSync("lograft/v1/log_service.proto", { includeDirs: ["proto/src/main/proto"] });
const { LogService } = grpc.loadPackageDefinition(definition).lograft.v1;
const client = new LogService(address, grpc.credentials.createSsl(Buffer.from(ca)));
const headers = new grpc.Metadata();
headers.set("authorization", `Bearer ${token}`);
await promisify(client.PublishOne.bind(client))({ topic: username, record: { value: Buffer.from("grpc-js") } }, headers);
client.close();
