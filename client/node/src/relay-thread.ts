// The thread of a RelayedCall. It passes bytes between the main thread and the broker, and ends with the call.

import { type MessagePort, parentPort, workerData } from "node:worker_threads";
import type { StatusObject } from "@grpc/grpc-js";
import { Link } from "./connection";
import { bufferOf, DETAILS, type Destination, type FromThread, type ToThread } from "./relay";

const HEARTBEAT_MS = 5_000;

const port = parentPort as MessagePort;
const { address, security, clientId, useProxy, clusterId, path } = workerData as Destination;
const post = (message: FromThread) => port.postMessage(message);
const same = (bytes: Buffer) => bytes;

// Buffers arrive in a thread as plain arrays.
const credentials =
  security &&
  Object.fromEntries(Object.entries(security).map(([name, value]) => [name, value instanceof Uint8Array ? bufferOf(value) : value]));
const link = new Link(address, credentials as typeof security, clientId, useProxy, clusterId);
link.promiseHeartbeats();
const call = link.duplex({ path, requestSerialize: same, responseDeserialize: same });
const heartbeats = setInterval(() => call.writableEnded || call.write(Buffer.alloc(0)), HEARTBEAT_MS);

port.on("message", (message: ToThread) => {
  if (message === "end") call.end();
  else if (message === "cancel") call.cancel();
  else call.write(bufferOf(message));
});
call.on("data", (response: Buffer) => post(new Uint8Array(response)));
call.on("error", finish);
// The status may come before the last responses are read.
void Promise.all([new Promise<StatusObject>((resolve) => call.on("status", resolve)), new Promise((resolve) => call.on("end", resolve))]).then(
  ([ended]) => finish(ended),
);

/** A second call posts nothing, as the port is closed. */
function finish({ code, details, metadata }: Pick<StatusObject, "code" | "details"> & Partial<StatusObject>): void {
  post({ code, details, rich: metadata?.get(DETAILS)[0] as Buffer | undefined });
  clearInterval(heartbeats);
  link.close();
  port.close();
}
