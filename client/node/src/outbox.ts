// Keeps each published record until it has an outcome. It has no clock and no socket.

import { LograftError, ofFailure, refusesProducer, refusesStream } from "./errors";
import type { PublishBatchResponse__Output as Response } from "./generated/lograft/v1/PublishBatchResponse";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import type { PublishResponse__Output as Result } from "./generated/lograft/v1/PublishResponse";
import type { TopicDescription__Output as Topic } from "./generated/lograft/v1/TopicDescription";
import { Partitioner } from "./partitioner";
import { BATCH_BYTES, BATCH_RECORDS, type Batch, isUnsettled, type Outcome, SendWindow } from "./send-window";

const ROOM_RECORDS = 10_000;
const ROOM_BYTES = 32 << 20;
// A topic in use is described again after this time. A description of twice the age is not used.
const REFRESH_MS = 10_000;
// Another process may be creating the topic.
const MISSING_TOPIC_MS = 2_000;
const LOOKUP_PAUSE_MS = 250;
// Sequences from here on tell brokers that the name ends with this process, so they may forget it after ten idle minutes.
const TEMPORARY_FROM = 0x3a5c_8000_0000;
const TEMPORARY_TIMEOUT_MS_MAX = 300_000;

/** A record as the application published it. */
export interface Queued {
  topic: string;
  record: PublishOneRequest;
  size: number;
  outcome: Outcome;
  at: number;
}

/** A record waits for its topic's description, then joins a batch of its partition, which goes through the window. */
export class Outbox {
  readonly window: SendWindow;
  count = 0;
  bytes = 0;
  #stalledCount = 0;
  #stalledBytes = 0;
  readonly #isTemporary: boolean;
  readonly #partitioners = new Map<string, Partitioner>();
  readonly #lookupsDue = new Map<string, number>();
  readonly #unplaced = new Map<string, Queued[]>();
  readonly #batches = new Set<Batch>();
  readonly #newest = new Map<string, Batch>();

  constructor(private readonly timeoutMs: number) {
    this.#isTemporary = timeoutMs <= TEMPORARY_TIMEOUT_MS_MAX;
    this.window = new SendWindow(this.#isTemporary ? TEMPORARY_FROM : 0);
  }

  /** False while the partitions that work have enough to do. */
  get hasRoom(): boolean {
    return this.count - this.#stalledCount < ROOM_RECORDS && this.bytes - this.#stalledBytes < ROOM_BYTES;
  }

  add(queued: Queued): void {
    const { topic, at, size } = queued;
    const partitioner = this.#partitioners.get(topic);
    const age = partitioner ? at - partitioner.describedAt : Infinity;
    if (partitioner && age < 2 * REFRESH_MS) this.#place(queued, partitioner);
    else if (this.#unplaced.has(topic)) this.#unplaced.get(topic)?.push(queued);
    else this.#unplaced.set(topic, [queued]);
    if (age >= REFRESH_MS && !this.#lookupsDue.has(topic)) this.#lookupsDue.set(topic, at);
    this.count++;
    this.bytes += size;
  }

  #place({ topic, record, size, outcome, at }: Queued, partitioner: Partitioner): void {
    record.partition ??= partitioner.choose(record.record?.key as Buffer | undefined, size);
    const partition = `${topic}-${record.partition}`;
    // The records of a batch share a deadline, so they must be of about one age.
    const oldest = at - Math.min(1000, this.timeoutMs / 10);
    let batch = this.#newest.get(partition);
    if (
      !batch ||
      batch.sequence ||
      batch.records.length === BATCH_RECORDS ||
      batch.size + size > BATCH_BYTES ||
      batch.openedAt < oldest
    ) {
      batch = { topic, partition, sequence: 0, openedAt: at, records: [], outcomes: [], size: 0, mayBeWritten: false };
      this.#newest.set(partition, batch);
      this.#batches.add(batch);
      this.window.add(batch);
    }
    batch.records.push(record);
    batch.outcomes.push(outcome);
    batch.size += size;
  }

  topicsToDescribe(now: number): string[] {
    return [...this.#lookupsDue].filter(([, due]) => due <= now).map(([topic]) => topic);
  }

  onDescribed({ name, failure, partitions }: Topic, now: number): void {
    this.#lookupsDue.delete(name);
    if (!failure) {
      const { stalled } = this.window;
      const hasLeader = partitions.map(({ leader }) => leader >= 0);
      const partitioner = new Partitioner(
        hasLeader,
        (index) => stalled.size > 0 && stalled.has(`${name}-${index}`),
        now,
      );
      this.#partitioners.set(name, partitioner);
      for (const queued of this.#unplaced.get(name) ?? []) this.#place(queued, partitioner);
      this.#unplaced.delete(name);
      return;
    }
    this.#partitioners.delete(name);
    const error = ofFailure(failure);
    const patience = error.code === "UNKNOWN_TOPIC" ? Math.min(MISSING_TOPIC_MS, this.timeoutMs / 2) : 0;
    if (!error.retriable) this.#failUnplaced(name, now - patience, error);
    if (this.#unplaced.has(name)) this.#lookupsDue.set(name, now + LOOKUP_PAUSE_MS);
  }

  /** Returns a failure after which records have to be resent on a new stream. */
  onResponse(response: Response): LograftError | undefined {
    let toRetry: LograftError | undefined;
    for (const [batch, results] of this.window.onResponse(response)) {
      if (isUnsettled(batch)) toRetry = this.#settleEach(batch, results) ?? toRetry;
      if (!isUnsettled(batch)) this.window.release(batch);
    }
    return toRetry;
  }

  /** Stops at the first retriable failure, and returns it. */
  #settleEach(batch: Batch, results: Result[]): LograftError | undefined {
    const { topic, outcomes } = batch;
    const takesRefusal = this.#isTemporary && !batch.mayBeWritten;
    for (const [index, { failure, partition, offset }] of results.entries()) {
      const error = failure && this.#judge(ofFailure(failure), batch);
      if (error?.retriable && !(takesRefusal && refusesProducer(error))) {
        batch.mayBeWritten = true;
        this.#remove(batch, index);
        return error;
      }
      if (error?.code === "UNKNOWN_TOPIC" || error?.code === "UNKNOWN_PARTITION") this.#partitioners.delete(topic);
      if (error) outcomes[index].reject(error);
      else outcomes[index].resolve({ topic, partition, offset: offset < 0 ? null : offset });
    }
    this.#remove(batch, results.length);
    return undefined;
  }

  /** A broker may describe an added partition before it can write to it. The next description tells if it is gone. */
  #judge(error: LograftError, { topic, records, openedAt }: Batch): LograftError {
    if (error.code !== "UNKNOWN_PARTITION" || !this.#partitioners.get(topic)?.has(records[0].partition as number))
      return error;
    this.#lookupsDue.set(topic, openedAt);
    return new LograftError("LEADER_NOT_AVAILABLE", error.message);
  }

  onStreamEnd({ wasRefused }: { wasRefused: boolean }): void {
    for (const batch of this.window.inFlight()) batch.mayBeWritten ||= !wasRefused;
    this.window.restart(this.#batches);
  }

  /** Fails the records whose time is over. The cause is why no stream works, if none does. */
  onTick(now: number, cause?: LograftError): void {
    this.giveUp(now - this.timeoutMs, `within ${this.timeoutMs} ms`, cause);
    const stalled = [...this.#batches].filter(({ partition }) => this.window.stalled.has(partition));
    this.#stalledCount = stalled.reduce((sum, { records }) => sum + records.length, 0);
    this.#stalledBytes = stalled.reduce((sum, { size }) => sum + size, 0);
    for (const [topic, { describedAt }] of this.#partitioners)
      if (now - describedAt > 2 * REFRESH_MS) this.#partitioners.delete(topic);
  }

  giveUp(queuedUntil: number, when: string, cause?: LograftError): void {
    const failure = (place: string, mayBeWritten: boolean) => {
      if (cause && (refusesStream(cause) ? !mayBeWritten : !cause.retriable)) return cause;
      const [code, fate] = mayBeWritten ? ["OUTCOME_UNKNOWN", "may be"] : ["REQUEST_TIMED_OUT", "is not"];
      return new LograftError(
        code,
        `a record for ${place} was not acknowledged ${when}, and ${fate} written${cause ? `: ${cause.message}` : ""}`,
      );
    };
    for (const topic of this.#unplaced.keys()) this.#failUnplaced(topic, queuedUntil, failure(topic, false));
    const late = [...this.#batches].filter(({ openedAt }) => openedAt <= queuedUntil);
    if (late.length === 0) return;
    const inFlight = this.window.inFlight();
    for (const batch of late) {
      const error = failure(batch.partition, batch.mayBeWritten || inFlight.has(batch));
      for (const outcome of batch.outcomes) outcome.reject(error);
      this.#remove(batch, batch.records.length);
    }
    this.window.dropSettled();
  }

  #failUnplaced(topic: string, queuedUntil: number, error: LograftError): void {
    const waiting = this.#unplaced.get(topic) ?? [];
    const firstKept = waiting.findIndex(({ at }) => at > queuedUntil);
    for (const { size, outcome } of waiting.splice(0, firstKept < 0 ? waiting.length : firstKept)) {
      this.count--;
      this.bytes -= size;
      outcome.reject(error);
    }
    if (waiting.length > 0) return;
    this.#unplaced.delete(topic);
    this.#lookupsDue.delete(topic);
  }

  /** Takes the first records out of a batch, which have their outcomes. */
  #remove(batch: Batch, count: number): void {
    batch.records.splice(0, count);
    batch.outcomes.splice(0, count);
    batch.sequence += count;
    this.count -= count;
    if (isUnsettled(batch)) return;
    this.bytes -= batch.size;
    this.#batches.delete(batch);
    if (this.#newest.get(batch.partition) === batch) this.#newest.delete(batch.partition);
  }
}
