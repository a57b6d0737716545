// Tracks the sends that a handler begins, because its record may be settled or committed only after them.

import { hasUnhandledError } from "./unhandled-rejections";

/** Why a record has failed. It is wrapped, because a getter or a source of records may throw anything. */
export interface Failure {
  error: unknown;
  /** The application learns of the failure in another way, so the package does not throw it. */
  isReported?: boolean;
}

/** Resolves once the sends have ended, with the first failure that the handler has not looked at. It never rejects. */
export type SendsEnded = Promise<Failure | undefined>;

/** A send, and the handlers whose records wait for it. */
export class Send {
  /** Is set only if a record waits for the send. */
  failure?: Failure;
  /** The application has awaited the send, or has given it a function for its failure. */
  isObserved = false;
  handlers: HandlerSends[] = [];

  /** Adds the send to the sends of these handlers, and returns the promise for the application. */
  track<Result>(sent: Promise<Result>, handlers: HandlerSends[]): Promise<Result> {
    if (handlers.length === 0) return sent;
    this.handlers = handlers;
    for (const handler of handlers) handler.begin();
    const end = () => this.handlers.splice(0).forEach((handler) => handler.end(this));
    sent.then(end, async (error: unknown) => {
      if (this.handlers.length > 0) this.failure = { error };
      if (await hasUnhandledError()) this.isObserved = false;
      end();
    });
    return new TrackedPromise(sent, this);
  }

  /** Keeps a handler from waiting for this send. */
  detach(handler: HandlerSends): void {
    const index = this.handlers.indexOf(handler);
    if (index >= 0) this.handlers.splice(index, 1)[0].end(this);
  }
}

/** The sends of one run of a handler, or of a loop's body. */
export class HandlerSends {
  readonly #failed: Send[] = [];
  #pendingCount = 0;
  #onEnded?: () => void;

  begin(): void {
    this.#pendingCount++;
  }

  end(send: Send): void {
    if (send.failure && !send.isObserved) this.#failed.push(send);
    if (--this.#pendingCount === 0) this.#onEnded?.();
  }

  /** Undefined if there is nothing to wait for, and no failure. Call it once, after the last send has begun. */
  ended(): SendsEnded | undefined {
    return this.#pendingCount === 0 && this.#failed.length === 0 ? undefined : this.#judge();
  }

  async #judge(): SendsEnded {
    if (this.#pendingCount > 0) await new Promise<void>((resolve) => (this.#onEnded = resolve));
    return this.#failed.find(({ isObserved }) => !isObserved)?.failure;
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
    // Any other error, such as that of a function of the application, stays unhandled.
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
