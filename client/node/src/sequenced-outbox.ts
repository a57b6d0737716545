// Keeps the records of a named producer until each has an outcome. It has no clock and no socket.

import { LograftError, ofFailure } from "./errors";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import type { PublishResponse__Output as Result } from "./generated/lograft/v1/PublishResponse";
import { type Published, RECORD_OVERHEAD_BYTES } from "./records";

const SEQUENCE_MAX = 2 ** 46 - 1;
// A broker reads no further anyway.
const IN_FLIGHT_MAX = 1_000;
// After these failures the broker still writes the later records of the partition.
const OWN_FAULTS = ["RECORD_TOO_LARGE", "INVALID_REQUEST", "INVALID_TIMESTAMP", "OUT_OF_ORDER_SEQUENCE"];

/** What became of a record of a named producer. */
export interface SequencedPublished extends Published {
  /** The record was not written now, because its sequence is not above the producer's last one in the partition. */
  duplicate: boolean;
  /** With `duplicate`: the sequence is too old to tell whether it was written or skipped. If you sent it before, it was written. */
  unverified: boolean;
}

export interface Sequenced {
  sequence: number;
  record: PublishOneRequest;
  size: number;
  at: number;
  resolve: (published: SequencedPublished) => void;
  reject: (error: Error) => void;
}

/** Records go out in the order of their sequences, and the broker answers in that order. */
export class SequencedOutbox {
  /** Once a record is given up, no later one may be written, or the broker would refuse the first when it is sent again. */
  failure?: LograftError;
  readonly #inFlight: Sequenced[] = [];
  /** The records to send are the reverse of `#next`, and then `#later`. Shifting one long array would copy it each time. */
  #next: Sequenced[] = [];
  #later: Sequenced[] = [];
  /** The sequences that were refused with BUSY and not yet resent, in ascending order. No higher one may overtake them. */
  #refused = new Set<number>();
  #highestRefused = 0;
  #lastSequence = 0;
  #bytes = 0;
  /** Each waits for the outcome of the record with its sequence. They are in ascending order. */
  readonly #waiters: Array<{ sequence: number; resolve: () => void }> = [];

  constructor(private readonly bufferBytes: number) {}

  get count(): number {
    return this.#inFlight.length + this.#next.length + this.#later.length;
  }

  get oldest(): Sequenced | undefined {
    return this.#inFlight[0] ?? this.#next.at(-1) ?? this.#later[0];
  }

  /** Waits until the records that were added so far have their outcomes. */
  async settled(): Promise<void> {
    if (this.count > 0)
      await new Promise<void>((resolve) => this.#waiters.push({ sequence: this.#lastSequence, resolve }));
  }

  /** Is set until the refused records are resent. */
  get refusal(): LograftError | undefined {
    const [lowest] = this.#refused;
    if (lowest === undefined) return undefined;
    const cure = `wait for the earlier records, or raise publishBufferBytes, and resend from sequence ${lowest}`;
    return new LograftError("BUSY", `a record did not fit into the buffer of ${this.bufferBytes} bytes; ${cure}`);
  }

  /** Returns false if the record is refused for now. See {@link refusal}. */
  add(queued: Sequenced): boolean {
    const { sequence, size } = queued;
    if (this.failure) throw this.failure;
    if (!Number.isInteger(sequence) || sequence <= this.#lastSequence || sequence > SEQUENCE_MAX) {
      throw new RangeError(
        `sequence ${sequence} is not a whole number from ${this.#lastSequence + 1} to 2^46 - 1; sequences must increase`,
      );
    }
    const [lowestRefused = Infinity] = this.#refused;
    if (this.#bytes >= this.bufferBytes || sequence > lowestRefused) {
      this.#refuse(sequence);
      return false;
    }
    this.#refused.delete(sequence);
    this.#lastSequence = sequence;
    this.#bytes += size + RECORD_OVERHEAD_BYTES;
    this.#later.push(queued);
    return true;
  }

  #refuse(sequence: number): void {
    if (this.#refused.has(sequence)) return;
    this.#refused.add(sequence);
    if (sequence > this.#highestRefused) this.#highestRefused = sequence;
    else this.#refused = new Set([...this.#refused].sort((a, b) => a - b));
  }

  /** The next record to send, which then counts as in flight. */
  take(): Sequenced | undefined {
    if (this.#inFlight.length >= IN_FLIGHT_MAX) return undefined;
    if (this.#next.length === 0) [this.#next, this.#later] = [this.#later.reverse(), []];
    const queued = this.#next.pop();
    if (queued) this.#inFlight.push(queued);
    return queued;
  }

  /** Settles the oldest record in flight. Throws a failure that is not the record's own, after which the stream is useless. */
  onResult({ failure, partition, offset, duplicate, unverified }: Result): void {
    const error = failure && ofFailure(failure);
    if (error && !OWN_FAULTS.includes(error.code)) throw error;
    const { sequence, record, size, resolve, reject } = this.#inFlight.shift() as Sequenced;
    this.#bytes -= size + RECORD_OVERHEAD_BYTES;
    while (this.#waiters[0]?.sequence <= sequence) this.#waiters.shift()?.resolve();
    if (error) return reject(error);
    resolve({
      topic: record.topic as string,
      partition,
      offset: offset < 0 ? null : offset,
      duplicate,
      unverified: duplicate && (unverified || offset < 0),
    });
  }

  /** The unanswered records are sent again first. */
  onStreamEnd(): void {
    this.#next.push(...this.#inFlight.splice(0).reverse());
  }

  /** Fails all records, now and from now on. */
  giveUp(code: string, cause: string): LograftError {
    const advice = `create the producer again, and resend from sequence ${this.oldest?.sequence}`;
    this.failure = new LograftError(code, `${cause}; the unacknowledged records may be written, so ${advice}`);
    for (const { reject } of [...this.#inFlight.splice(0), ...this.#next.splice(0).reverse(), ...this.#later.splice(0)])
      reject(this.failure);
    for (const { resolve } of this.#waiters.splice(0)) resolve();
    return this.failure;
  }
}
