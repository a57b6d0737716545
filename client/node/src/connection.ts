// Reaches one broker after another. It knows no particular call, so that each kind of stream can use it.

import type { EventEmitter } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type ClientDuplexStream, Metadata, type MethodDefinition } from "@grpc/grpc-js";
import { loadSync, type PackageDefinition } from "@grpc/proto-loader";
import { Channel, type SignIn } from "./channel";
import { LograftError, ofCall } from "./errors";
import type { LogServiceDefinition } from "./generated/lograft/v1/LogService";
import type { MetadataServiceDefinition } from "./generated/lograft/v1/MetadataService";
import { type Destination, RelayedCall } from "./relay";
import { Renewal, TICKET_HEADER } from "./renewal";
import { type FixedSecurity, identityOf, type SecuritySource } from "./security";
import { SecurityReader } from "./security-reader";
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

const CONNECT_TIMEOUT_MS = 20_000;
export const PROBE_TIMEOUT_MS = 10_000;

export type Method<Request, Response> = Pick<
  MethodDefinition<Request, Response>,
  "path" | "requestSerialize" | "responseDeserialize"
>;

/** A connection to one broker. Closing it cancels its calls. */
export class Link {
  readonly #channel: Channel;
  readonly #renewal: Renewal;
  readonly #headers = new Metadata();
  readonly #calls = new Set<{ cancel(): void }>();
  #isClosed = false;

  constructor(
    readonly address: string,
    private readonly security: SecurityReader,
    private readonly clientId: string,
    private readonly useProxy: boolean,
    /** The brokers of any other cluster refuse this link's calls. Empty allows all. */
    private readonly clusterId = "",
    private readonly sessionTimeoutMs = DEFAULT_TIMEOUTS.sessionTimeoutMs,
    private readonly warn: (message: string) => void = console.warn,
    /**
     * The owner sends heartbeats and watches for a lost broker, so the link sends no pings. The broker ends the streams
     * if the link is silent for the session timeout.
     */
    private readonly promisesHeartbeats = false,
  ) {
    this.#headers.set("lograft-client-id", clientId);
    if (clusterId) this.#headers.set("lograft-target-cluster", clusterId);
    this.#channel = new Channel(address, security, useProxy, !promisesHeartbeats);
    const identity = async () => identityOf(await this.#channel.current());
    const renew = (tickets: string[]) => this.call(logService.RenewCredentials, { tickets }, PROBE_TIMEOUT_MS);
    this.#renewal = new Renewal({ identity, renew }, warn);
  }

  /** True while the connection is open, as far as this process knows. */
  get isReady(): boolean {
    return this.#channel.isReady;
  }

  /** Opens an empty Publish stream, which checks TLS and credentials, and needs no ACL. */
  async probe(timeoutMs: number): Promise<void> {
    const stream = this.stream(logService.Publish, Math.min(timeoutMs, PROBE_TIMEOUT_MS));
    for (stream.finish(); !stream.hasEnded; stream.poll()) await stream.changed(PROBE_TIMEOUT_MS);
  }

  call<Request, Response>(method: Method<Request, Response>, request: Request, timeoutMs: number): Promise<Response> {
    const { path, requestSerialize, responseDeserialize } = method;
    return new Promise((resolve, reject) => {
      const signIn = this.#signIn(timeoutMs);
      const { client, metadata, options } = signIn;
      const call = client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        metadata,
        options,
        (error, response) => {
          this.#calls.delete(call);
          if (error) reject(signIn.failure ?? ofCall(error, this.address));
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
    // The thread reads a directory itself, so that it renews the stream even while the main thread is busy.
    const directory = typeof security.source === "string" ? security.source : undefined;
    const given =
      directory === undefined ? this.#channel.current() : Promise.resolve(security.lastUsable() as FixedSecurity);
    const destination = { address, directory, clientId, useProxy, clusterId, sessionTimeoutMs, path: method.path };
    const call = new RelayedCall(
      given.then((fixed) => ({ ...destination, security: fixed })),
      method,
    );
    call.on("warning", this.warn).on("ticket", (ticket: string, used: Destination["security"]) => {
      if (directory === undefined) this.#renewUntilEnd(call, ticket, identityOf(used));
    });
    this.#calls.add(call);
    return new QueuedStream(call, address);
  }

  duplex<Request, Response>(
    method: Method<Request, Response>,
    timeoutMs = Infinity,
  ): ClientDuplexStream<Request, Response> {
    const { path, requestSerialize, responseDeserialize } = method;
    const signIn = this.#signIn(timeoutMs);
    const { client, metadata, options } = signIn;
    if (this.promisesHeartbeats) metadata.set("lograft-heartbeats", String(this.sessionTimeoutMs));
    const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata, options);
    this.#calls.add(call);
    call.on("status", () => this.#calls.delete(call));
    call.on("metadata", (headers: Metadata) => {
      for (const ticket of headers.get(TICKET_HEADER)) this.#renewUntilEnd(call, String(ticket), signIn.identity);
    });
    // gRPC would wait for minutes at a machine that drops packets.
    client.waitForReady(Date.now() + CONNECT_TIMEOUT_MS, (late) => late && call.cancel());
    return call;
  }

  close(): void {
    this.#isClosed = true;
    this.#renewal.clear();
    for (const call of this.#calls) call.cancel();
    this.#channel.close();
  }

  #signIn(timeoutMs: number): SignIn {
    if (this.#isClosed) throw new LograftError("UNAVAILABLE", `the connection to ${this.address} is closed`);
    return this.#channel.signIn(this.#headers, timeoutMs);
  }

  #renewUntilEnd(call: EventEmitter, ticket: string, identity: string): void {
    if (this.#isClosed) return;
    this.#renewal.add(ticket, identity);
    for (const end of ["status", "error"]) call.on(end, () => this.#renewal.remove(ticket));
  }
}

/** The brokers of a cluster, and which of them to try next. */
export class Connection {
  isClosed = false;
  /** True until brokers are learned, and again once one has failed. */
  isOutdated = true;
  /** The cluster whose brokers were learned. */
  clusterId = "";
  readonly security: SecurityReader;
  /** The first is the one in use. */
  #addresses: readonly string[];

  constructor(
    readonly listed: readonly string[],
    security: SecuritySource,
    private readonly clientId: string,
    readonly warn: (message: string) => void,
    private readonly useProxy = false,
    readonly sessionTimeoutMs = DEFAULT_TIMEOUTS.sessionTimeoutMs,
    readonly tracing = true,
  ) {
    this.security = new SecurityReader(security);
    this.#addresses = listed;
  }

  get address(): string {
    return this.#addresses[0];
  }

  /** A new link. The caller closes it. */
  open(address = this.address): Link {
    // Another cluster may have taken an address since it was learned.
    const clusterId = this.listed.includes(address) ? "" : this.clusterId;
    return new Link(address, this.security, this.clientId, this.useProxy, clusterId, this.sessionTimeoutMs, this.warn);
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

/** The pauses between them add up to some seconds, in which the file of a changed password can be written. */
const SIGN_INS_MAX = 8;

/** Decides whether a call or a stream is repeated, and after which pause. */
export class Retries {
  #failures = 0;
  #signInsLeft = SIGN_INS_MAX;

  constructor(private readonly warn: (message: string) => void) {}

  succeeded(): void {
    this.#failures = 0;
    this.#signInsLeft = SIGN_INS_MAX;
  }

  allows(error: LograftError): boolean {
    // connect() has signed in, so the token has expired since or the password has changed. Each attempt rereads the files.
    return error.retriable || (error.code === "UNAUTHENTICATED" && this.#signInsLeft > 0);
  }

  async pause(what: string, error: LograftError): Promise<void> {
    await sleep(this.pauseMs(what, error));
  }

  /** Counts a failure, and returns how long to wait. */
  pauseMs(what: string, error: LograftError): number {
    // The first failure and every 30th are worth a warning.
    if (this.#failures++ % 30 === 0) this.warn(`${what} is retried: ${error.message}`);
    if (error.code === "UNAUTHENTICATED") this.#signInsLeft--;
    return Math.min(1000, 25 * 2 ** this.#failures) * (0.5 + Math.random() / 2);
  }
}
