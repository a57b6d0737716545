import { randomUUID } from "node:crypto";
import { types } from "node:util";
import type { Seek } from "./assignment";
import { nextBatchSize, TransactionBuilder } from "./batch-sizes";
import type { Connection } from "./connection";
import { LograftError, textOf } from "./errors";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import { CallerScope, checkHandler, type Kind, Mark, NO_GENERATOR, sourceWrites, withScope } from "./handler-scope";
import { watched } from "./loop-iterator";
import { Reader } from "./reader";
import { type LogRecord, type Message, type TopicPartition, toWire } from "./records";
import { checkOptions, pollIntervalMs, type SubscribeOptions } from "./subscribe-options";
import { checkedMs } from "./timeouts";
import { type Send, tracerOf } from "./tracing";

// Transactions are short, because partitions are released only between them.
const TRANSFORM_MS = 1_000;

type Results = (record: LogRecord) => Iterable<Message> | Promise<Iterable<Message>>;
type Use = "loop" | "poll" | "process" | "transform";

/**
 * Records to iterate over, once, through the failures of brokers.
 *
 * A record counts as handled when you ask for the next one, and only handled records are committed. So the record at
 * which you leave the loop, by `break` or an error, is delivered again. A stream asks earlier, so a group refuses it.
 *
 * A commit also waits for the sends that you have begun for its records. If one fails and you have not looked at its
 * outcome, reading ends with that error, and neither its record nor a later one is committed.
 */
export class Subscription implements AsyncIterable<LogRecord> {
  /**
   * How the records are read. Undefined until reading begins.
   * @internal
   */
  use?: Use;
  readonly #connection: Connection;
  readonly #reader: Reader;
  readonly #options: SubscribeOptions;
  readonly #scope = new CallerScope();
  /** Collects the sends for the current records. */
  #mark?: Mark;
  readonly #ended: Promise<void>;
  #onEnd = () => {};
  #leaving?: Promise<void>;
  #polling?: Promise<LogRecord[]>;
  #isEndPolled = false;
  /** Limits batches to what the application handles within `#batchMs`. */
  #batchSize = Infinity;
  /** Half the poll interval, so that a batch that is slower than the one before still ends in time. */
  #batchMs: number;
  #taken = { count: 0, at: 0 };
  #idleSince?: number;
  #isDraining = false;

  /** @internal */
  constructor(connection: Connection, topics: string[], options: SubscribeOptions, onEnd: () => void) {
    checkOptions(options);
    this.#connection = connection;
    this.#reader = new Reader(connection, topics, options);
    this.#options = options;
    this.#batchMs = pollIntervalMs(options) / 2;
    this.#ended = new Promise<void>((resolve) => (this.#onEnd = resolve)).then(onEnd);
  }

  [Symbol.asyncIterator](): AsyncGenerator<LogRecord, void> {
    return this.#watch(this.#loop(1, (records) => records[0]));
  }

  /** Iterates over arrays of records. An array counts as handled when you ask for the next one. */
  batches(maxRecords = 500): AsyncGenerator<LogRecord[], void> {
    return this.#watch(this.#loop(maxRecords, (records) => records));
  }

  /**
   * Runs the handler for one record after another, until {@link stop} is called. Only the handler's return confirms its
   * record. An error ends the call and the subscription, and commits only the earlier records.
   */
  async process(handler: (record: LogRecord) => unknown): Promise<void> {
    checkHandler(handler);
    await this.#process(1, ([record]) => {
      const tracer = tracerOf(this.#connection);
      return tracer ? tracer.process(record, { group: this.#options.group }, () => handler(record)) : handler(record);
    });
  }

  /**
   * Runs the handler for arrays of records, until {@link stop} is called. Only the handler's return confirms its array. An
   * error ends the call and the subscription, and commits only the earlier arrays.
   */
  async processBatches(
    handler: (records: LogRecord[]) => unknown,
    { maxRecords = 500 }: { maxRecords?: number } = {},
  ): Promise<void> {
    checkHandler(handler);
    await this.#process(maxRecords, handler);
  }

  /**
   * Returns the next records, or none after the timeout. They count as handled at the next poll or commit. Call
   * {@link close} when you are done, unless {@link hasEnded} is true. Once a poll has returned empty because of the end,
   * the next one throws.
   */
  async poll(timeoutMs: number, maxRecords = 500): Promise<LogRecord[]> {
    const deadline = performance.now() + checkedMs("timeoutMs", timeoutMs, 0, Infinity);
    if (this.#polling) throw new Error("another poll of this subscription is still running");
    if (this.#isEndPolled) throw new Error("the subscription has ended; check hasEnded before you poll");
    this.#begin("poll", maxRecords);
    this.#endMark();
    this.#confirmCurrent();
    if (this.#options.group && !this.hasEnded) this.#enter("poll");
    try {
      const records = await (this.#polling = this.#next(maxRecords, deadline));
      if (records.length === 0) this.#endMark();
      this.#isEndPolled = records.length === 0 && this.#isOver;
      if (this.#isEndPolled) await this.#leave();
      return records;
    } catch (error) {
      return await this.#leaveAfter(error);
    } finally {
      this.#polling = undefined;
    }
  }

  /** True once no more records will come, for example after `stop()` or with `untilEnd`. */
  get hasEnded(): boolean {
    return this.#leaving !== undefined;
  }

  /**
   * Writes the function's messages for each record exactly once, until {@link stop} is called.
   *
   * The results of up to `maxRecords` records and their offsets are one transaction. A transaction ends earlier at the
   * broker's limits, and a slow function gets only as many records as it handles in about a second. After a failure the
   * function is called again for these records. The transactional id is the group's name, a dash and a random UUID.
   */
  transform(results: Results, maxRecords?: number): Promise<void>;
  /** Works like `transform(results)`, with an id of your choice. Each running process needs its own. */
  transform(transactionalId: string, results: Results, maxRecords?: number): Promise<void>;
  transform(first: string | Results, second?: Results | number, third?: number): Promise<void> {
    if (typeof first !== "function") return this.#transform(first, second as Results, third);
    return this.#transform(`${this.#options.group}-${randomUUID()}`, first, second as number | undefined);
  }

  async #transform(transactionalId: string, results: Results, maxRecords = 500): Promise<void> {
    if (!this.#options.group) throw new TypeError("transform needs a group");
    if (typeof results !== "function") throw new TypeError("transform needs a function");
    this.#begin("transform", maxRecords);
    this.#reader.isTransactional = true;
    this.#batchSize = 1;
    this.#batchMs = Math.min(this.#batchMs, TRANSFORM_MS);
    const unconfirmed: Send[] = [];
    this.#mark = new Mark();
    await this.#mark.run(async () => {
      try {
        for (let batch = await this.#next(maxRecords); batch.length > 0; batch = await this.#next(maxRecords)) {
          await this.#transformBatch(transactionalId, results, batch, unconfirmed);
          for (const send of unconfirmed.splice(0))
            send.failed(new LograftError("TRANSACTION_ABORTED", "the transaction was not confirmed"));
        }
      } catch (error) {
        for (const send of unconfirmed) send.failed(error);
        return this.#leaveAfter(error);
      }
      await this.#leave();
    });
  }

  /** Runs your work on a record in a span that continues its trace, and returns the result. Without OpenTelemetry it only runs it. */
  async trace<Result>(record: LogRecord, work: () => Result): Promise<Awaited<Result>> {
    const tracer = tracerOf(this.#connection);
    return await (tracer ? tracer.process(record, { group: this.#options.group }, work) : work());
  }

  /**
   * Commits now, after the sends so far, and waits for the broker. In a loop and after a poll, that includes the current
   * records. In {@link process} and {@link processBatches} it includes only those whose handling has ended.
   */
  async commit(): Promise<void> {
    // A loop of polls may commit after its last poll, which has returned nothing.
    if (this.use === "poll" && this.#reader.hasLeft && this.#taken.count === 0) return;
    if (!this.#options.group || !this.use || this.#reader.hasLeft)
      throw new Error("commit needs a group, and is called inside the loop");
    // Only transactions commit the records of transform.
    if (this.use === "transform") return;
    if (this.use !== "process") this.#confirmCurrent();
    await this.#reader.awaitSends();
    await this.#reader.commit();
    if (this.#isDraining && this.use === "poll" && !this.#polling && !this.hasEnded) await this.#leave();
  }

  /** The partitions that this subscription reads now. */
  assignment(): TopicPartition[] {
    return this.#reader.assignment.list();
  }

  /** Continues at this offset in an assigned partition. A seek commits nothing, not even the partition's current record. */
  seek(topic: string, partition: number, offset: number): void {
    if (!Number.isSafeInteger(offset) || offset < 0) throw new RangeError(`offset ${offset} is no whole number from 0`);
    this.#seek([{ topic, partition }], { offset });
  }

  /** Continues at the oldest record, by default in all assigned partitions. */
  seekToBeginning(partitions: readonly TopicPartition[] = this.#allPartitions()): void {
    this.#seek(partitions, { end: "OFFSET_RESET_EARLIEST" });
  }

  /** Continues after the newest record, by default in all assigned partitions. */
  seekToEnd(partitions: readonly TopicPartition[] = this.#allPartitions()): void {
    this.#seek(partitions, { end: "OFFSET_RESET_LATEST" });
  }

  /** Continues at the first record at or after a time, or at the end if there is none. A number is milliseconds since 1970. */
  seekToTime(time: Date | number, partitions: readonly TopicPartition[] = this.#allPartitions()): void {
    const timestampMs = Math.floor(Number(time));
    if (!Number.isSafeInteger(timestampMs) || timestampMs < 0)
      throw new RangeError(`${String(time)} is no time since 1970`);
    if (!(time instanceof Date) && ((timestampMs >= 1e9 && timestampMs < 1e10) || timestampMs >= 1e13)) {
      throw new RangeError(
        `${time} looks like seconds, a finer unit or a date; give milliseconds since 1970, or a Date`,
      );
    }
    this.#seek(partitions, { timestampMs });
  }

  /** Delivers no records of these partitions, by default of all, until they are resumed or the group assigns them again. */
  pause(partitions: readonly TopicPartition[] = this.#allPartitions()): void {
    this.#reader.pause(partitions);
  }

  /** Ends the pause of these partitions, by default of all. */
  resume(partitions: readonly TopicPartition[] = this.assignment()): void {
    this.#reader.resume(partitions);
  }

  /** Ends the loop after the current record, which is committed. */
  stop(): void {
    this.#reader.stop();
  }

  /**
   * Ends reading by {@link poll}: commits what was handled, and leaves the group. The records of the last poll are not
   * committed, unless you call {@link commit} first. A loop is only stopped, and then ends by itself.
   */
  async close(): Promise<void> {
    this.stop();
    // After a callback, the poll that runs it leaves the group.
    if (this.use !== "poll" || this.#reader.isInCallback) return;
    // The caller of poll gets its failure.
    await this.#polling?.catch(() => {});
    await this.#leave();
  }

  /**
   * Stops, and waits until the application has handled the current records and the group is left.
   * @internal
   */
  drain(): Promise<void> {
    this.#isDraining = true;
    this.stop();
    if (this.use === "poll" && !this.#polling && !this.#reader.hasUnhandled) return this.#leave();
    return this.#ended;
  }

  async *#loop<Item>(maxRecords: number, itemOf: (records: LogRecord[]) => Item): AsyncGenerator<Item, void> {
    this.#begin("loop", maxRecords);
    try {
      for (;;) {
        const records = this.#nextBuffered(maxRecords) ?? (await this.#next(maxRecords));
        if (records.length === 0) return;
        yield itemOf(records);
        this.#endMark();
        this.#confirmCurrent();
      }
    } finally {
      await this.#leave();
    }
  }

  #watch<Item>(items: AsyncGenerator<Item, void>): AsyncGenerator<Item, void> {
    return watched(items, {
      confirms: Boolean(this.#options.group),
      enterBody: () => this.hasEnded || this.#enter(this.#handlerKind),
      stop: () => this.stop(),
    });
  }

  async #process(maxRecords: number, handler: (records: LogRecord[]) => unknown): Promise<void> {
    this.#begin("process", maxRecords);
    await withScope(async () => {
      try {
        for (;;) {
          const records = this.#nextBuffered(maxRecords) ?? (await this.#next(maxRecords));
          if (records.length === 0) break;
          this.#mark = new Mark(this.#handlerKind);
          if (types.isGeneratorObject(await this.#mark.run(() => handler(records)))) throw new TypeError(NO_GENERATOR);
          this.#confirmCurrent();
        }
      } catch (error) {
        return this.#leaveAfter(error);
      }
      await this.#leave();
    });
  }

  get #handlerKind(): Kind {
    return this.#options.group ? "handler" : "untracked";
  }

  #enter(kind: Kind): void {
    this.#mark ??= new Mark(kind);
    this.#scope.enter(this.#mark);
  }

  /** Later sends no longer belong to the current records. */
  #endMark(): void {
    this.#reader.holdFor(this.#mark?.takeSends());
    this.#mark?.end();
    this.#mark = undefined;
  }

  #confirmCurrent(): void {
    this.#reader.holdFor(this.#mark?.takeSends());
    if (this.#options.group && this.#reader.hasUnhandled) this.#reader.holdFor(sourceWrites());
    this.#reader.markHandled();
  }

  #begin(use: Use, maxRecords: number): void {
    if (!(maxRecords >= 1)) throw new RangeError(`maxRecords ${maxRecords} is below 1`);
    if (this.use && !(use === "poll" && this.use === "poll"))
      throw new Error("a subscription is read only once; subscribe again");
    this.use = use;
  }

  get #isOver(): boolean {
    return this.#reader.isStopped || this.#options.signal?.aborted === true;
  }

  #nextBuffered(maxRecords: number): LogRecord[] | undefined {
    if (this.#isOver) return undefined;
    const now = performance.now();
    this.#adjustBatchSize(now);
    const records = this.#reader.takeBuffered(Math.min(maxRecords, this.#batchSize), now);
    this.#taken = { count: records.length, at: now };
    return records.length > 0 ? records : undefined;
  }

  /** Returns no records at the deadline, or if the subscription is over. */
  async #next(maxRecords: number, deadline = Infinity): Promise<LogRecord[]> {
    let now = performance.now();
    this.#adjustBatchSize(now);
    const idleAt = (this.#idleSince ??= now) + (this.#options.idleTimeoutMs ?? Infinity);
    while (!this.#isOver) {
      const records = await this.#reader.take(Math.min(maxRecords, this.#batchSize), now, Math.min(deadline, idleAt));
      now = performance.now();
      if (records.length > 0) {
        this.#taken = { count: records.length, at: now };
        this.#idleSince = undefined;
        return records;
      }
      if (this.#reader.isAtEnd || now >= idleAt) this.stop();
      if (now >= deadline) break;
    }
    return [];
  }

  /** A batch that outlasts the poll interval is delivered again, and at the same size it would never be committed. */
  #adjustBatchSize(now: number): void {
    const { count, at } = this.#taken;
    if (count === 0) return;
    this.#batchSize = nextBatchSize(this.#batchSize, count, now - at, this.#batchMs);
    this.#reader.singleRecordMs = count === 1 ? now - at : 0;
    this.#taken.count = 0;
  }

  /** Leaves the spans of the results that are not committed in `unconfirmed`. */
  async #transformBatch(
    transactionalId: string,
    results: Results,
    batch: LogRecord[],
    unconfirmed: Send[],
  ): Promise<void> {
    const reader = this.#reader;
    const request = { transactionalId, group: this.#options.group };
    const builder = new TransactionBuilder();
    const tracer = tracerOf(this.#connection);
    const tracedResults = async (record: LogRecord) => {
      const outputs = [...(await results(record))].map(toWire);
      if (tracer) for (const output of outputs) unconfirmed.push(tracer.startSend(output));
      return outputs;
    };
    const commit = async (part?: { records: PublishOneRequest[] }) => {
      reader.holdFor(this.#mark?.takeSends());
      await reader.awaitSends();
      const isWritten = await reader.transact({ ...request, ...part });
      if (isWritten) for (const send of unconfirmed.splice(0, part?.records.length ?? 0)) send.written();
      return isWritten;
    };
    for (const record of batch) {
      // The function may change the record, for example to return it with another topic.
      const input = { topic: record.topic, partition: record.partition, offset: record.offset };
      const outputs = tracer
        ? await tracer.process(record, request, () => tracedResults(record))
        : [...(await results(record))].map(toWire);
      const full = builder.add(input, outputs);
      if (full && !(await commit(full))) return;
      if (this.#isOver || reader.isBroken) break;
      reader.showProgress(performance.now());
    }
    // The time of the last transaction does not count, or a long link would shrink the batches to one record.
    this.#adjustBatchSize(performance.now());
    await commit(builder.finish());
    reader.dropCurrent();
  }

  /** A member whose partitions were taken away has none to seek or pause, which is no error. */
  #allPartitions(): TopicPartition[] {
    if (!this.#reader.hasBeenAssigned)
      throw new Error("the subscription has no partitions yet; seek or pause in the option onAssign");
    return this.assignment();
  }

  #seek(partitions: readonly TopicPartition[], target: Omit<Seek, keyof TopicPartition>): void {
    if (this.use === "transform")
      throw new Error("transform cannot seek, because it would write results twice or skip records");
    this.#reader.seek(partitions.map(({ topic, partition }) => ({ topic, partition, ...target })));
  }

  /** Throws the error that has ended reading, rather than a failure that follows from it. */
  async #leaveAfter(error: unknown): Promise<never> {
    await this.#leave().catch((later: unknown) => {
      if (later !== error) this.#connection.warn(`the subscription has also failed while it ended: ${textOf(later)}`);
    });
    throw error;
  }

  #leave(): Promise<void> {
    this.stop();
    this.#endMark();
    this.#scope.end();
    // The callback onRevoke runs only after the promise is stored, because it may call back into the subscription.
    this.#leaving ??= Promise.resolve()
      .then(() => this.#reader.leave())
      .finally(this.#onEnd);
    return this.#leaving;
  }
}
