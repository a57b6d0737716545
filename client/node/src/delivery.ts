import type { SubscribeResponse__Output as Response } from "./generated/lograft/v1/SubscribeResponse";
import { fromWire, type LogRecord, unpack } from "./records";

/** The records of one response. They are unpacked when they are needed, because their objects take far more memory. */
export class Delivery {
  readonly credit: number;
  readonly membership: string;
  #response?: Response;
  #records: LogRecord[] = [];
  #takenCount = 0;

  constructor(response: Response) {
    this.credit = response.creditUsed;
    this.membership = response.membership;
    this.#response = response;
  }

  get isEmpty(): boolean {
    return this.#takenCount === this.#unpacked().length;
  }

  /** Moves records to the array until that has `count`. */
  takeInto(taken: LogRecord[], count: number): void {
    const records = this.#unpacked();
    while (taken.length + 1 <= count && this.#takenCount < records.length) taken.push(records[this.#takenCount++]);
  }

  /** The records that are not taken yet. */
  remaining(): LogRecord[] {
    return this.#unpacked().slice(this.#takenCount);
  }

  drop(isDropped: (record: LogRecord) => boolean): void {
    this.#records = this.remaining().filter((record) => !isDropped(record));
    this.#takenCount = 0;
  }

  #unpacked(): LogRecord[] {
    if (this.#response) {
      const { records, packedRecords } = this.#response;
      this.#records = packedRecords ? unpack(packedRecords) : records.map(fromWire);
      this.#response = undefined;
    }
    return this.#records;
  }
}
