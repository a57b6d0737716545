// Runs streams on one shared thread, which goes on sending heartbeats while a handler blocks the main thread.

import { EventEmitter } from "node:events";
import { join } from "node:path";
import { MessageChannel, type MessagePort, Worker as Thread } from "node:worker_threads";
import { Metadata, type MethodDefinition, status } from "@grpc/grpc-js";
import { textOf } from "./errors";
import type { FixedSecurity } from "./security";

export const DETAILS = "grpc-status-details-bin";

/** What the thread needs to open a call. */
export interface Destination {
  address: string;
  /** The security directory, if the credentials come from one. */
  directory: string | undefined;
  /** The last usable credentials. */
  security: FixedSecurity | undefined;
  clientId: string;
  useProxy: boolean;
  clusterId: string;
  sessionTimeoutMs: number;
  path: string;
}

/** Each call has a port of its own. "exit" follows the end of the last call. */
export type Order = { destination: Destination; port: MessagePort } | "exit";
export type ToThread = Uint8Array | "end" | "cancel" | "seen";
type Ended = { code: status; details: string; rich?: Uint8Array };
export type FromThread = Uint8Array | { ticket: string } | { warning: string } | Ended;

/** The thread takes much memory, so it runs only while it has calls. */
let shared: { thread: Thread; calls: Set<EventEmitter> } | undefined;

function startThread(): NonNullable<typeof shared> {
  // The application's options, such as --inspect or --import, are not meant for this thread.
  const started = {
    thread: new Thread(join(__dirname, "relay-thread.js"), { execArgv: [] }),
    calls: new Set<EventEmitter>(),
  };
  started.thread.on("error", (error) => {
    if (shared === started) shared = undefined;
    for (const call of started.calls) call.emit("error", threadFailure(error));
  });
  return started;
}

export function threadFailure(error: unknown): { code: status; details: string } {
  return { code: status.INTERNAL, details: `the stream's thread failed: ${String(error)}` };
}

/**
 * Stands in for a call of gRPC. The method is Subscribe or Work, whose heartbeats the thread knows.
 * It also emits "ticket", with the credentials that the stream began with, and "warning".
 */
export class RelayedCall<Request, Response> extends EventEmitter {
  writableEnded = false;
  readonly #port: MessagePort;
  readonly #serialize: (request: Request) => Buffer;

  constructor(
    destination: Promise<Destination>,
    method: Pick<MethodDefinition<Request, Response>, "requestSerialize" | "responseDeserialize">,
  ) {
    super();
    this.#serialize = method.requestSerialize;
    const { thread, calls } = (shared ??= startThread());
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    calls.add(this);
    let security: Destination["security"];
    const end = (ended: Ended) => {
      if (calls.delete(this) && calls.size === 0) {
        if (shared?.thread === thread) shared = undefined;
        thread.postMessage("exit" satisfies Order);
      }
      this.#emitEnd(ended);
    };
    // The port keeps the requests until the thread has its other side.
    destination
      .then((known) => {
        security = known.security;
        thread.postMessage({ destination: known, port: port2 } satisfies Order, [port2]);
      })
      .catch((error: unknown) => {
        port1.close();
        end({ code: status.UNAVAILABLE, details: textOf(error) });
      });
    this.#port.on("message", (posted: FromThread) => {
      if (posted instanceof Uint8Array) this.emit("data", method.responseDeserialize(bufferOf(posted)));
      else if ("ticket" in posted) this.emit("ticket", posted.ticket, security);
      else if ("warning" in posted) this.emit("warning", posted.warning);
      else end(posted);
    });
  }

  #emitEnd(ended: Ended): void {
    if (ended.code === status.OK) {
      this.emit("end");
      this.emit("status", ended);
    } else {
      this.#post("seen");
      const metadata = new Metadata();
      if (ended.rich) metadata.set(DETAILS, bufferOf(ended.rich));
      this.emit("error", { ...ended, metadata });
    }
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
    this.#port.postMessage(message);
  }
}

export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
