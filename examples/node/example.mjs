// Publishes keyed records to a topic, and consumes them in a group.
//
//   node example.mjs HOST:PORT TOPIC GROUP

import { fileURLToPath } from "node:url";
import grpc from "@grpc/grpc-js";
import protoLoader from "@grpc/proto-loader";

const COUNT = 20;
// Little credit, because a revocation waits behind the records that were sent before it.
const CREDIT_BYTES = 4096;
// The partitions go to other members if the handler hangs for this long.
const MAX_POLL_INTERVAL_MS = 300_000;
const protos = fileURLToPath(new URL("../../proto/src/main/proto", import.meta.url));
const definition = protoLoader.loadSync("lograft/v1/log_service.proto", {
  includeDirs: [protos], longs: Number, enums: String,
});
const { LogService } = /** @type {any} */ (grpc.loadPackageDefinition(definition)).lograft.v1;

function publish(client, topic) {
  return new Promise((resolve, reject) => {
    const call = client.Publish();
    call.on("data", ({ failure, correlationId, partition, offset }) => {
      if (failure) call.emit("error", new Error(failure.message));
      else console.log(`published ${correlationId}: ${partition}@${offset}`);
    });
    call.on("error", reject).on("end", resolve);
    for (let i = 0; i < COUNT; i++) {
      const record = { key: Buffer.from(`customer-${i % 3}`), value: Buffer.from(`order ${i}`) };
      call.write({ correlationId: i, topic, record });
    }
    call.end();
  });
}

function consume(client, topic, group) {
  return new Promise((resolve, reject) => {
    const call = client.Subscribe();
    let read = 0;
    call.on("data", ({ records = [], revoked = [], lost = [], committed = [], creditUsed = 0, warning }) => {
      if (warning) console.warn(warning);
      const repeated = [...lost, ...committed.filter(({ failure }) => failure)];
      if (repeated.length > 0) console.warn("records will be delivered again:", repeated);
      if (read >= COUNT) return;
      for (const { partition, offset, key, value } of records) {
        console.log(`consumed ${partition}@${offset} ${key}: ${value}`);
        call.write({ commit: { positions: [{ topic, partition, offset: offset + 1 }] } });
      }
      if (creditUsed > 0) call.write({ creditBytes: creditUsed });
      if (revoked.length > 0) call.write({ release: { partitions: revoked } });
      read += records.length;
      // Ends the stream, and so leaves the group, once the commits are answered.
      if (read >= COUNT) call.end();
    });
    call.on("error", reject).on("end", resolve);
    call.write({ start: { topics: [topic], group, creditBytes: CREDIT_BYTES, maxPollIntervalMs: MAX_POLL_INTERVAL_MS, warnings: true } });
  });
}

const [address, topic, group] = process.argv.slice(2);
const client = new LogService(address, grpc.credentials.createInsecure());
await publish(client, topic);
await consume(client, topic, group);
client.close();
