// Finds out when the Node.js streams into which a subscription is piped have handled their records.
//
// `pipeline` and `Readable.from` ask for the next record as soon as a stream has buffered the last one. They tell the
// iterator neither of the stream nor of its progress, so this file has to find the stream by itself.

import { Duplex, Readable, Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import type { SendsEnded } from "./handler-sends";

type Stream = Readable | Writable;

const CHECK_MS = 5;
// Busy streams are never empty all at once, so after this time they get no record until they are.
const CHECKPOINT_MS = 1_000;
const PUMP = /pumpTo\w+ \(node:internal\/streams\/pipeline|node:internal\/streams\/from|node:internal\/webstreams/;

let endSearch: (() => void) | undefined;

/** Whether the code of Node.js that fills a stream has called this function: itself, through other code, or not at all. */
export function pumpAbove(callee: (...args: never[]) => unknown): "direct" | "indirect" | undefined {
  const frames = stackAbove(callee).split("\n").slice(1);
  const depth = frames.findIndex((frame) => PUMP.test(frame));
  return depth < 0 ? undefined : depth === 0 ? "direct" : "indirect";
}

/** The stack trace in the form of Node.js, even if the application has turned traces off or formats them itself. */
function stackAbove(callee: (...args: never[]) => unknown): string {
  const usual = { stackTraceLimit: 10, prepareStackTrace: undefined };
  const own = Object.keys(usual).map((name) => [name, Reflect.get(Error, name)] as const);
  const trace = { stack: "" };
  try {
    for (const [name, value] of Object.entries(usual)) Reflect.set(Error, name, value);
    Error.captureStackTrace(trace, callee);
    return String(trace.stack);
  } finally {
    for (const [name, value] of own) Reflect.set(Error, name, value);
  }
}

/**
 * Reports the stream to which Node.js passes the item that it is just reading, or undefined if that is of another kind.
 * Node.js does that in its very next call, which restores the methods that are replaced here.
 */
export function findStream(item: unknown, found: (stream?: Stream) => void): void {
  const methods = [
    [Readable.prototype, "push"],
    [Writable.prototype, "write"],
    [Duplex.prototype, "write"],
  ] as const;
  // Two searches at once would restore each other's replacements.
  endSearch?.();
  let isOver = false;
  const restorers = methods.map(([prototype, name]) => {
    const original = Reflect.get(prototype, name) as (...args: unknown[]) => unknown;
    Reflect.set(prototype, name, function (this: Stream, ...args: unknown[]) {
      finish(args[0] === item ? this : undefined);
      return original.apply(this, args);
    });
    return () => Reflect.set(prototype, name, original);
  });
  function finish(stream?: Stream): void {
    if (isOver) return;
    isOver = true;
    endSearch = undefined;
    for (const restore of restorers) restore();
    found(stream);
  }
  endSearch = finish;
  queueMicrotask(finish);
}

/** A stream, and all that it is piped into. */
export class PipedStreams {
  /** A stream that has failed stays here, though Node.js unpipes it. */
  readonly #streams: Set<Stream>;
  #wait?: { emptied: SendsEnded; since: number };

  /** @param onHiddenEnd is told if the records go on where these streams cannot be followed. */
  constructor(
    private readonly first: Stream,
    private readonly onHiddenEnd: () => void,
  ) {
    this.#streams = new Set([first]);
    this.#follow();
  }

  /** What the next record has to wait for, if the streams have not been empty for a while. */
  get checkpoint(): SendsEnded | undefined {
    return this.#wait && performance.now() - this.#wait.since >= CHECKPOINT_MS ? this.#wait.emptied : undefined;
  }

  /**
   * Ends once the streams have handled all records so far, or one of them has failed. Undefined if they have handled them,
   * or if the last result has not ended, because that waits for these records too.
   */
  emptied(): SendsEnded | undefined {
    this.#follow();
    if (this.#wait || (!this.#broken() && this.#isEmpty())) return undefined;
    this.#wait = { emptied: this.#watch(), since: performance.now() };
    return this.#wait.emptied;
  }

  async #watch(): SendsEnded {
    for (;;) {
      await sleep(CHECK_MS);
      this.#follow();
      const broken = this.#broken();
      if (broken) return { error: broken.errored ?? "a stream was closed early", isReported: true };
      if (this.#isEmpty()) return (this.#wait = undefined);
    }
  }

  #follow(): void {
    for (const stream of this.#streams) {
      const pipes = pipesOf(stream);
      for (const next of pipes) this.#streams.add(next);
      if ((stream as Writable).writableFinished) this.#streams.delete(stream);
      const isRead = stream.listenerCount("readable") + stream.listenerCount("data") > 0;
      // The output of any other duplex stream, such as a socket, can come at any time after its input.
      if (passesOn(stream) ? pipes.length === 0 && isRead : destinationsOf(stream).length > 0) this.onHiddenEnd();
    }
  }

  #broken(): Stream | undefined {
    for (const stream of this.#streams) if (stream.errored || stream.destroyed) return stream;
    return undefined;
  }

  #isEmpty(): boolean {
    for (const stream of this.#streams) {
      if ((stream as Writable).writableLength > 0) return false;
      // Other code may read the last stream only after its end.
      const isDrained = pipesOf(stream).length > 0 || (stream === this.first && !("write" in stream));
      if (isDrained && (stream as Readable).readableLength > 0) return false;
    }
    return true;
  }
}

/** True for a readable stream and a transform. Those of libraries are no instances of the class of Node.js. */
function passesOn(stream: Stream): boolean {
  return "_transform" in stream || !("write" in stream);
}

function pipesOf(stream: Stream): Writable[] {
  return passesOn(stream) ? destinationsOf(stream) : [];
}

/** Node.js has no public way to list the destinations of a stream. Older libraries keep a single one without an array. */
function destinationsOf(stream: Stream): Writable[] {
  return [(stream as { _readableState?: { pipes?: Writable[] | Writable } })._readableState?.pipes ?? []].flat();
}
