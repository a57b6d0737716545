// Runs a stream on a thread of its own, which goes on sending heartbeats while a handler blocks the main thread.

import { EventEmitter } from "node:events";
import { join } from "node:path";
import { Worker as Thread } from "node:worker_threads";
import { Metadata, type MethodDefinition, status } from "@grpc/grpc-js";
import type { Security } from "./security";

export const DETAILS = "grpc-status-details-bin";

/** What the thread starts with. */
export interface Destination {
  address: string;
  security: Security | undefined;
  clientId: string;
  useProxy: boolean;
  clusterId: string;
  sessionTimeoutMs: number;
  path: string;
}

export type ToThread = Uint8Array | "end" | "cancel" | "seen";
export type FromThread = Uint8Array | { code: status; details: string; rich?: Uint8Array };

/** Stands in for a call of gRPC. The method is Subscribe or Work, whose heartbeats the thread knows. */
export class RelayedCall<Request, Response> extends EventEmitter {
  writableEnded = false;
  readonly #thread: Thread;
  readonly #serialize: (request: Request) => Buffer;

  constructor(destination: Destination, method: Pick<MethodDefinition<Request, Response>, "requestSerialize" | "responseDeserialize">) {
    super();
    this.#serialize = method.requestSerialize;
    // The application's options, such as --inspect or --import, are not meant for this thread.
    this.#thread = new Thread(join(__dirname, "relay-thread.js"), { workerData: destination, execArgv: [] });
    this.#thread.on("message", (message: FromThread) => {
      if (message instanceof Uint8Array) {
        this.emit("data", method.responseDeserialize(bufferOf(message)));
      } else if (message.code === status.OK) {
        this.emit("end");
        this.emit("status", message);
      } else {
        this.#post("seen");
        const metadata = new Metadata();
        if (message.rich) metadata.set(DETAILS, bufferOf(message.rich));
        this.emit("error", { ...message, metadata });
      }
    });
    this.#thread.on("error", (error) => this.emit("error", { code: status.INTERNAL, details: `the stream's thread failed: ${String(error)}` }));
  }

  write(request: Request): void {
    // A copy, as the whole pool of a small buffer would be sent along.
    this.#post(new Uint8Array(this.#serialize(request)));
  }

  end(): void {
    this.writableEnded = true;
    this.#post("end");
  }

  cancel(): void {
    this.#post("cancel");
  }

  #post(message: ToThread): void {
    this.#thread.postMessage(message);
  }
}

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
