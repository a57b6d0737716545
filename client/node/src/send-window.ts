// Decides which batches go out next, and matches responses to them. It has no clock and no socket.

import type { PublishBatchResponse__Output as Response } from "./generated/lograft/v1/PublishBatchResponse";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import type { PublishResponse__Output as Result } from "./generated/lograft/v1/PublishResponse";
import type { Published } from "./records";

export const BATCH_RECORDS = 1000;
export const BATCH_BYTES = 512 << 10;
// No timer delays a record. Batches grow while this many requests wait for their response.
const IN_FLIGHT_MAX = 5;
// A full request gains nothing by waiting, and a long link needs many.
const FULL_IN_FLIGHT_MAX = 16;

/** Is told the outcome of a record, once. */
export interface Outcome {
  resolve(published: Published): void;
  reject(error: unknown): void;
}

/** Records of one partition that go out together. A record leaves its batch when it has an outcome. */
export interface Batch {
  topic: string;
  /** Such as "orders-0". */
  partition: string;
  /** That of the first record, or 0 before the batch is sent. The others follow without a gap. */
  sequence: number;
  openedAt: number;
  records: PublishOneRequest[];
  outcomes: Outcome[];
  size: number;
  mayBeWritten: boolean;
}

export interface Request {
  correlationId: number;
  firstSequence: number;
  records: PublishOneRequest[];
}

interface Sent {
  /** Where the records of each unanswered batch are in the request. */
  indexes: Map<Batch, [start: number, end: number]>;
  results: Array<Result | undefined>;
}

export const isUnsettled = (batch: Batch) => batch.records.length > 0;
const follows = (batch: Batch, other: Batch) =>
  batch.sequence === (other.sequence && other.sequence + other.records.length);

/**
 * A request carries batches of several partitions. A batch gets its sequences when it is first sent.
 *
 * A partition is stalled while the broker is late with one of its batches. Its further batches then wait here, and the
 * late request leaves the window, so that other partitions go on.
 */
export class SendWindow {
  readonly stalled = new Map<string, Set<Batch>>();
  #lastId = 0;
  #ready: Batch[] = [];
  readonly #held = new Map<string, Batch[]>();
  readonly #requests = new Map<number, Sent>();
  readonly #timely = new Set<number>();

  constructor(private lastSequence: number) {}

  /** True if only late requests are in flight. */
  get isDrained(): boolean {
    return this.#timely.size === 0;
  }

  inFlight(): Set<Batch> {
    return new Set([...this.#requests.values()].flatMap(({ indexes }) => [...indexes.keys()]));
  }

  add(batch: Batch): void {
    this.#ready.push(batch);
  }

  nextRequest(): Request | undefined {
    const batches = this.#timely.size < FULL_IN_FLIGHT_MAX ? this.#take() : [];
    if (batches.length === 0) return undefined;
    const records: PublishOneRequest[] = [];
    const indexes: Sent["indexes"] = new Map();
    for (const batch of batches) {
      if (!batch.sequence) {
        batch.sequence = this.lastSequence + 1;
        this.lastSequence += batch.records.length;
      }
      indexes.set(batch, [records.length, records.length + batch.records.length]);
      records.push(...batch.records);
    }
    const correlationId = ++this.#lastId;
    this.#requests.set(correlationId, { indexes, results: records.map(() => undefined) });
    this.#timely.add(correlationId);
    return { correlationId, firstSequence: batches[0].sequence, records };
  }

  #take(): Batch[] {
    const taken: Batch[] = [];
    let [count, size] = [0, 0];
    for (const [index, batch] of this.#ready.entries()) {
      if (!batch.sequence && this.stalled.has(batch.partition)) {
        if (!this.#held.has(batch.partition)) this.#held.set(batch.partition, []);
        this.#held.get(batch.partition)?.push(batch);
        continue;
      }
      count += batch.records.length;
      size += batch.size;
      const last = taken.at(-1);
      if (last && (count > BATCH_RECORDS || size > BATCH_BYTES || !follows(batch, last))) {
        this.#ready.splice(0, index);
        return taken;
      }
      taken.push(batch);
    }
    const isOpen = this.#timely.size < IN_FLIGHT_MAX;
    this.#ready = isOpen ? [] : taken;
    return isOpen ? taken : [];
  }

  /** Returns the batches that now have all their results. */
  onResponse({ correlationId, results, pendingCount }: Response): Array<[Batch, Result[]]> {
    const request = this.#requests.get(correlationId) as Sent;
    for (const result of results) request.results[result.correlationId] = result;
    const answered: Array<[Batch, Result[]]> = [];
    for (const [batch, [start, end]] of request.indexes) {
      const own = request.results.slice(start, end);
      if (own.every((result) => result !== undefined)) {
        answered.push([batch, own]);
        request.indexes.delete(batch);
      } else if (pendingCount > 0) {
        this.stalled.set(batch.partition, (this.stalled.get(batch.partition) ?? new Set<Batch>()).add(batch));
      }
    }
    if (request.indexes.size === 0) this.#requests.delete(correlationId);
    if (request.indexes.size === 0 || pendingCount > 0) this.#timely.delete(correlationId);
    return answered;
  }

  /** Notes that the batch is neither at a broker nor to be sent again. */
  release(batch: Batch): void {
    const late = this.stalled.get(batch.partition);
    if (!late?.delete(batch) || late.size > 0) return;
    this.stalled.delete(batch.partition);
    this.#setReady([...(this.#held.get(batch.partition) ?? []), ...this.#ready]);
    this.#held.delete(batch.partition);
  }

  /** Forgets the batches that were given up. One that is still at the broker keeps its partition stalled. */
  dropSettled(): void {
    const inFlight = this.inFlight();
    for (const batch of [...this.stalled.values()].flatMap((late) => [...late])) {
      if (!isUnsettled(batch) && !inFlight.has(batch)) this.release(batch);
    }
    this.#ready = this.#ready.filter(isUnsettled);
    for (const [partition, held] of this.#held) this.#held.set(partition, held.filter(isUnsettled));
  }

  /** Begins a new stream, with all batches in the order in which they were added. */
  restart(unsettled: Iterable<Batch>): void {
    this.#requests.clear();
    this.#timely.clear();
    this.#held.clear();
    this.#setReady([...unsettled]);
    this.dropSettled();
  }

  /** Sequences must rise on a stream, so the batches that have some go first. */
  #setReady(batches: Batch[]): void {
    const next = this.lastSequence + 1;
    this.#ready = batches.sort((a, b) => (a.sequence || next) - (b.sequence || next));
  }
}
