import { randomUUID } from "node:crypto";
import { type Connection, Retries } from "./connection";
import { LograftError } from "./errors";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import { Outbox } from "./outbox";
import { PublishStream } from "./publish-stream";
import { type Message, type Published, RECORD_OVERHEAD_BYTES, sizeToPublish, toWire } from "./records";
import type { Outcome } from "./send-window";
import { type Send, tracerOf } from "./tracing";

const TICK_MS = 100;
// An open stream keeps the process alive, so an idle one is closed.
const IDLE_MS = 5_000;
// A broker answers each record within 30 seconds, if only with a failure.
const SILENT_MS = 45_000;

const active = new Set<Publisher>();
// Only process.exit() and a crash end a process with queued records. No promise settles after either.
process.on("exit", () => active.forEach((publisher) => publisher.warnOfExit()));

/**
 * Writes records in batches, in order and once each, through the failures of brokers. It is a named producer with a
 * random name. Each record has a sequence, so brokers drop what is sent again.
 */
export class Publisher {
  readonly #name = `node-${randomUUID()}`;
  readonly #outbox: Outbox;
  readonly #retries: Retries;
  readonly #waiters: Array<() => void> = [];
  #stream?: PublishStream;
  #cause?: LograftError;
  #heardAt = 0;
  #reopenAt = 0;
  #tickAt = 0;
  /** Is set once the publisher is closing. */
  #giveUpAt?: number;
  #ticks?: NodeJS.Timeout;
  #nextStep?: NodeJS.Immediate;

  constructor(
    private readonly connection: Connection,
    timeoutMs: number,
    private readonly bufferBytes: number,
  ) {
    this.#outbox = new Outbox(timeoutMs);
    this.#retries = new Retries(connection.warn);
  }

  publish(message: Message): Promise<Published> {
    return new Promise((resolve, reject) => this.add(message, { resolve, reject }));
  }

  /** Throws at once for a record that cannot be queued. */
  add(message: Message, outcome: Outcome): void {
    if (this.#giveUpAt !== undefined) throw new Error("the cluster is closed");
    const record = toWire(message);
    const send = tracerOf(this.connection)?.startSend(record);
    try {
      this.#queue(record.topic as string, record, send ? ending(send, outcome) : outcome);
    } catch (error) {
      send?.failed(error);
      throw error;
    }
  }

  #queue(topic: string, record: PublishOneRequest, outcome: Outcome): void {
    const size = sizeToPublish(record);
    if (this.#isFull) {
      const cure = "await earlier records, use publishAll, or raise publishBufferBytes";
      throw new LograftError(
        "BUSY",
        `the ${this.#outbox.count} queued records fill the buffer of ${this.bufferBytes} bytes; ${cure}`,
      );
    }
    this.#outbox.add({ topic, record, size, outcome, at: performance.now() });
    this.#wake();
  }

  /** False while a source that can wait should add no more. */
  get hasRoom(): boolean {
    return this.#outbox.hasRoom && !this.#isFull;
  }

  get #isFull(): boolean {
    return this.#outbox.bytes + this.#outbox.count * RECORD_OVERHEAD_BYTES >= this.bufferBytes;
  }

  /** Waits until no record is queued. */
  async flush(): Promise<void> {
    while (this.#outbox.count > 0) await this.progress();
  }

  /** Takes no more records, and fails those that are left after the timeout. */
  async close(timeoutMs = Infinity): Promise<void> {
    this.#giveUpAt = Math.min(performance.now() + timeoutMs, this.#giveUpAt ?? Infinity);
    this.#wake();
    while (active.has(this)) await this.progress();
  }

  /** Waits until more records may have their outcome. Only while some have none. */
  progress(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  warnOfExit(): void {
    const { count } = this.#outbox;
    if (count > 0)
      this.connection.warn(
        `the process exits, and ${count} unacknowledged records may be lost; await cluster.close() first`,
      );
  }

  /** What the application publishes in this turn of the event loop goes out together. */
  #wake(): void {
    if (this.#nextStep) return;
    this.#nextStep = setImmediate(() => this.#step(performance.now()));
    this.#ticks ??= setInterval(() => this.#wake(), TICK_MS);
    active.add(this);
  }

  #step(now: number): void {
    this.#nextStep = undefined;
    const outbox = this.#outbox;
    try {
      this.#checkStream(now);
      if (outbox.count > 0 && now >= this.#reopenAt) this.#send(now);
    } catch (error) {
      this.#recover(error);
    }
    if (now >= this.#tickAt) {
      this.#tickAt = now + TICK_MS / 2;
      outbox.onTick(now, this.#cause);
    }
    if (now >= (this.#giveUpAt ?? Infinity)) outbox.giveUp(Infinity, "before the cluster was closed", this.#cause);
    if (outbox.count === 0 && (!this.#stream || this.#giveUpAt !== undefined || now - this.#heardAt >= IDLE_MS)) {
      this.#disconnect();
      clearInterval(this.#ticks);
      this.#ticks = undefined;
      active.delete(this);
    }
    for (const wake of this.#waiters.splice(0)) wake();
  }

  #checkStream(now: number): void {
    const stream = this.#stream;
    if (this.#outbox.window.isDrained) {
      if (stream?.toRetry) throw stream.toRetry;
      if (stream?.isSpent) this.#disconnect();
    } else if (now - this.#heardAt >= SILENT_MS) {
      throw new LograftError("REQUEST_TIMED_OUT", `${stream?.link.address} answered nothing for ${SILENT_MS} ms`);
    }
  }

  #send(now: number): void {
    const { window } = this.#outbox;
    const stream = (this.#stream ??= this.#connect());
    if (window.isDrained) this.#heardAt = now;
    const topics = stream.isDescribing ? [] : this.#outbox.topicsToDescribe(now);
    if (topics.length > 0) stream.describe(topics);
    if (stream.isSpent) return;
    for (let request = window.nextRequest(); request; request = window.nextRequest()) stream.send(request);
  }

  #connect(): PublishStream {
    const stream: PublishStream = new PublishStream(this.connection.open(), this.#name, {
      answered: (response) => {
        this.#cause = stream.toRetry = this.#outbox.onResponse(response) ?? stream.toRetry;
        this.#heardAt = performance.now();
        if (!stream.toRetry) this.#retries.succeeded();
        this.#wake();
      },
      described: (topics) => {
        for (const topic of topics) this.#outbox.onDescribed(topic, performance.now());
        this.#wake();
      },
      failed: (error) => this.#recover(error),
    });
    return stream;
  }

  #recover(thrown: unknown): void {
    const error = thrown instanceof LograftError ? thrown : new LograftError("INTERNAL", String(thrown));
    if (this.#stream && error.retriable) this.connection.avoid(this.#stream.link);
    this.#disconnect();
    if (this.#retries.allows(error)) {
      this.#cause = error;
      this.#reopenAt = performance.now() + this.#retries.pauseMs("publishing", error);
    } else {
      this.#outbox.giveUp(Infinity, "at all", error);
    }
    this.#wake();
  }

  #disconnect(): void {
    if (!this.#stream) return;
    this.#stream.close();
    this.#outbox.onStreamEnd(this.#stream);
    this.#stream = undefined;
  }
}

/** Ends the span before it passes the outcome on. */
function ending(send: Send, outcome: Outcome): Outcome {
  return {
    resolve(published) {
      send.written(published);
      outcome.resolve(published);
    },
    reject(error) {
      send.failed(error);
      outcome.reject(error);
    },
  };
}
