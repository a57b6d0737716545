// Writes the records of a source, and takes them only as fast as the brokers write.

import type { Failure, SendsEnded } from "./handler-sends";
import type { Publisher } from "./publisher";
import type { Message } from "./records";

/** Tells a subscription when the records that were made from its own are written. */
export interface Writes {
  /** The end of the writes since the last call, or undefined if all of them have succeeded. */
  take(): SendsEnded | undefined;
}

let asking: Writes | undefined;

/** The writes of the `publishAll` that is just asking its source for a record, perhaps through generators. */
export function askingWrites(): Writes | undefined {
  return asking;
}

/** The outcome of several records. */
class Outcomes {
  pendingCount = 0;
  #failure?: Failure;
  #onEnded?: () => void;

  constructor(private readonly onOutcome: (failure?: Failure) => void) {}

  readonly resolve = () => this.#count();
  // publishAll throws the failure, so the subscription only has to end.
  readonly reject = (error: unknown) => this.#count({ error, isReported: true });

  ended(): SendsEnded | undefined {
    if (this.pendingCount === 0) return this.#failure && Promise.resolve(this.#failure);
    return new Promise((resolve) => (this.#onEnded = () => resolve(this.#failure)));
  }

  #count(failure?: Failure): void {
    this.#failure ??= failure;
    this.onOutcome(failure);
    if (--this.pendingCount === 0) this.#onEnded?.();
  }
}

export async function publishAll(
  publisher: Publisher,
  messages: Iterable<Message> | AsyncIterable<Message>,
): Promise<void> {
  let firstFailure: Failure | undefined;
  let pendingCount = 0;
  const onOutcome = (failure?: Failure) => {
    firstFailure ??= failure;
    pendingCount--;
  };
  let outcomes = new Outcomes(onOutcome);
  const take = () => {
    const taken = outcomes;
    outcomes = new Outcomes(onOutcome);
    return taken.ended();
  };
  try {
    for await (const message of isAsync(messages) ? askedBy({ take }, messages) : messages) {
      while (!publisher.hasRoom) await publisher.progress();
      publisher.add(message, outcomes);
      outcomes.pendingCount++;
      pendingCount++;
      if (firstFailure) break;
    }
  } finally {
    while (pendingCount > 0) await publisher.progress();
  }
  if (firstFailure) throw firstFailure.error;
}

/** A generator continues within the call of `next`, so a subscription that it reads can see who is asking. */
function askedBy(writes: Writes, messages: AsyncIterable<Message>): AsyncIterable<Message> {
  const source = messages[Symbol.asyncIterator]();
  const next = () => {
    const outer = asking;
    asking = writes;
    try {
      return source.next();
    } finally {
      asking = outer;
    }
  };
  return { [Symbol.asyncIterator]: () => ({ next, return: source.return?.bind(source) }) };
}

function isAsync(messages: Iterable<Message> | AsyncIterable<Message>): messages is AsyncIterable<Message> {
  return typeof (messages as Partial<AsyncIterable<Message>>)[Symbol.asyncIterator] === "function";
}
