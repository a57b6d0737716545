// Tracks the sends that a handler begins, because its record may be settled or committed only after them.

import { setImmediate as nextTurn } from "node:timers/promises";

/** Why a record has failed. It is wrapped, because a getter or a source of records may throw anything. */
export interface Failure {
  error: unknown;
  /** The application learns of the failure in another way, so the package does not throw it. */
  isReported?: boolean;
}

/** Resolves once the sends have ended, with the first failure that the handler has not looked at. It never rejects. */
export type SendsEnded = Promise<Failure | undefined>;

interface Send {
  failure?: Failure;
  /** The application has awaited the send, or has given it a function for its failure. */
  isObserved: boolean;
}

/** The sends of one run of a handler, or of a loop's body. */
export class HandlerSends {
  readonly #failed: Send[] = [];
  #pendingCount = 0;
  #hasFailure = false;
  #onEnded?: () => void;

  /** Adds a send to the sends of these handlers, and returns the promise for the application. */
  static track<Result>(sent: Promise<Result>, handlers: readonly HandlerSends[]): Promise<Result> {
    const send: Send = { isObserved: false };
    const end = () => handlers.forEach((handler) => handler.#end(send));
    for (const handler of handlers) handler.#pendingCount++;
    sent.then(end, (error: unknown) => {
      send.failure = { error };
      end();
    });
    return new TrackedPromise(sent, send);
  }

  /** Undefined if all sends have succeeded already. Call it once, after the last send has begun. */
  ended(): SendsEnded | undefined {
    return this.#pendingCount === 0 && !this.#hasFailure ? undefined : this.#judge();
  }

  async #judge(): SendsEnded {
    if (this.#pendingCount > 0) await new Promise<void>((resolve) => (this.#onEnded = resolve));
    // If the application passes a failure on to a promise that nothing awaits, Node.js ends the process in this turn.
    if (this.#hasFailure) await nextTurn();
    return this.#failed.find(({ isObserved }) => !isObserved)?.failure;
  }

  #end(send: Send): void {
    if (send.failure) this.#hasFailure = true;
    if (send.failure && !send.isObserved) this.#failed.push(send);
    if (--this.#pendingCount === 0) this.#onEnded?.();
  }
}

/**
 * Notes whether the application looks at the failure of a send. That works for `await` too, which calls `then` on a
 * subclass. The failure is no unhandled rejection, because it fails the handler's record.
 */
class TrackedPromise<Result> extends Promise<Result> {
  static override readonly [Symbol.species] = Promise;
  readonly #send: Send;

  constructor(source: Promise<Result>, send: Send) {
    super((resolve, reject) => void source.then(resolve, reject));
    this.#send = send;
    // If the send has succeeded, the error is that of a function of the application, and stays unhandled.
    source.catch(() => send.failure && super.then(undefined, () => {}));
  }

  override then<Next = Result, Recovered = never>(
    onWritten?: ((result: Result) => Next | PromiseLike<Next>) | null,
    onFailed?: ((error: unknown) => Recovered | PromiseLike<Recovered>) | null,
  ): Promise<Next | Recovered> {
    if (typeof onFailed !== "function") return new TrackedPromise(super.then(onWritten), this.#send);
    this.#send.isObserved = true;
    return super.then(onWritten, onFailed);
  }

  override finally(onEnded?: (() => void) | null): Promise<Result> {
    const plain = super.then();
    return new TrackedPromise(plain.finally(onEnded), this.#send);
  }
}
