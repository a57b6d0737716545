// Holds the commits of handled records back until the sends of their handlers have succeeded.

import type { Failure, SendsEnded } from "./handler-sends";
import { nameOf, type Position, type TopicPartition } from "./records";

const WAITING_MAX = 100_000;

/** The ends of the records of one run of a handler. */
interface Handled {
  positions: Position[];
  isPending: boolean;
  failure?: Failure;
  next?: Handled;
}

interface Listener {
  confirmed(position: Position): void;
  failed(failure: Failure): void;
}

/** Confirms records in the order in which they were handled, up to the first one that has failed. */
export class CommitGate {
  /** Is set as soon as any record has failed. The records before it may still be confirmed. */
  failure?: Failure;
  #oldest?: Handled;
  #newest?: Handled;
  #count = 0;
  readonly #pending = new Set<Promise<void>>();

  constructor(private readonly listener: Listener) {}

  /** True if the reader should take no more records for now. */
  get isFull(): boolean {
    return this.#count >= WAITING_MAX;
  }

  add(positions: Position[], sends?: SendsEnded): void {
    if (positions.length === 0 && !sends) return;
    const handled: Handled = { positions, isPending: sends !== undefined };
    if (this.#oldest && this.#newest) this.#newest.next = handled;
    else this.#oldest = handled;
    this.#newest = handled;
    this.#count++;
    if (!sends) return this.#confirm();
    const ended: Promise<void> = sends.then((failure) => {
      this.#pending.delete(ended);
      handled.isPending = false;
      handled.failure = failure;
      this.#confirm();
      if (!failure || this.failure) return;
      this.failure = failure;
      this.listener.failed(failure);
    });
    this.#pending.add(ended);
  }

  /** Waits for the sends of the records that were added so far. */
  async settled(): Promise<void> {
    await Promise.all(this.#pending);
  }

  /** Never confirms the waiting records of these partitions, by default of all. Their sends can still fail. */
  forget(partitions?: readonly TopicPartition[]): void {
    const names = partitions && new Set(partitions.map(nameOf));
    for (let handled = this.#oldest; handled; handled = handled.next) {
      handled.positions = names ? handled.positions.filter((position) => !names.has(nameOf(position))) : [];
    }
  }

  #confirm(): void {
    while (this.#oldest && !this.#oldest.isPending && !this.#oldest.failure) {
      for (const position of this.#oldest.positions) this.listener.confirmed(position);
      this.#oldest = this.#oldest.next;
      this.#count--;
    }
  }
}
