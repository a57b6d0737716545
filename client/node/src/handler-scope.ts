// Tells which handlers the calling code is part of. Their records wait for its sends, and it must not wait for their end.

import { AsyncLocalStorage } from "node:async_hooks";
import { types } from "node:util";
import { HandlerSends, Send, type SendsEnded } from "./handler-sends";

/**
 * What a mark stands for.
 *
 * - "handler": a handler, or the body of a loop for one record.
 * - "untracked": a rebalance callback, or a handler or body without a group. No commit could wait for its sends.
 * - "poll": the code after a poll. That may be all the rest of the program, so `close()` does not take it for a handler.
 * - "source": the async source of a `publishAll`, which may read a subscription.
 */
export type Kind = "handler" | "untracked" | "poll" | "source";

/** A call of `publishAll`, as its source sees it. */
interface Writer {
  call: Send;
  /** The end of the writes of the messages that the source has yielded so far. */
  writes(): SendsEnded | undefined;
}

export const NO_GENERATOR = "the handler is a generator, whose body would not run; use a function or an async function";

const scope = new AsyncLocalStorage<readonly Mark[]>();
let users = 0;

/** One run of the application's code. Timers that it has set keep the mark after it is over. */
export class Mark {
  isActive = true;
  sends?: HandlerSends;

  constructor(
    readonly kind: Kind = "handler",
    readonly writer?: Writer,
  ) {}

  async run<Result>(code: () => Result, outer: readonly Mark[] = []): Promise<Awaited<Result>> {
    users++;
    try {
      return await scope.run([...outer, this], code);
    } finally {
      this.end();
      release();
    }
  }

  end(): void {
    this.isActive = false;
  }

  /** The end of the sends since the last call, or undefined if there is nothing to wait for. */
  takeSends(): SendsEnded | undefined {
    const { sends } = this;
    if (!sends) return undefined;
    this.sends = undefined;
    // A source that polls or commits would wait for its own publishAll. It waits for the writes so far instead.
    for (const { writer } of activeMarks()) writer?.call.detach(sends);
    return sends.ended();
  }
}

/** Marks code that the package does not call itself: the bodies of one loop, or the code after each poll. */
export class CallerScope {
  #isUsed = false;

  /** Marks the rest of the calling async function. The marks of enclosing loops and handlers stay. */
  enter(mark: Mark): void {
    if (!this.#isUsed) users++;
    this.#isUsed = true;
    scope.enterWith([...activeMarks().filter((outer) => outer !== mark), mark]);
  }

  end(): void {
    if (this.#isUsed) release();
    this.#isUsed = false;
  }
}

/** Keeps the scope enabled between the runs of a handler, because enabling it for each record is slow. */
export async function withScope(work: () => Promise<void>): Promise<void> {
  users++;
  try {
    await work();
  } finally {
    release();
  }
}

export function checkHandler(handler: unknown): void {
  if (typeof handler !== "function") throw new TypeError("the handler is no function");
  if (types.isGeneratorFunction(handler)) throw new TypeError(NO_GENERATOR);
}

export function isInHandler(): boolean {
  return activeMarks().some(({ kind }) => kind === "handler" || kind === "untracked");
}

/** Lets the records of the calling handlers wait for a send, and returns the promise for the application. */
export function tracked<Result>(sent: Promise<Result>): Promise<Result> {
  return users === 0 ? sent : new Send().track(sent, callingHandlers());
}

/** Works like {@link tracked} for a `publishAll`, and lets the subscriptions that its source reads find its writes. */
export function trackedWithSource(writeAll: () => Promise<void>, writes: Writer["writes"]): Promise<void> {
  const call = new Send();
  const written = new Mark("source", { call, writes }).run(writeAll, activeMarks());
  return call.track(written, callingHandlers());
}

/** The end of the writes so far of the `publishAll` whose source is the calling code. */
export function sourceWrites(): SendsEnded | undefined {
  let innermost: Writer | undefined;
  for (const { isActive, writer } of scope.getStore() ?? []) if (isActive && writer) innermost = writer;
  return innermost?.writes();
}

function callingHandlers(): HandlerSends[] {
  const marks = activeMarks().filter(({ kind }) => kind === "handler" || kind === "poll");
  return marks.map((mark) => (mark.sends ??= new HandlerSends()));
}

function activeMarks(): Mark[] {
  return scope.getStore()?.filter(({ isActive }) => isActive) ?? [];
}

function release(): void {
  // An enabled scope slows down all promises of the process.
  if (--users === 0) scope.disable();
}
