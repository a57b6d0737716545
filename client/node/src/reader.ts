import { setImmediate as nextTurn } from "node:timers/promises";
import { Assignment, type Seek } from "./assignment";
import { CommitGate } from "./commit-gate";
import { type Connection, type Link, metadataService, PROBE_TIMEOUT_MS, Retries } from "./connection";
import { GrowingCredit } from "./credit";
import { known, LograftError, textOf } from "./errors";
import type { SubscribeResponse__Output as Response } from "./generated/lograft/v1/SubscribeResponse";
import type { TransactRequest } from "./generated/lograft/v1/TransactRequest";
import { Mark } from "./handler-scope";
import type { SendsEnded } from "./handler-sends";
import { after, FENCED, lastOfEach, MISSING, Reading } from "./reading";
import { type LogRecord, nameOf, type Position, type TopicPartition } from "./records";
import {
  POLL_INTERVAL_MS_MAX,
  pollIntervalMs,
  type RebalanceCallback,
  type SubscribeOptions,
  startOf,
} from "./subscribe-options";
import { SubscribeStream } from "./subscribe-stream";
import { TopicChanges } from "./topic-changes";
import { transact } from "./transactions";

const TURN_MS = 50;
const WAIT_MS = 200;
const PROGRESS_MS_MAX = 1_000;

/** Takes the records of a subscription from one stream after another, and runs the rebalance callbacks between them. */
export class Reader {
  assignment = new Assignment();
  isTransactional = false;
  isInCallback = false;
  isStopped = false;
  hasLeft = false;
  hasBeenAssigned = false;
  /** How long the application took for its last records if that was a single one, and otherwise 0. */
  singleRecordMs = 0;
  readonly #retries: Retries;
  readonly #changes = new TopicChanges();
  readonly #gate = new CommitGate({
    confirmed: (position) => this.#stream?.reading.confirm(position),
    failed: ({ error }) => {
      this.stop();
      this.connection.warn(
        `the subscription ends, and does not commit a record whose result has failed: ${textOf(error)}`,
      );
    },
  });
  readonly #progressMs: number;
  /** A callback that only passes on one of these has not failed itself. */
  readonly #commitFailures = new WeakSet<LograftError>();
  #hasCallbackFailed = false;
  #pollIntervalMs: number;
  #positions: readonly Position[];
  #stream?: SubscribeStream;
  /** The ends of the records that the application has taken, and not yet handled. */
  #current: Position[] = [];
  #progressDue = 0;
  #turnDue = 0;
  #hasMissedTopic = false;

  constructor(
    private readonly connection: Connection,
    private readonly topics: string[],
    private readonly options: SubscribeOptions,
  ) {
    this.#positions = options.positions ?? [];
    this.#retries = new Retries(connection.warn);
    this.#pollIntervalMs = pollIntervalMs(options);
    this.#progressMs = Math.min(PROGRESS_MS_MAX, this.#pollIntervalMs / 10);
  }

  get isAtEnd(): boolean {
    return this.#stream?.reading.isAtEnd ?? false;
  }

  get hasUnhandled(): boolean {
    return this.#current.length > 0;
  }

  /** True if the stream from which the current records came has failed. */
  get isBroken(): boolean {
    return !this.#stream || this.#stream.call.failure !== undefined;
  }

  /** The next records, or none after a short wait that ends at the deadline. */
  async take(count: number, now: number, deadline: number): Promise<LogRecord[]> {
    try {
      if (now >= this.#turnDue) {
        // A loop that never waits would keep commits, revocations and signals from being seen. Only the second turn is
        // sure to read what came meanwhile.
        await nextTurn();
        await nextTurn();
        this.#turnDue = performance.now() + TURN_MS;
      }
      const stream = this.#stream ?? (await this.#connect());
      // All responses are taken in first, so that a revocation does not wait behind buffered records.
      for (let response = stream.poll(); response; response = stream.poll()) {
        await this.#onResponse(stream.reading, response);
      }
      // A callback may have stopped the subscription.
      if (this.isStopped) return [];
      const records = this.#takeFrom(stream, count, now);
      if (records.length === 0 && !this.isAtEnd)
        await stream.call.changed(Math.max(0, Math.min(WAIT_MS, deadline - now)));
      return records;
    } catch (error) {
      if (this.#hasCallbackFailed) throw error;
      // A commit in a callback is fenced if the partitions were released too late.
      await this.#recover(known(error), FENCED);
      return [];
    }
  }

  /** The next records if nothing has to happen before them, and otherwise none. That saves a fast loop several promises. */
  takeBuffered(count: number, now: number): LogRecord[] {
    return now < this.#turnDue && this.#stream?.isQuiet ? this.#takeFrom(this.#stream, count, now) : [];
  }

  #takeFrom({ reading }: SubscribeStream, count: number, now: number): LogRecord[] {
    this.showProgress(now);
    const records = this.#gate.isFull ? [] : reading.take(count, now);
    this.#current = records.map(after);
    return records;
  }

  showProgress(now: number): void {
    if (now < this.#progressDue) return;
    this.#stream?.reading.showProgress();
    this.#progressDue = now + this.#progressMs;
  }

  /** The current records and all later ones are committed only after these sends. If one fails, reading ends. */
  holdFor(sends: SendsEnded | undefined): void {
    if (sends) this.#gate.add([], sends);
  }

  markHandled(): void {
    const handled = this.#current.length > 1 ? lastOfEach(this.#current) : this.#current;
    for (const position of handled) this.#stream?.reading.moveTo(position);
    this.#gate.add(handled);
    this.#current = [];
  }

  /** Waits for the sends so far, and throws a failure that the application has not looked at. */
  async awaitSends(): Promise<void> {
    await this.#gate.settled();
    this.#throwSendFailure();
  }

  #throwSendFailure(): void {
    const { failure } = this.#gate;
    if (failure && !failure.isReported) throw failure.error;
  }

  /** Commits the records that are handled and whose sends have succeeded, and waits for the broker. */
  async commit(): Promise<void> {
    try {
      await this.#stream?.commit();
    } catch (error) {
      this.#commitFailures.add(known(error));
      throw error;
    }
  }

  /** The current records of these partitions no longer count as handled, because the application may seek back to them. */
  seek(targets: Seek[]): void {
    this.assignment.require(targets);
    const names = new Set(targets.map(nameOf));
    this.#reading.seek(targets);
    this.#current = this.#current.filter((position) => !names.has(nameOf(position)));
  }

  pause(partitions: readonly TopicPartition[]): void {
    this.#reading.pause(this.assignment.require(partitions));
  }

  /** A partition that is no longer assigned needs no resuming, so that is no error. */
  resume(partitions: readonly TopicPartition[]): void {
    this.#reading.resume(partitions);
  }

  /** Ends the wait of {@link take}, which returns no more records. */
  stop(): void {
    this.isStopped = true;
    this.#stream?.call.wake();
  }

  /** Returns false if the transaction has failed. Reading then continues after the last one that was committed. */
  async transact(request: TransactRequest): Promise<boolean> {
    const stream = this.#stream as SubscribeStream;
    try {
      // The commit of a start position must not overtake the transaction.
      await stream.commit();
      if (stream.call.failure) throw stream.call.failure;
      await transact(stream.link, { ...request, membership: stream.reading.membership });
      this.#hasMissedTopic = false;
      return true;
    } catch (error) {
      const failure = known(error);
      // The next stream has no records of a deleted topic. So if a topic is missing again, it is one of the results.
      const retriedOnce: string[] = this.#hasMissedTopic ? [] : MISSING;
      this.#hasMissedTopic = MISSING.includes(failure.code);
      await this.#recover(failure, [...FENCED, "TRANSACTION_ABORTED", ...retriedOnce]);
      return false;
    }
  }

  /** Forgets the current records, so that no commit includes them. */
  dropCurrent(): void {
    this.#current = [];
  }

  /** Waits for the sends, commits what was handled, and leaves the group. */
  async leave(): Promise<void> {
    const { group, onRevoke, onLost } = this.options;
    this.dropCurrent();
    await this.#gate.settled();
    const stream = this.#stream;
    try {
      if (stream && group) await this.#notify(this.isBroken ? onLost : onRevoke, this.assignment.list());
    } finally {
      this.hasLeft = true;
      this.#stream = undefined;
      this.assignment = new Assignment();
      try {
        if (group) await stream?.leaveGroup();
      } catch (error) {
        this.connection.warn(`the last offsets may not be committed: ${known(error).message}`);
      } finally {
        stream?.close();
      }
    }
    this.#throwSendFailure();
  }

  async #connect(): Promise<SubscribeStream> {
    const { group, bufferBytes } = this.options;
    const { warn } = this.connection;
    const credit = bufferBytes === undefined ? new GrowingCredit() : undefined;
    const hasGroup = Boolean(group);
    const stream = new SubscribeStream(
      this.connection,
      { hasGroup },
      (send) => new Reading(send, hasGroup, warn, credit, this.assignment),
    );
    this.#stream = stream;
    stream.call.onFailure = ({ message }) => {
      if (this.hasUnhandled)
        warn(`the subscription's stream has ended while the application is handling records: ${message}`);
    };
    if (!group) await this.#updatePositions(stream.link);
    stream.start({
      ...startOf(this.options),
      maxPollIntervalMs: group ? this.#pollIntervalMs : 0,
      topics: this.topics,
      positions: [...this.#positions],
      topicIds: this.#changes.firstIds(),
      transactional: this.isTransactional,
    });
    return stream;
  }

  /** Begins added partitions at their start, as an unbroken stream would. */
  async #updatePositions(link: Link): Promise<void> {
    const names = [...new Set([...this.topics, ...this.#positions.map(({ topic }) => topic)])];
    const { topics } = await link.call(metadataService.DescribeTopics, { names }, PROBE_TIMEOUT_MS);
    const added = this.#changes.addedPartitions(topics).filter(({ topic }) => this.topics.includes(topic));
    this.#positions = lastOfEach([...added, ...this.#positions]);
  }

  async #onResponse(reading: Reading, response: Response): Promise<void> {
    const { assigned, revoked, lost } = response;
    const { start, onAssign, onRevoke, onLost } = this.options;
    // The first response comes before the broker has joined the group, so it does not show that reading works.
    if (!response.started) this.#retries.succeeded();
    const added = reading.onResponse(response);
    this.hasBeenAssigned ||= added.length > 0;
    if (start === "latest" && assigned.length > 0) {
      // Without a commit, the next stream would begin at a later end of the log.
      for (const position of assigned) if (position.offset >= 0) reading.advance(position);
      reading.commit();
    }
    await this.#notify(onAssign, added);
    if (revoked.length > 0) {
      await this.#gate.settled();
      try {
        await this.#notify(onRevoke, revoked);
      } finally {
        reading.release(revoked);
      }
    }
    if (lost.length > 0) {
      this.#gate.forget(lost);
      await this.#notify(onLost, reading.lose(lost));
    }
  }

  async #notify(callback: RebalanceCallback | undefined, partitions: TopicPartition[]): Promise<void> {
    if (!callback || partitions.length === 0) return;
    this.isInCallback = true;
    try {
      await new Mark("untracked").run(() => callback(partitions.map(({ topic, partition }) => ({ topic, partition }))));
    } catch (error) {
      this.#hasCallbackFailed = !this.#commitFailures.has(error as LograftError);
      throw error;
    } finally {
      this.isInCallback = false;
    }
  }

  /** Between two streams, requests are only noted in the assignment, from which the next stream takes them. */
  get #reading(): Reading {
    return this.#stream?.reading ?? new Reading(() => {}, false, this.connection.warn, undefined, this.assignment);
  }

  async #recover(error: LograftError, alsoRetried: string[]): Promise<void> {
    const stream = this.#stream;
    this.#stream = undefined;
    this.dropCurrent();
    this.#gate.forget();
    if (stream && error.retriable) this.connection.avoid(stream.link);
    stream?.close();
    if (this.options.group) {
      const lost = this.assignment.list();
      this.assignment = new Assignment();
      await this.#notify(this.options.onLost, lost);
    } else if (stream) {
      this.#positions = lastOfEach([...this.#positions, ...stream.reading.positions.values()]);
    }
    if (!this.#retries.allows(error) && !alsoRetried.includes(error.code)) throw error;
    this.#extendPollInterval();
    await this.#retries.pause("reading", error);
  }

  /** No smaller batch helps a single record that outlasts the interval, so it would be delivered again for ever. */
  #extendPollInterval(): void {
    const tookMs = Math.ceil(this.singleRecordMs);
    this.singleRecordMs = 0;
    if (this.options.maxPollIntervalMs !== undefined || tookMs <= this.#pollIntervalMs) return;
    this.#pollIntervalMs = Math.min(2 * tookMs, POLL_INTERVAL_MS_MAX);
    const cure = "set maxPollIntervalMs to choose it yourself";
    this.connection.warn(
      `one record took ${tookMs} ms, so the member joins again with a poll interval of ${this.#pollIntervalMs} ms; ${cure}`,
    );
  }
}
