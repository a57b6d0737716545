// Writes the records of a source, and takes them only as fast as the brokers write.

import { tracked, trackedWithSource } from "./handler-scope";
import type { Failure, SendsEnded } from "./handler-sends";
import type { Publisher } from "./publisher";
import type { Message } from "./records";

type Messages = Iterable<Message> | AsyncIterable<Message>;

export function publishAll(publisher: Publisher, messages: Messages): Promise<void> {
  const call = new PublishAll(publisher);
  // Only an async source can read a subscription, and marking it slows down all promises.
  if (!(Symbol.asyncIterator in Object(messages))) return tracked(call.write(messages));
  return trackedWithSource(
    () => call.write(messages),
    () => call.writes(),
  );
}

/** One call of `publishAll`. */
class PublishAll {
  #pendingCount = 0;
  #failure?: Failure;
  #newest = this.#newOutcomes();
  /** The end of the writes before the newest ones. */
  #earlier?: SendsEnded;

  constructor(private readonly publisher: Publisher) {}

  async write(messages: Messages): Promise<void> {
    const { publisher } = this;
    try {
      for await (const message of messages) {
        while (!publisher.hasRoom) await publisher.progress();
        publisher.add(message, this.#newest);
        this.#newest.pendingCount++;
        this.#pendingCount++;
        if (this.#failure) break;
      }
    } finally {
      while (this.#pendingCount > 0) await publisher.progress();
    }
    if (this.#failure) throw this.#failure.error;
  }

  /** The end of all writes so far, or undefined if they have succeeded. */
  writes(): SendsEnded | undefined {
    if (this.#pendingCount === 0 && !this.#failure) return undefined;
    const [earlier, newest] = [this.#earlier, this.#newest.ended()];
    this.#newest = this.#newOutcomes();
    return (this.#earlier = earlier ? earlier.then((failure) => failure ?? newest) : newest);
  }

  #newOutcomes(): Outcomes {
    return new Outcomes((failure) => {
      this.#failure ??= failure;
      this.#pendingCount--;
    });
  }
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

  async ended(): SendsEnded {
    if (this.pendingCount > 0) await new Promise<void>((resolve) => (this.#onEnded = resolve));
    return this.#failure;
  }

  #count(failure?: Failure): void {
    this.#failure ??= failure;
    this.onOutcome(failure);
    if (--this.pendingCount === 0) this.#onEnded?.();
  }
}
