import { setTimeout as sleep } from "node:timers/promises";
import { Connection, logService } from "./connection";
import { known, LograftError } from "./errors";
import { Publisher } from "./publisher";
import { type Message, type Published, toWire } from "./records";
import { readDirectory, type Security } from "./security";
import { type SubscribeOptions, Subscription } from "./subscription";
import { transact } from "./transactions";
import { Worker } from "./worker";

const ADDRESS = /^(\[[0-9a-fA-F:.]+\]|[\w.-]+):\d{1,5}$/;
const PROBE_TIMEOUT_MS = 10_000;

export interface ConnectOptions {
  /** gRPC addresses, as an array or with commas. Default: LOGRAFT_BOOTSTRAP, or else localhost:7400. */
  brokers?: string | readonly string[];
  /** A directory as for --security, or the credentials themselves. Default: LOGRAFT_SECURITY, or else no TLS. */
  security?: string | Security;
  /** The name under which operators see this client, in ASCII. Default: "node". */
  clientId?: string;
  /** For how long the brokers are tried again. Default: 10,000. */
  connectTimeoutMs?: number;
  /** For how long a record is retried. Default: 120,000. */
  publishTimeoutMs?: number;
  /** Is told of retries and of commits that failed. Default: console.warn. */
  onWarning?: (message: string) => void;
}

/** Connects and signs in. Fails with a LograftError if the credentials are wrong, or if no broker answers. */
export async function connect(options: ConnectOptions | string = {}): Promise<Cluster> {
  const {
    brokers = process.env.LOGRAFT_BOOTSTRAP || "localhost:7400",
    security = process.env.LOGRAFT_SECURITY || undefined,
    clientId = "node",
    connectTimeoutMs = 10_000,
    publishTimeoutMs = 120_000,
    onWarning = (message: string) => console.warn(`lograft: ${message}`),
  }: ConnectOptions = typeof options === "string" ? { brokers: options } : options;
  const addresses = (typeof brokers === "string" ? brokers.split(",") : brokers).map((each) => each.trim());
  if (addresses.length === 0 || !addresses.every((each) => ADDRESS.test(each))) {
    throw new LograftError("INVALID_CONFIG", `the brokers '${brokers}' are not HOST:PORT,…`);
  }
  if (!/^[ -~]*$/.test(clientId)) {
    throw new LograftError("INVALID_CONFIG", `the client id '${clientId}' is not printable ASCII`);
  }
  const currentSecurity = () => (typeof security === "string" ? readDirectory(security) : security);
  const connection = new Connection(addresses, currentSecurity, clientId, onWarning);
  await findBroker(connection, connectTimeoutMs);
  return new Cluster(connection, publishTimeoutMs);
}

/** Opens an empty Publish stream, which checks TLS and credentials, and needs no ACL. */
async function findBroker(connection: Connection, timeoutMs: number): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const failures: string[] = [];
    while (failures.length < connection.addresses.length) {
      const link = connection.open();
      try {
        const stream = link.stream(logService.Publish, PROBE_TIMEOUT_MS);
        for (stream.finish(); !stream.hasEnded; stream.poll()) await stream.changed(PROBE_TIMEOUT_MS);
        return;
      } catch (error) {
        if (!known(error).retriable) throw error;
        failures.push(known(error).message);
        connection.avoid(link);
      } finally {
        link.close();
      }
    }
    if (performance.now() >= deadline) {
      throw new LograftError("UNAVAILABLE", `no broker answers at its gRPC port: ${failures.join("; ")}`);
    }
    await sleep(500);
  }
}

/** A client of one cluster, made by {@link connect}. */
export class Cluster {
  readonly #connection: Connection;
  readonly #publisher: Publisher;
  readonly #subscriptions = new Set<Subscription>();
  readonly #workers = new Set<Worker>();

  /** @internal */
  constructor(connection: Connection, publishTimeoutMs: number) {
    this.#connection = connection;
    this.#publisher = new Publisher(connection, publishTimeoutMs);
  }

  /**
   * Writes a record. You need not wait for one before the next: records keep the order of the calls in each partition,
   * and retries write none twice.
   */
  async publish(message: Message): Promise<Published> {
    return this.#publisher.publish(message);
  }

  /**
   * Writes any number of records, and takes no more from the source while 10,000 records or 32 MiB are waiting. At the
   * first failure it stops taking records, waits for those that it has, and throws.
   */
  async publishAll(messages: Iterable<Message> | AsyncIterable<Message>): Promise<void> {
    const failures: unknown[] = [];
    try {
      for await (const message of messages) {
        this.#publisher.publish(message).catch((error) => failures.push(error));
        await this.#publisher.room();
        if (failures.length > 0) break;
      }
    } finally {
      await this.#publisher.flush();
    }
    if (failures.length > 0) throw failures[0];
  }

  /** Returns the records of topics, to iterate over. Reading begins with the loop. */
  subscribe(topics: string | readonly string[], options: SubscribeOptions = {}): Subscription {
    const subscription: Subscription = new Subscription(this.#connection, [topics].flat(), options, () =>
      this.#subscriptions.delete(subscription),
    );
    this.#subscriptions.add(subscription);
    return subscription;
  }

  /** Returns a worker of a queue. Without topics it reads those that the queue has. A missing queue is created. */
  queue(name: string, topics: string | readonly string[] = []): Worker {
    const worker: Worker = new Worker(this.#connection, name, [topics].flat(), () => this.#workers.delete(worker));
    this.#workers.add(worker);
    return worker;
  }

  /**
   * Writes all of the messages or none. Make one call at a time with each id.
   *
   * The call is not retried. After the error OUTCOME_UNKNOWN the messages may be written; after any other they are not.
   */
  async transact(transactionalId: string, messages: Iterable<Message>): Promise<Published[]> {
    const records = [...messages].map(toWire);
    await findBroker(this.#connection, 0);
    const link = this.#connection.open();
    try {
      return await transact(link, { transactionalId, records });
    } catch (error) {
      const { code, message } = known(error);
      throw ["UNAVAILABLE", "REQUEST_TIMED_OUT"].includes(code) ? new LograftError("OUTCOME_UNKNOWN", message) : error;
    } finally {
      link.close();
    }
  }

  /** Stops the subscriptions and workers, and waits for the queued records. Each loop then commits and ends by itself. */
  async close(): Promise<void> {
    for (const subscription of this.#subscriptions) subscription.stop();
    for (const worker of this.#workers) worker.stop();
    await this.#publisher.close();
  }
}
