// Reaches one broker after another. It knows no particular call, so that each kind of stream can use it.

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, type ClientDuplexStream, credentials, Metadata, type MethodDefinition } from "@grpc/grpc-js";
import { loadSync, type PackageDefinition } from "@grpc/proto-loader";
import { type LograftError, ofCall } from "./errors";
import type { LogServiceDefinition } from "./generated/lograft/v1/LogService";
import { RelayedCall } from "./relay";
import { authorization, type Security, tlsOf } from "./security";
import { QueuedStream } from "./stream";

/** Reads files such as "log_service". */
export function loadProtos(...names: string[]): PackageDefinition {
  const files = names.map((name) => `lograft/v1/${name}.proto`);
  return loadSync(files, { includeDirs: [join(__dirname, "..", "proto")], longs: Number, enums: String, defaults: true });
}

export const logService = loadProtos("log_service")["lograft.v1.LogService"] as unknown as LogServiceDefinition;

const { version } = require("../package.json") as { version: string };

const OPTIONS = {
  "grpc.primary_user_agent": `lograft-node/${version}`,
  // Pings notice a broker whose machine is gone.
  "grpc.keepalive_time_ms": 5_000,
  "grpc.keepalive_timeout_ms": 10_000,
  "grpc.max_receive_message_length": 128 << 20,
  // Node.js would take only 64 KiB in a round trip. The streams' own credit bounds the memory.
  "grpc-node.flow_control_window": 16 << 20,
  // A shared subchannel would keep the backoff of an earlier link.
  "grpc.use_local_subchannel_pool": 1,
};
const CONNECT_TIMEOUT_MS = 20_000;
const PROBE_TIMEOUT_MS = 10_000;

export type Method<Request, Response> = Pick<MethodDefinition<Request, Response>, "path" | "requestSerialize" | "responseDeserialize">;

/** A connection to one broker. Closing it cancels its streams. */
export class Link {
  readonly #client: Client;
  readonly #metadata = new Metadata();
  readonly #streams: Array<{ cancel(): void }> = [];

  constructor(
    readonly address: string,
    private readonly security: Security | undefined,
    private readonly clientId: string,
  ) {
    const login = security && authorization(security);
    if (login) this.#metadata.set("authorization", login);
    this.#metadata.set("lograft-client-id", clientId);
    this.#client = new Client(address, security ? tlsOf(security) : credentials.createInsecure(), OPTIONS);
  }

  /** Opens an empty Publish stream, which checks TLS and credentials, and needs no ACL. */
  async probe(): Promise<void> {
    const stream = this.stream(logService.Publish, PROBE_TIMEOUT_MS);
    for (stream.finish(); !stream.hasEnded; stream.poll()) await stream.changed(PROBE_TIMEOUT_MS);
  }

  call<Request, Response>(method: Method<Request, Response>, request: Request, timeoutMs: number): Promise<Response> {
    const { path, requestSerialize, responseDeserialize } = method;
    const options = { deadline: Date.now() + timeoutMs };
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, this.#metadata, options, (error, response) =>
        error ? reject(ofCall(error, this.address)) : resolve(response as Response),
      );
    });
  }

  stream<Request, Response>(method: Method<Request, Response>, timeoutMs = Infinity): QueuedStream<Request, Response> {
    return new QueuedStream(this.duplex(method, timeoutMs), this.address);
  }

  /** A stream that the broker ends if this process freezes or its machine is lost, but not if the main thread is busy. */
  streamWithHeartbeats<Request, Response>(method: Method<Request, Response>): QueuedStream<Request, Response> {
    const { address, security, clientId } = this;
    const call = new RelayedCall({ address, security, clientId, path: method.path }, method);
    this.#streams.push(call);
    return new QueuedStream(call, address);
  }

  /** Lets the broker end the later calls if this link sends nothing for 30 seconds. */
  promiseHeartbeats(): void {
    this.#metadata.set("lograft-heartbeats", "true");
  }

  duplex<Request, Response>(method: Method<Request, Response>, timeoutMs = Infinity): ClientDuplexStream<Request, Response> {
    const { path, requestSerialize, responseDeserialize } = method;
    const options = { deadline: Date.now() + timeoutMs };
    const call = this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, this.#metadata, options);
    this.#streams.push(call);
    // gRPC would wait for minutes at a machine that drops packets.
    this.#client.waitForReady(Date.now() + CONNECT_TIMEOUT_MS, (late) => late && call.cancel());
    return call;
  }

  close(): void {
    for (const stream of this.#streams) stream.cancel();
    this.#client.close();
  }
}

/** The brokers of a cluster, and which of them to try next. */
export class Connection {
  #index = 0;

  constructor(
    readonly addresses: readonly string[],
    private readonly security: () => Security | undefined,
    private readonly clientId: string,
    readonly warn: (message: string) => void,
  ) {}

  /** A new link, with the credentials as they are now. The caller closes it. */
  open(): Link {
    return new Link(this.addresses[this.#index], this.security(), this.clientId);
  }

  /** Moves on to the next broker, unless another stream has done so already. */
  avoid(link: Link): void {
    if (this.addresses[this.#index] === link.address) this.#index = (this.#index + 1) % this.addresses.length;
  }
}

/** Decides whether a stream is opened again, and after which pause. */
export class Retries {
  #failures = 0;
  #hasWorked = false;

  constructor(private readonly warn: (message: string) => void) {}

  succeeded(): void {
    this.#failures = 0;
    this.#hasWorked = true;
  }

  allows(error: LograftError): boolean {
    // A broker ends a stream whose token has expired. The next stream reads the renewed one.
    return error.retriable || (error.code === "UNAUTHENTICATED" && this.#hasWorked);
  }

  async pause(what: string, error: LograftError): Promise<void> {
    // The first failure and every 30th are worth a warning.
    if (this.#failures++ % 30 === 0) this.warn(`${what} is retried: ${error.message}`);
    this.#hasWorked = false;
    await sleep(Math.min(1000, 25 * 2 ** this.#failures) * (0.5 + Math.random() / 2));
  }
}
