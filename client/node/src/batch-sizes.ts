// How many records a batch or a transaction takes. It has no clock and no socket.

import { LograftError } from "./errors";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import { after, lastOfEach } from "./reading";
import { nameOf, type Position, REQUEST_BYTES_MAX, sizeOf } from "./records";

const TRANSACTION_RECORDS_MAX = 10_000;
// Leaves room in the request for the commits.
const TRANSACTION_BYTES = REQUEST_BYTES_MAX / 2;

/**
 * The number of records that the application is likely to handle within the target time. It grows only step by step,
 * because a few fast records say little about the next ones.
 */
export function nextBatchSize(before: number, handled: number, elapsedMs: number, targetMs: number): number {
  return Math.max(1, Math.min(Math.max(before, 2 * handled), Math.floor((handled * targetMs) / elapsedMs)));
}

/** Collects the results of input records into transactions that stay within the broker's limits. */
export class TransactionBuilder {
  #inputs: Position[] = [];
  #records: PublishOneRequest[] = [];
  #size = 0;

  /** Adds the results of one input. If they do not fit, returns the transaction of the inputs before it. */
  add(input: Position, results: PublishOneRequest[]) {
    const size = results.reduce((sum, record) => sum + sizeOf(record), 0);
    if (results.length > TRANSACTION_RECORDS_MAX) {
      throw tooLarge("INVALID_REQUEST", input, `${results.length} results`, `${TRANSACTION_RECORDS_MAX} records`);
    }
    if (size > REQUEST_BYTES_MAX)
      throw tooLarge("RECORD_TOO_LARGE", input, `results of ${size} bytes`, `${REQUEST_BYTES_MAX} bytes`);
    const fits =
      this.#records.length + results.length <= TRANSACTION_RECORDS_MAX &&
      this.#size + size <= TRANSACTION_BYTES &&
      this.#inputs.length < TRANSACTION_RECORDS_MAX;
    const full = fits ? undefined : this.finish();
    this.#inputs.push(after(input));
    this.#records.push(...results);
    this.#size += size;
    return full;
  }

  /** Returns the transaction so far, if it has an input, and begins the next. */
  finish(): { commits: Position[]; records: PublishOneRequest[] } | undefined {
    if (this.#inputs.length === 0) return undefined;
    const transaction = { commits: lastOfEach(this.#inputs), records: this.#records };
    [this.#inputs, this.#records, this.#size] = [[], [], 0];
    return transaction;
  }
}

function tooLarge(code: string, input: Position, actual: string, limit: string): LograftError {
  const record = `${nameOf(input)}@${input.offset}`;
  return new LograftError(
    code,
    `transform's function gave ${actual} for the one record ${record}, but a transaction takes at most ${limit}`,
  );
}
