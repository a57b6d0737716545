import { randomUUID } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Connection, Retries } from "./connection";
import { known, LograftError, ofFailure, refusesProducer, refusesStream } from "./errors";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import type { PublishResponse__Output } from "./generated/lograft/v1/PublishResponse";
import { inBatches, oneByOne, type PublishStream } from "./publish-streams";
import { type Message, type Published, sizeOf, toWire } from "./records";

const BATCH_RECORDS = 1000;
const BATCH_BYTES = 512 << 10;
// The records of a batch share a deadline, so they must be of about one age.
const BATCH_MS = 1000;
// No timer delays a record. Batches grow while this many wait for their response.
const IN_FLIGHT_MAX = 5;
// A full batch gains nothing by waiting, and a long link needs many.
const FULL_IN_FLIGHT_MAX = 16;
const ROOM_RECORDS = 10_000;
const ROOM_BYTES = 32 << 20;
// About what the objects of a queued record take.
const RECORD_OVERHEAD_BYTES = 500;
// A larger request would end the whole stream.
const RECORD_BYTES_MAX = (16 << 20) - 1024;
// An open stream keeps the process alive, so an idle one is closed.
const IDLE_MS = 5_000;
// Sequences from here on tell brokers that the name ends with this process, so they may forget it after ten idle minutes.
const TEMPORARY_FROM = 0x3a5c_8000_0000;
const TEMPORARY_TIMEOUT_MS_MAX = 300_000;

/** Is told the outcome of a record, once. */
export interface Outcome {
  resolve(published: Published): void;
  reject(error: unknown): void;
}

interface Batch {
  firstSequence: number;
  openedAt: number;
  records: PublishOneRequest[];
  outcomes: Outcome[];
  size: number;
  /** How many records, from the first on, have their outcome. */
  settled: number;
  mayBeWritten?: boolean;
}

/**
 * Writes records in batches, in order and once each, through the failures of brokers. It is a named producer with a
 * random name. Each record has a sequence, so brokers drop what is sent again.
 */
export class Publisher {
  readonly #name = `node-${randomUUID()}`;
  /** Those with records that have no outcome, oldest first. */
  readonly #batches: Batch[] = [];
  /** How many of the batches were sent on the current stream. */
  #inFlight = 0;
  /** The last batch, if it has never been sent. */
  #filling?: Batch;
  #sequence = 0;
  #settled = 0;
  #bytes = 0;
  #waiters: Array<() => void> = [];
  #stream?: PublishStream;
  #takesBatches = true;
  #running?: Promise<void>;
  #isClosed = false;

  constructor(
    private readonly connection: Connection,
    private readonly timeoutMs: number,
    private readonly bufferBytes: number,
  ) {
    if (timeoutMs <= TEMPORARY_TIMEOUT_MS_MAX) this.#sequence = this.#settled = TEMPORARY_FROM;
  }

  publish(message: Message): Promise<Published> {
    return new Promise((resolve, reject) => this.add(message, { resolve, reject }));
  }

  /** Throws at once for a record that cannot be queued. */
  add(message: Message, outcome: Outcome): void {
    if (this.#isClosed) throw new Error("the cluster is closed");
    const record = toWire(message);
    const size = sizeOf(record);
    if (size > RECORD_BYTES_MAX) {
      throw new LograftError("RECORD_TOO_LARGE", `the record has ${size} bytes; the limit is ${RECORD_BYTES_MAX}`);
    }
    if (this.#heldBytes >= this.bufferBytes) {
      const cure = "await earlier records, use publishAll, or raise publishBufferBytes";
      throw new LograftError("BUSY", `the ${this.#sequence - this.#settled} queued records fill the buffer of ${this.bufferBytes} bytes; ${cure}`);
    }
    this.#sequence++;
    this.#bytes += size;
    const now = performance.now();
    let batch = this.#filling;
    if (!batch || batch.records.length === BATCH_RECORDS || batch.size + size > BATCH_BYTES || now - batch.openedAt > BATCH_MS) {
      batch = this.#filling = { firstSequence: this.#sequence, openedAt: now, records: [], outcomes: [], size: 0, settled: 0 };
      this.#batches.push(batch);
      this.#stream?.wake();
    }
    batch.records.push(record);
    batch.outcomes.push(outcome);
    batch.size += size;
    this.#running ??= this.#run();
  }

  /** False while a source that can wait should add no more. */
  get hasRoom(): boolean {
    return this.#sequence - this.#settled < ROOM_RECORDS && this.#bytes < ROOM_BYTES && this.#heldBytes < this.bufferBytes;
  }

  get #heldBytes(): number {
    return this.#bytes + (this.#sequence - this.#settled) * RECORD_OVERHEAD_BYTES;
  }

  async flush(): Promise<void> {
    for (const last = this.#sequence; this.#settled < last; ) await this.progress();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stream?.wake();
    await this.#running;
  }

  /** Waits until more records have their outcome. */
  progress(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  async #run(): Promise<void> {
    const retries = new Retries(this.connection.warn);
    await nextTurn();
    while (this.#batches.length > 0) {
      try {
        await this.#serve(retries);
      } catch (error) {
        if (error instanceof LograftError && error.code === "UNSUPPORTED_VERSION" && this.#takesBatches) {
          this.#takesBatches = false;
        } else if (error instanceof LograftError && retries.allows(error)) {
          this.#takesBatches = true; // The next broker may be newer.
          const reason = `no acknowledgement within ${this.timeoutMs} ms, so it may be written: ${error.message}`;
          const inDoubt = new LograftError("OUTCOME_UNKNOWN", reason);
          this.#giveUp(performance.now(), inDoubt, refusesStream(error) ? error : inDoubt);
          await retries.pause("publishing", error);
        } else {
          this.#giveUp(Infinity, error);
        }
      }
    }
    this.#running = undefined;
  }

  /** How many of the batches may be in flight. Only the last one can still grow. */
  #sendable(): number {
    const count = this.#batches.length;
    return count <= IN_FLIGHT_MAX ? count : Math.min(FULL_IN_FLIGHT_MAX, count - 1);
  }

  /** Sends all queued records on a new stream, until it is idle or fails. */
  async #serve(retries: Retries): Promise<void> {
    const link = this.connection.open();
    const stream = (this.#takesBatches ? inBatches : oneByOne)(link);
    this.#stream = stream;
    let producerName = this.#name;
    let isAnswered = false;
    // After a failure the stream may refuse that partition for good, so further records take a new one.
    let isSpent = false;
    try {
      while (this.#inFlight > 0 || (!isSpent && this.#batches.length > 0)) {
        for (; !isSpent && this.#inFlight < this.#sendable(); producerName = "") {
          const batch = this.#batches[this.#inFlight++];
          if (batch === this.#filling) this.#filling = undefined;
          stream.send(producerName, batch.firstSequence + batch.settled, batch.records.slice(batch.settled));
        }
        await stream.changed(IDLE_MS);
        for (let results = stream.poll(); results; results = stream.poll()) {
          isAnswered = true;
          for (const result of results) isSpent = !this.#onResult(result) || isSpent;
          retries.succeeded();
        }
        if (stream.hasEnded()) throw new LograftError("UNAVAILABLE", `${link.address} ended the stream`);
        if (this.#batches.length === 0 && !this.#isClosed) await stream.changed(IDLE_MS);
        // What the application publishes in this turn of the event loop goes into one batch.
        await nextTurn();
      }
    } catch (error) {
      if (isAnswered || !refusesStream(error)) {
        for (const batch of this.#batches.slice(0, this.#inFlight)) batch.mayBeWritten = true;
      }
      if (known(error).retriable) this.connection.avoid(link);
      throw error;
    } finally {
      this.#stream = undefined;
      this.#inFlight = 0;
      link.close();
    }
  }

  /** True if the record was written. Throws a retriable failure, from which on all records are resent. */
  #onResult({ failure, partition, offset }: PublishResponse__Output): boolean {
    const error = failure && ofFailure(failure);
    const { records, settled, mayBeWritten } = this.#batches[0];
    const takesRefusal = this.timeoutMs <= TEMPORARY_TIMEOUT_MS_MAX && !mayBeWritten;
    if (error?.retriable && !(takesRefusal && refusesProducer(error))) throw error;
    const outcome = this.#settleOldest();
    if (error) outcome.reject(error);
    else outcome.resolve({ topic: records[settled].topic ?? "", partition, offset: offset < 0 ? null : offset });
    return !error;
  }

  /** Fails the records whose deadline is before `due`. */
  #giveUp(due: number, error: unknown, ifNotWritten = error): void {
    while (this.#batches.length > 0 && this.#batches[0].openedAt + this.timeoutMs <= due) {
      const { mayBeWritten } = this.#batches[0];
      this.#settleOldest().reject(mayBeWritten ? error : ifNotWritten);
    }
  }

  #settleOldest(): Outcome {
    const batch = this.#batches[0];
    const outcome = batch.outcomes[batch.settled++];
    this.#settled++;
    if (batch.settled === batch.records.length) {
      this.#batches.shift();
      this.#inFlight = Math.max(0, this.#inFlight - 1);
      this.#bytes -= batch.size;
      if (batch === this.#filling) this.#filling = undefined;
      for (const wake of this.#waiters.splice(0)) wake();
    }
    return outcome;
  }
}
