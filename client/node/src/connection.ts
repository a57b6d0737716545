// Reaches one broker after another. It knows no particular call, so that each kind of stream can use it.

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Client, type ClientDuplexStream, credentials, Metadata, type MethodDefinition } from "@grpc/grpc-js";
import { loadSync, type PackageDefinition } from "@grpc/proto-loader";
import { type LograftError, ofCall } from "./errors";
import type { LogServiceDefinition } from "./generated/lograft/v1/LogService";
import type { MetadataServiceDefinition } from "./generated/lograft/v1/MetadataService";
import { version } from "./generated/version";
import { RelayedCall } from "./relay";
import { authorization, type Security, tlsOf } from "./security";
import { QueuedStream } from "./stream";
import { DEFAULT_TIMEOUTS } from "./timeouts";

/** Reads files such as "log_service". */
export function loadProtos(...names: string[]): PackageDefinition {
  const files = names.map((name) => `lograft/v1/${name}.proto`);
  return loadSync(files, {
    includeDirs: [join(__dirname, "..", "proto")],
    longs: Number,
    enums: String,
    defaults: true,
  });
}

const protos = loadProtos("log_service", "metadata");
export const logService = protos["lograft.v1.LogService"] as unknown as LogServiceDefinition;
export const metadataService = protos["lograft.v1.MetadataService"] as unknown as MetadataServiceDefinition;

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
export const PROBE_TIMEOUT_MS = 10_000;

export type Method<Request, Response> = Pick<
  MethodDefinition<Request, Response>,
  "path" | "requestSerialize" | "responseDeserialize"
>;

/** A connection to one broker. Closing it cancels its calls. */
export class Link {
  readonly #client: Client;
  readonly #metadata = new Metadata();
  readonly #calls = new Set<{ cancel(): void }>();

  constructor(
    readonly address: string,
    private readonly security: Security | undefined,
    private readonly clientId: string,
    private readonly useProxy: boolean,
    /** The brokers of any other cluster refuse this link's calls. Empty allows all. */
    private readonly clusterId = "",
    private readonly sessionTimeoutMs = DEFAULT_TIMEOUTS.sessionTimeoutMs,
  ) {
    const login = security && authorization(security);
    if (login) this.#metadata.set("authorization", login);
    this.#metadata.set("lograft-client-id", clientId);
    if (clusterId) this.#metadata.set("lograft-target-cluster", clusterId);
    const [transport, tlsOptions] = security ? tlsOf(security, address) : [credentials.createInsecure(), {}];
    this.#client = new Client(address, transport, {
      ...OPTIONS,
      ...tlsOptions,
      "grpc.enable_http_proxy": Number(useProxy),
    });
  }

  /** Opens an empty Publish stream, which checks TLS and credentials, and needs no ACL. */
  async probe(timeoutMs: number): Promise<void> {
    const stream = this.stream(logService.Publish, Math.min(timeoutMs, PROBE_TIMEOUT_MS));
    for (stream.finish(); !stream.hasEnded; stream.poll()) await stream.changed(PROBE_TIMEOUT_MS);
  }

  call<Request, Response>(method: Method<Request, Response>, request: Request, timeoutMs: number): Promise<Response> {
    const { path, requestSerialize, responseDeserialize } = method;
    const options = { deadline: Date.now() + timeoutMs };
    return new Promise((resolve, reject) => {
      const call = this.#client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        this.#metadata,
        options,
        (error, response) => {
          this.#calls.delete(call);
          if (error) reject(ofCall(error, this.address));
          else resolve(response as Response);
        },
      );
      this.#calls.add(call);
    });
  }

  stream<Request, Response>(method: Method<Request, Response>, timeoutMs = Infinity): QueuedStream<Request, Response> {
    return new QueuedStream(this.duplex(method, timeoutMs), this.address);
  }

  /** A stream that the broker ends if this process freezes or its machine is lost, but not if the main thread is busy. */
  streamWithHeartbeats<Request, Response>(method: Method<Request, Response>): QueuedStream<Request, Response> {
    const { address, security, clientId, useProxy, clusterId, sessionTimeoutMs } = this;
    const call = new RelayedCall(
      { address, security, clientId, useProxy, clusterId, sessionTimeoutMs, path: method.path },
      method,
    );
    this.#calls.add(call);
    return new QueuedStream(call, address);
  }

  /** Lets the broker end the later calls if this link sends nothing for the session timeout. */
  promiseHeartbeats(): void {
    this.#metadata.set("lograft-heartbeats", String(this.sessionTimeoutMs));
  }

  duplex<Request, Response>(
    method: Method<Request, Response>,
    timeoutMs = Infinity,
  ): ClientDuplexStream<Request, Response> {
    const { path, requestSerialize, responseDeserialize } = method;
    const options = { deadline: Date.now() + timeoutMs };
    const call = this.#client.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      this.#metadata,
      options,
    );
    this.#calls.add(call);
    // gRPC would wait for minutes at a machine that drops packets.
    this.#client.waitForReady(Date.now() + CONNECT_TIMEOUT_MS, (late) => late && call.cancel());
    return call;
  }

  close(): void {
    for (const call of this.#calls) call.cancel();
    this.#client.close();
  }
}

/** The brokers of a cluster, and which of them to try next. */
export class Connection {
  isClosed = false;
  /** True until brokers are learned, and again once one has failed. */
  isOutdated = true;
  /** The cluster whose brokers were learned. */
  clusterId = "";
  /** The first is the one in use. */
  #addresses: readonly string[];

  constructor(
    readonly listed: readonly string[],
    private readonly security: () => Security | undefined,
    private readonly clientId: string,
    readonly warn: (message: string) => void,
    private readonly useProxy = false,
    readonly sessionTimeoutMs = DEFAULT_TIMEOUTS.sessionTimeoutMs,
    readonly tracing = true,
  ) {
    this.#addresses = listed;
  }

  get address(): string {
    return this.#addresses[0];
  }

  /** A new link, with the credentials as they are now. The caller closes it. */
  open(address = this.address): Link {
    // Another cluster may have taken an address since it was learned.
    const clusterId = this.listed.includes(address) ? "" : this.clusterId;
    return new Link(address, this.security(), this.clientId, this.useProxy, clusterId, this.sessionTimeoutMs);
  }

  /** Later links go to these brokers, and to the listed ones if all of them fail. */
  prefer(learned: readonly string[]): void {
    this.#addresses = [...new Set([...learned, ...this.listed])];
    this.isOutdated = false;
  }

  /** Moves on to the next broker, unless another stream has done so already. */
  avoid(link: Link): void {
    this.isOutdated = true;
    if (this.address === link.address) this.#addresses = [...this.#addresses.slice(1), link.address];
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
    await sleep(this.pauseMs(what, error));
  }

  /** Counts a failure, and returns how long to wait. */
  pauseMs(what: string, error: LograftError): number {
    // The first failure and every 30th are worth a warning.
    if (this.#failures++ % 30 === 0) this.warn(`${what} is retried: ${error.message}`);
    this.#hasWorked = false;
    return Math.min(1000, 25 * 2 ** this.#failures) * (0.5 + Math.random() / 2);
  }
}
