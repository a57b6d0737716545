import { Admin } from "./admin";
import { Connection } from "./connection";
import { findBroker, followBrokers } from "./discovery";
import { LograftError } from "./errors";
import { Publisher } from "./publisher";
import type { Message, Published } from "./records";
import { readDirectory, type Security } from "./security";
import { type SubscribeOptions, Subscription } from "./subscription";
import { Transactions } from "./transactions";
import { Worker } from "./worker";

const ADDRESS = /^(\[[0-9a-fA-F:.]+\]|[\w.-]+):\d{1,5}$/;

export interface ConnectOptions {
  /** gRPC addresses, as an array or with commas. Default: LOGRAFT_BOOTSTRAP, or else localhost:7400. */
  brokers?: string | readonly string[];
  /** A directory as for --security, or the credentials themselves. Default: LOGRAFT_SECURITY, or else no TLS. */
  security?: string | Security;
  /** The name under which operators see this client, in ASCII. Default: "node". */
  clientId?: string;
  /** For how long the brokers are tried again. Default: 10,000. */
  connectTimeoutMs?: number;
  /** After how long a record or a transaction fails. Default: 120,000. */
  publishTimeoutMs?: number;
  /** How much memory the queued records may take before `publish` fails with BUSY. Default: 512 MiB. */
  publishBufferBytes?: number;
  /** If false, only the given brokers are used, in their order. Default: true. */
  discover?: boolean;
  /** Connects through the web proxy that grpc_proxy, https_proxy or http_proxy names. Default: false. */
  useProxy?: boolean;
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
    publishBufferBytes = 512 << 20,
    discover = true,
    useProxy = false,
    onWarning = (message: string) => console.warn(`lograft: ${message}`),
  }: ConnectOptions = typeof options === "string" ? { brokers: options } : options;
  const addresses = (typeof brokers === "string" ? brokers.split(",") : brokers).map((each) => each.trim());
  if (addresses.length === 0 || !addresses.every((each) => ADDRESS.test(each))) {
    throw new LograftError("INVALID_CONFIG", `the brokers '${brokers}' are not HOST:PORT,…`);
  }
  if (!/^[ -~]*$/.test(clientId)) {
    throw new LograftError("INVALID_CONFIG", `the client id '${clientId}' is not printable ASCII`);
  }
  if (!(publishBufferBytes > 0)) throw new LograftError("INVALID_CONFIG", `publishBufferBytes ${publishBufferBytes} is not above 0`);
  const currentSecurity = () => (typeof security === "string" ? readDirectory(security) : security);
  const connection = new Connection(addresses, currentSecurity, clientId, onWarning, useProxy);
  await findBroker(connection, connectTimeoutMs);
  if (discover) await followBrokers(connection);
  return new Cluster(connection, publishTimeoutMs, publishBufferBytes);
}

/** A client of one cluster, made by {@link connect}. */
export class Cluster {
  /** Creates and describes topics, groups and queues. */
  readonly admin: Admin;
  readonly #connection: Connection;
  readonly #publisher: Publisher;
  readonly #transactions: Transactions;
  readonly #subscriptions = new Set<Subscription>();
  readonly #workers = new Set<Worker>();

  /** @internal */
  constructor(connection: Connection, publishTimeoutMs: number, publishBufferBytes: number) {
    this.#connection = connection;
    this.#publisher = new Publisher(connection, publishTimeoutMs, publishBufferBytes);
    this.#transactions = new Transactions(connection, publishTimeoutMs);
    this.admin = new Admin(connection);
  }

  /**
   * Writes a record. You need not wait for one before the next: records keep the order of the calls in each partition,
   * and retries write none twice. Fails with BUSY while the queued records take `publishBufferBytes`.
   */
  publish(message: Message): Promise<Published> {
    return this.#publisher.publish(message);
  }

  /**
   * Writes any number of records, and takes no more from the source while 10,000 records or 32 MiB are waiting. At the
   * first failure it stops taking records, waits for those that it has, and throws.
   */
  async publishAll(messages: Iterable<Message> | AsyncIterable<Message>): Promise<void> {
    const failures: unknown[] = [];
    let [added, written] = [0, 0];
    const outcome = { resolve: () => written++, reject: (error: unknown) => failures.push(error) };
    try {
      for await (const message of messages) {
        while (!this.#publisher.hasRoom) await this.#publisher.progress();
        this.#publisher.add(message, outcome);
        added++;
        if (failures.length > 0) break;
      }
    } finally {
      while (written + failures.length < added) await this.#publisher.progress();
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
   * Passing failures are retried. After the error OUTCOME_UNKNOWN the messages may be written; after any other they are not.
   *
   * @param options.group a group that only this id uses, in which its transactions are counted. The call is then also
   *   retried if its outcome is unknown, as when the broker dies, and is still written once.
   */
  transact(transactionalId: string, messages: Iterable<Message>, options: { group?: string } = {}): Promise<Published[]> {
    return this.#transactions.write(transactionalId, messages, options.group);
  }

  /**
   * Stops the subscriptions and workers, and waits for the queued records. Each loop then commits and ends by itself.
   *
   * @param options.timeoutMs the records that are not acknowledged after this time fail.
   */
  async close(options: { timeoutMs?: number } = {}): Promise<void> {
    this.#connection.isClosed = true;
    for (const subscription of this.#subscriptions) subscription.stop();
    for (const worker of this.#workers) worker.stop();
    await this.#publisher.close(options.timeoutMs);
  }
}
