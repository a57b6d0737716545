// The thread of all RelayedCalls. It passes bytes between the main thread and the brokers.

import { writeSync } from "node:fs";
import { type MessagePort, parentPort } from "node:worker_threads";
import { type Metadata, type StatusObject, status } from "@grpc/grpc-js";
import { Link } from "./connection";
import { heartbeatIntervalMs } from "./heartbeats";
import {
  bufferOf,
  DETAILS,
  type Destination,
  type FromThread,
  type Order,
  type ToThread,
  threadFailure,
} from "./relay";
import { TICKET_HEADER } from "./renewal";
import type { Security } from "./security";
import { SecurityReader } from "./security-reader";
import { SilenceWatch } from "./silence-watch";

// A main thread that has not seen a failure after this time is blocked, and cannot report it.
const BLOCKED_MS = 2_000;

const same = (bytes: Buffer) => bytes;

parentPort?.on("message", (order: Order) => {
  if (order === "exit") return parentPort?.close();
  try {
    relay(order.destination, order.port);
  } catch (error) {
    // Unusable credentials of one call must not end the others.
    order.port.postMessage(threadFailure(error));
    order.port.close();
  }
});

function relay(
  { address, directory, security, clientId, useProxy, clusterId, sessionTimeoutMs, path }: Destination,
  port: MessagePort,
): void {
  const post = (message: FromThread) => port.postMessage(message);
  // Buffers arrive in a thread as plain arrays.
  const restored = ([name, value]: [string, unknown]) => [name, value instanceof Uint8Array ? bufferOf(value) : value];
  const credentials = security && (Object.fromEntries(Object.entries(security).map(restored)) as Security);
  const reader = new SecurityReader(directory ?? credentials, credentials);
  const warn = (warning: string) => post({ warning });
  const link = new Link(address, reader, clientId, useProxy, clusterId, sessionTimeoutMs, warn, true);
  const call = link.duplex({ path, requestSerialize: same, responseDeserialize: same });
  const watch = new SilenceWatch(
    () => link.probe(Infinity),
    (details) => finish({ code: status.UNAVAILABLE, details }),
  );
  let heartbeats: NodeJS.Timeout | undefined;
  let report: NodeJS.Timeout | undefined;
  let isAnswered = false;
  let isFinished = false;

  port.on("message", (message: ToThread) => {
    if (message === "seen") {
      clearTimeout(report);
      port.close();
    } else if (isFinished) {
      return;
    } else if (message === "end") {
      call.end();
    } else if (message === "cancel") {
      call.cancel();
    } else {
      call.write(bufferOf(message));
      // The first request has to be the application's.
      heartbeats ??= setInterval(
        () => call.writableEnded || call.write(Buffer.alloc(0)),
        heartbeatIntervalMs(sessionTimeoutMs),
      );
    }
  });
  call.on("metadata", (headers: Metadata) => {
    for (const ticket of headers.get(TICKET_HEADER)) post({ ticket: String(ticket) });
  });
  call.on("data", (response: Buffer) => {
    watch.heard();
    // The answers to heartbeats would pile up behind a handler that hangs.
    if (isAnswered && response.length === 0) return;
    isAnswered = true;
    const copy = new Uint8Array(response);
    port.postMessage(copy, [copy.buffer]);
  });
  call.on("error", finish);
  // The status may come before the last responses are read.
  void Promise.all([
    new Promise<StatusObject>((resolve) => call.on("status", resolve)),
    new Promise((resolve) => call.on("end", resolve)),
  ]).then(([ended]) => finish(ended));

  function finish({ code, details, metadata }: Pick<StatusObject, "code" | "details"> & Partial<StatusObject>): void {
    if (isFinished) return;
    isFinished = true;
    post({ code, details, rich: metadata?.get(DETAILS)[0] as Buffer | undefined });
    clearInterval(heartbeats);
    watch.stop();
    link.close();
    if (code === status.OK || code === status.CANCELLED) port.close();
    else
      report = setTimeout(
        () => writeSync(2, `lograft: a stream to ${address} has ended while the event loop is blocked: ${details}\n`),
        BLOCKED_MS,
      );
  }
}
