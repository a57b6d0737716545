import { Admin, retried } from "./admin";
import { Connection, logService, PROBE_TIMEOUT_MS } from "./connection";
import { findBroker, followBrokers } from "./discovery";
import { LograftError, textOf } from "./errors";
import { isInHandler, tracked } from "./handler-scope";
import { NamedProducer } from "./named-producer";
import { publishAll } from "./publish-all";
import { Publisher } from "./publisher";
import type { Message, Published } from "./records";
import type { Security } from "./security";
import type { SubscribeOptions } from "./subscribe-options";
import { Subscription } from "./subscription";
import { checkedMs, DEFAULT_TIMEOUTS, within } from "./timeouts";
import { Transactions } from "./transactions";
import { Worker } from "./worker";

const ADDRESS = /^(\[[0-9a-fA-F:.]+\]|[\w.-]+):\d{1,5}$/;
// close() is not recognised after a poll, or in a loop that gets its records through other code. So that wait has a limit.
const LOOP_WAIT_MS = 10_000;
const DIRECTORY_READ_MS = 1_000;

export interface ConnectOptions {
  /** gRPC addresses, as an array or with commas. Default: LOGRAFT_BOOTSTRAP, or else localhost:7400. */
  brokers?: string | readonly string[];
  /** A directory as for --security, or the credentials themselves. Default: LOGRAFT_SECURITY, or else no TLS. */
  security?: string | Security;
  /** The name under which operators see this client, in ASCII. Default: "node". */
  clientId?: string;
  /** For how long the brokers are tried again. Default: 10,000. */
  connectTimeoutMs?: number;
  /** After how long a frozen process loses its partitions and its records of queues. Default: 30,000. At least 1,000. */
  sessionTimeoutMs?: number;
  /** After how long a record or a transaction fails. Default: 120,000. */
  publishTimeoutMs?: number;
  /** How much memory the queued records may take before `publish` fails with BUSY. Default: 512 MiB. */
  publishBufferBytes?: number;
  /** If false, only the given brokers are used, in their order. Default: true. */
  discover?: boolean;
  /** Connects through the web proxy that grpc_proxy, https_proxy or http_proxy names. Default: false. */
  useProxy?: boolean;
  /** If false, this client makes no spans and adds no headers, even if the application uses OpenTelemetry. Default: true. */
  tracing?: boolean;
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
    sessionTimeoutMs = DEFAULT_TIMEOUTS.sessionTimeoutMs,
    publishTimeoutMs = 120_000,
    publishBufferBytes = 512 << 20,
    discover = true,
    useProxy = false,
    tracing = true,
    onWarning = (message: string) => console.warn(`lograft: ${message}`),
  }: ConnectOptions = typeof options === "string" ? { brokers: options } : options;
  const addresses = (typeof brokers === "string" ? brokers.split(",") : brokers).map((each) => each.trim());
  if (addresses.length === 0 || !addresses.every((each) => ADDRESS.test(each))) {
    throw new LograftError("INVALID_CONFIG", `the brokers '${String(brokers)}' are not HOST:PORT,…`);
  }
  if (!/^[ -~]*$/.test(clientId)) {
    throw new LograftError("INVALID_CONFIG", `the client id '${clientId}' is not printable ASCII`);
  }
  if (!(publishBufferBytes > 0))
    throw new LograftError("INVALID_CONFIG", `publishBufferBytes ${publishBufferBytes} is not above 0`);
  const sessionMs = checkedMs("sessionTimeoutMs", sessionTimeoutMs, 1_000, 3_600_000);
  const connection = new Connection(addresses, security, clientId, guarded(onWarning), useProxy, sessionMs, tracing);
  await findBroker(connection, connectTimeoutMs);
  if (discover) await followBrokers(connection);
  if (typeof security === "string") followDirectory(connection);
  return new Cluster(connection, publishTimeoutMs, publishBufferBytes);
}

/** Keeps the last usable credentials up to date while the client is idle, so that they have not expired when it needs them. */
function followDirectory(connection: Connection): void {
  const reads = setInterval(
    () => (connection.isClosed ? clearInterval(reads) : connection.security.lastUsable()),
    DIRECTORY_READ_MS,
  ).unref();
}

/** The package warns in the middle of its work, which an error of the application's function must not break off. */
function guarded(onWarning: (message: string) => void): (message: string) => void {
  return (message) => {
    const report = (error: unknown) =>
      console.warn(`lograft: ${message}\nlograft: onWarning has failed: ${textOf(error)}`);
    new Promise((resolve) => resolve(onWarning(message))).catch(report);
  };
}

/** A client of one cluster, made by {@link connect}. */
export class Cluster {
  /** Manages topics, groups and queues. */
  readonly admin: Admin;
  readonly #connection: Connection;
  readonly #publisher: Publisher;
  readonly #transactions: Transactions;
  readonly #subscriptions = new Set<Subscription>();
  readonly #workers = new Set<Worker>();
  readonly #producers = new Set<NamedProducer>();
  readonly #limits: { timeoutMs: number; bufferBytes: number };
  #isPublishingClosed = false;

  /** @internal */
  constructor(connection: Connection, publishTimeoutMs: number, publishBufferBytes: number) {
    this.#connection = connection;
    this.#publisher = new Publisher(connection, publishTimeoutMs, publishBufferBytes);
    this.#transactions = new Transactions(connection, publishTimeoutMs);
    this.#limits = { timeoutMs: publishTimeoutMs, bufferBytes: publishBufferBytes };
    this.admin = new Admin(connection);
  }

  /**
   * Writes a record. You need not wait for one before the next: records keep the order of the calls in each partition,
   * and retries write none twice. Fails with BUSY while the queued records take `publishBufferBytes`.
   */
  publish(message: Message): Promise<Published> {
    return tracked(this.#publisher.publish(message));
  }

  /**
   * Writes any number of records, and takes no more from the source while 10,000 records or 32 MiB are waiting. At the
   * first failure it stops taking records, waits for those that it has, and throws.
   */
  publishAll(messages: Iterable<Message> | AsyncIterable<Message>): Promise<void> {
    return publishAll(this.#publisher, messages);
  }

  /** Returns a producer whose records are written once for each sequence, even across processes. Use a name in one process at a time. */
  namedProducer(name: string): NamedProducer {
    if (this.#isPublishingClosed) throw new Error("the cluster is closed");
    const producer: NamedProducer = new NamedProducer(this.#connection, name, this.#limits, () =>
      this.#producers.delete(producer),
    );
    this.#producers.add(producer);
    return producer;
  }

  /** The last sequence of a named producer in each partition of a topic, or 0 where none is remembered. */
  async lastSequences(name: string, topic: string): Promise<number[]> {
    const request = { producerName: name, topic };
    return (await retried(this.#connection, (link) => link.call(logService.LastSequences, request, PROBE_TIMEOUT_MS)))
      .sequences;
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
   * Passing failures are retried. After the error OUTCOME_UNKNOWN the messages may be written; after any other they are not.
   *
   * @param options.group a group that only this id uses, in which its transactions are counted. The call is then also
   *   retried if its outcome is unknown, as when the broker dies, and is still written once.
   */
  transact(
    transactionalId: string,
    messages: Iterable<Message>,
    options: { group?: string } = {},
  ): Promise<Published[]> {
    return tracked(this.#transactions.write(transactionalId, messages, options.group));
  }

  /**
   * Stops the subscriptions and workers, lets their running handlers finish, and then waits for the queued records.
   *
   * Those handlers can publish until they end. Called from a handler, from transform or from the body of a
   * loop, it waits only for the queued records. Without a timeout, it waits for the current record of a loop for at most 10 seconds.
   *
   * @param options.timeoutMs after this time it waits for no handler, and the records that are not acknowledged fail.
   */
  async close({ timeoutMs }: { timeoutMs?: number } = {}): Promise<void> {
    const deadline = performance.now() + (timeoutMs ?? Infinity);
    this.#connection.isClosed = true;
    const handlers = [...this.#workers].flatMap((worker) => worker.drain());
    const loops: Array<Promise<void>> = [];
    for (const subscription of this.#subscriptions) {
      if (subscription.use)
        (["transform", "process"].includes(subscription.use) ? handlers : loops).push(subscription.drain());
      else subscription.stop();
    }
    const closed = this.#closeAfter([...handlers, ...loops], deadline);
    if (isInHandler()) return this.#flush();
    if (timeoutMs !== undefined) return closed;
    const [haveLoopsEnded] = await Promise.all([
      within(LOOP_WAIT_MS, Promise.allSettled(loops)),
      Promise.allSettled(handlers),
    ]);
    if (haveLoopsEnded) return closed;
    this.#connection.warn(
      `close() has waited ${LOOP_WAIT_MS} ms for a subscription's current record; inside its loop, call stop() instead`,
    );
    await Promise.all([this.#closeSubscriptions(), this.#flush()]);
  }

  async #closeAfter(handlers: Array<Promise<void>>, deadline: number): Promise<void> {
    if (handlers.length > 0 && !(await within(deadline - performance.now(), Promise.allSettled(handlers)))) {
      this.#connection.warn("handlers are still running at the timeout of close(), and can no longer publish");
      void this.#closeSubscriptions();
    }
    this.#isPublishingClosed = true;
    this.#transactions.close();
    const timeoutMs = deadline - performance.now();
    // Each record reports its own failure.
    await Promise.allSettled([
      this.#publisher.close(timeoutMs),
      ...[...this.#producers].map((producer) => producer.end(timeoutMs)),
    ]);
  }

  /** A subscription that is read by poll has no loop whose end would close it. */
  async #closeSubscriptions(): Promise<void> {
    await Promise.allSettled([...this.#subscriptions].map((subscription) => subscription.close()));
  }

  async #flush(): Promise<void> {
    await Promise.allSettled([this.#publisher.flush(), ...[...this.#producers].map((producer) => producer.settled())]);
  }
}
