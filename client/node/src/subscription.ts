import { setImmediate as nextTurn } from "node:timers/promises";
import { type Connection, type Link, logService, metadataService, PROBE_TIMEOUT_MS, Retries } from "./connection";
import { GrowingCredit, INITIAL_BYTES } from "./credit";
import { known, LograftError } from "./errors";
import type { SubscribeRequest } from "./generated/lograft/v1/SubscribeRequest";
import type { SubscribeResponse__Output as Response } from "./generated/lograft/v1/SubscribeResponse";
import type { TransactRequest } from "./generated/lograft/v1/TransactRequest";
import { after, FENCED, lastOfEach, MISSING, Reading } from "./reading";
import { type LogRecord, type Message, type Position, toWire } from "./records";
import type { QueuedStream } from "./stream";
import { TopicChanges } from "./topic-changes";
import { transact } from "./transactions";

const TURN_MS = 50;
const COMMIT_INTERVAL_MS = 1_000;
const COMMIT_TIMEOUT_MS = 30_000;
const CLOSE_TIMEOUT_MS = 10_000;
const TRANSFORM_MS = 1_000;
const RESETS = { earliest: "OFFSET_RESET_EARLIEST", latest: "OFFSET_RESET_LATEST", error: "OFFSET_RESET_ERROR" } as const;

export interface SubscribeOptions {
  /** Shares the partitions with the group's other members, and commits offsets. */
  group?: string;
  /** With a group, also reads the topics whose whole name matches (RE2 syntax). */
  pattern?: string;
  /** Where to begin in a partition without a committed offset or a position. Default: "earliest". */
  start?: "earliest" | "latest" | "error";
  /** Without a group, the first offsets. */
  positions?: readonly Position[];
  /** Also reads the records of open and aborted transactions. */
  uncommitted?: boolean;
  /** How much the broker may send ahead. By default that grows with the link, from 1 MiB to 16 MiB. */
  bufferBytes?: number;
  /** How long a rebalance waits for the record that you are handling. Default: 30,000. At most 60,000. */
  releaseTimeoutMs?: number;
  /** Stops the subscription, as {@link Subscription.stop} does. */
  signal?: AbortSignal;
}

interface Session {
  link: Link;
  stream: QueuedStream<SubscribeRequest, Response>;
  reading: Reading;
  /** Responses that came while a commit was awaited. */
  deferred: Response[];
}

/**
 * Records to iterate over, once, through the failures of brokers.
 *
 * A record counts as handled when you ask for the next one, and only handled records are committed. So the record at
 * which you leave the loop, by `break` or an error, is delivered again.
 */
export class Subscription implements AsyncIterable<LogRecord> {
  readonly #connection: Connection;
  readonly #topics: string[];
  readonly #options: SubscribeOptions;
  readonly #retries: Retries;
  readonly #onEnd: () => void;
  readonly #changes = new TopicChanges();
  #positions: readonly Position[];
  #session?: Session;
  #current: Position[] = [];
  #commitDue = 0;
  #turnDue = 0;
  #isTransactional = false;
  #hasMissedTopic = false;
  #hasBegun = false;
  #isStopped = false;

  /** @internal */
  constructor(connection: Connection, topics: string[], options: SubscribeOptions, onEnd: () => void) {
    if (!((options.start ?? "earliest") in RESETS)) throw new TypeError("start is earliest, latest or error");
    this.#connection = connection;
    this.#topics = topics;
    this.#options = options;
    this.#positions = options.positions ?? [];
    this.#retries = new Retries(connection.warn);
    this.#onEnd = onEnd;
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<LogRecord, void> {
    for await (const [record] of this.batches(1)) yield record;
  }

  /** Iterates over arrays of records. An array counts as handled when you ask for the next one. */
  async *batches(maxRecords = 500): AsyncGenerator<LogRecord[], void> {
    for await (const records of this.#read(maxRecords)) {
      this.#current = records.map(after);
      yield records;
      this.#markHandled();
    }
  }

  /**
   * Writes the function's messages for each record exactly once, until {@link stop} is called.
   *
   * The results of up to `maxRecords` records and their offsets are one transaction. A slow function gets only as many
   * as it handles in about a second. After a failure the function is called again for these records. Each running
   * process needs its own `transactionalId`.
   */
  async transform(
    transactionalId: string,
    results: (record: LogRecord) => Iterable<Message> | Promise<Iterable<Message>>,
    maxRecords = 500,
  ): Promise<void> {
    const { group } = this.#options;
    if (!group) throw new TypeError("transform needs a group");
    this.#isTransactional = true;
    let count = 1;
    for await (const batch of this.#read(maxRecords, () => count)) {
      const commits = lastOfEach(batch.map(after));
      const records = [];
      const began = performance.now();
      for (const record of batch) records.push(...[...(await results(record))].map(toWire));
      count = recordsPerTransaction(count, batch.length, performance.now() - began);
      await this.#transact({ transactionalId, group, commits, records });
    }
  }

  /** Commits now, including the current record, and waits for the broker. */
  async commit(): Promise<void> {
    if (!this.#options.group || !this.#session) throw new Error("commit needs a group, and is called inside the loop");
    this.#markHandled();
    await this.#awaitCommits(this.#session);
  }

  /** Ends the loop after the current record, which is committed. */
  stop(): void {
    this.#isStopped = true;
    this.#session?.stream.wake();
  }

  async *#read(count: number, limit = () => count): AsyncGenerator<LogRecord[], void> {
    if (!(count >= 1)) throw new RangeError(`maxRecords ${count} is below 1`);
    if (this.#hasBegun) throw new Error("a subscription is read only once; subscribe again");
    this.#hasBegun = true;
    try {
      while (!this.#isStopped && !this.#options.signal?.aborted) {
        const records = await this.#poll(Math.min(count, limit()));
        if (records.length > 0) yield records;
      }
    } finally {
      await this.#leave();
      this.#onEnd();
    }
  }

  /** The next records, or none after a short wait. */
  async #poll(count: number): Promise<LogRecord[]> {
    try {
      if (performance.now() >= this.#turnDue) {
        // A loop that never waits would keep commits, revocations and signals from being seen.
        await nextTurn();
        this.#turnDue = performance.now() + TURN_MS;
      }
      const session = this.#session ?? (await this.#connect());
      this.#receive(session);
      if (performance.now() >= this.#commitDue) {
        session.reading.commit();
        this.#commitDue = performance.now() + COMMIT_INTERVAL_MS;
      }
      const records = session.reading.take(count, performance.now());
      if (records.length === 0) await session.stream.changed(4 * TURN_MS);
      return records;
    } catch (error) {
      await this.#recover(known(error), []);
      return [];
    }
  }

  async #connect(): Promise<Session> {
    const { group, pattern, start = "earliest", uncommitted, bufferBytes, releaseTimeoutMs } = this.#options;
    const link = this.#connection.open();
    const stream = link.stream(logService.Subscribe);
    const credit = bufferBytes === undefined ? new GrowingCredit() : undefined;
    const reading = new Reading((request) => stream.send(request), Boolean(group), this.#connection.warn, credit);
    this.#session = { link, stream, reading, deferred: [] };
    if (!group) await this.#updatePositions(link);
    stream.send({
      start: {
        topics: this.#topics,
        group,
        topicPattern: pattern,
        offsetReset: RESETS[start],
        warnings: true,
        resolvePositions: start === "latest",
        positions: [...this.#positions],
        topicIds: this.#changes.firstIds(),
        isolation: uncommitted ? "ISOLATION_LEVEL_UNCOMMITTED" : "ISOLATION_LEVEL_COMMITTED",
        creditBytes: bufferBytes ?? INITIAL_BYTES,
        releaseTimeoutMs: group ? (releaseTimeoutMs ?? 30_000) : 0,
        transactional: this.#isTransactional,
      },
    });
    return this.#session;
  }

  /** Begins added partitions at their start, as an unbroken stream would. */
  async #updatePositions(link: Link): Promise<void> {
    const names = [...new Set([...this.#topics, ...this.#positions.map(({ topic }) => topic)])];
    const { topics } = await link.call(metadataService.DescribeTopics, { names }, PROBE_TIMEOUT_MS);
    const added = this.#changes.addedPartitions(topics).filter(({ topic }) => this.#topics.includes(topic));
    this.#positions = lastOfEach([...added, ...this.#positions]);
  }

  /** Takes in all responses that are there, so that a revocation does not wait behind buffered records. */
  #receive({ link, stream, reading, deferred }: Session): void {
    const next = () => deferred.shift() ?? stream.poll();
    for (let response = next(); response; response = next()) {
      this.#retries.succeeded();
      reading.onResponse(response);
      if (this.#options.start === "latest" && response.assigned.length > 0) {
        // Without a commit, the next stream would begin at a later end of the log.
        for (const position of response.assigned) if (position.offset >= 0) reading.advance(position);
        reading.commit();
      }
    }
    if (stream.hasEnded) throw new LograftError("UNAVAILABLE", `${link.address} ended the stream`);
  }

  #markHandled(): void {
    for (const position of this.#current.splice(0)) this.#session?.reading.advance(position);
  }

  async #awaitCommits({ stream, reading, deferred }: Session): Promise<void> {
    reading.commitFailure = undefined;
    reading.commit();
    const deadline = performance.now() + COMMIT_TIMEOUT_MS;
    while (reading.unansweredCommits > 0) {
      if (performance.now() > deadline || stream.hasEnded) {
        throw new LograftError("REQUEST_TIMED_OUT", "the commit was not answered");
      }
      await stream.changed(COMMIT_INTERVAL_MS);
      const response = stream.poll();
      if (response) {
        // The application still works on a record, so no partition may be released yet.
        deferred.push({ ...response, committed: [] });
        reading.onCommitted(response.committed);
      }
    }
    if (reading.commitFailure) throw reading.commitFailure;
  }

  async #transact(request: TransactRequest): Promise<void> {
    const session = this.#session as Session;
    try {
      // The commit of a start position must not overtake the transaction.
      await this.#awaitCommits(session);
      await transact(session.link, { ...request, membership: session.reading.membership });
      this.#hasMissedTopic = false;
    } catch (error) {
      const failure = known(error);
      // The next stream has no records of a deleted topic. So if a topic is missing again, it is one of the results.
      const retriedOnce: string[] = this.#hasMissedTopic ? [] : MISSING;
      this.#hasMissedTopic = MISSING.includes(failure.code);
      // The next stream begins after the last transaction that was committed.
      await this.#recover(failure, [...FENCED, "TRANSACTION_ABORTED", ...retriedOnce]);
    }
  }

  async #recover(error: LograftError, alsoRetried: string[]): Promise<void> {
    const session = this.#session;
    this.#session = undefined;
    if (session) {
      if (error.retriable) this.#connection.avoid(session.link);
      if (!this.#options.group) this.#positions = lastOfEach([...this.#positions, ...session.reading.positions.values()]);
      session.link.close();
    }
    if (!this.#retries.allows(error) && !alsoRetried.includes(error.code)) throw error;
    await this.#retries.pause("reading", error);
  }

  /** Commits what was handled, and leaves the group. */
  async #leave(): Promise<void> {
    if (!this.#session) return;
    const { link, stream, reading } = this.#session;
    this.#session = undefined;
    try {
      reading.commit();
      stream.finish();
      const deadline = performance.now() + CLOSE_TIMEOUT_MS;
      while (this.#options.group && !stream.hasEnded) {
        if (performance.now() > deadline) throw new LograftError("REQUEST_TIMED_OUT", "the broker did not answer");
        await stream.changed(COMMIT_INTERVAL_MS);
        reading.onCommitted(stream.poll()?.committed ?? []);
      }
    } catch (error) {
      this.#connection.warn(`the last offsets may not be committed: ${known(error).message}`);
    } finally {
      link.close();
    }
  }
}

/**
 * Keeps transactions short, because partitions are released only between them. A member that releases too late is fenced
 * and joins again, which would make the next member release too late. The count grows only step by step, because a few
 * fast records say little about the next ones.
 */
export function recordsPerTransaction(before: number, handled: number, elapsedMs: number): number {
  return Math.max(1, Math.min(Math.max(before, 2 * handled), Math.floor((handled * TRANSFORM_MS) / elapsedMs)));
}
