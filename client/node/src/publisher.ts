import { randomUUID } from "node:crypto";
import { type Connection, logService, Retries } from "./connection";
import { known, LograftError, ofFailure } from "./errors";
import type { PublishRequest } from "./generated/lograft/v1/PublishRequest";
import type { PublishResponse__Output } from "./generated/lograft/v1/PublishResponse";
import { type Message, type Published, sizeOf, toWire } from "./records";
import type { QueuedStream } from "./stream";

const IN_FLIGHT_MAX = 1000;
const BUFFER_RECORDS = 10_000;
const BUFFER_BYTES = 32 << 20;
// A larger request would end the whole stream.
const RECORD_BYTES_MAX = (16 << 20) - 1024;
// An open stream keeps the process alive, so an idle one is closed.
const IDLE_MS = 5_000;

interface Pending {
  topic: string;
  request: PublishRequest;
  size: number;
  deadline: number;
  resolve(published: Published): void;
  reject(error: unknown): void;
}

/**
 * Writes records in order and once each, through the failures of brokers. It is a named producer with a random name.
 * Each record has a sequence, so brokers drop what is sent again.
 */
export class Publisher {
  readonly #name = `node-${randomUUID()}`;
  /** The records without an outcome, by sequence. Those from #oldest to #newest are all there. */
  readonly #pending = new Map<number, Pending>();
  #oldest = 1;
  #newest = 0;
  #bytes = 0;
  #waiters: Array<() => void> = [];
  #stream?: QueuedStream<PublishRequest, PublishResponse__Output>;
  #running?: Promise<void>;
  #isClosed = false;

  constructor(
    private readonly connection: Connection,
    private readonly timeoutMs: number,
  ) {}

  /** Throws at once for a record that cannot be queued. */
  publish(message: Message): Promise<Published> {
    if (this.#isClosed) throw new Error("the cluster is closed");
    const wire = toWire(message);
    const size = sizeOf(wire);
    if (size > RECORD_BYTES_MAX) {
      throw new LograftError("RECORD_TOO_LARGE", `the record has ${size} bytes; the limit is ${RECORD_BYTES_MAX}`);
    }
    return new Promise((resolve, reject) => {
      const request = { ...wire, sequence: ++this.#newest };
      const deadline = performance.now() + this.timeoutMs;
      this.#pending.set(this.#newest, { topic: message.topic, request, size, deadline, resolve, reject });
      this.#bytes += size;
      this.#stream?.wake();
      this.#running ??= this.#run();
    });
  }

  /** Waits until few enough records are queued. */
  async room(): Promise<void> {
    while (this.#pending.size >= BUFFER_RECORDS || this.#bytes >= BUFFER_BYTES) await this.#progress();
  }

  async flush(): Promise<void> {
    for (const last = this.#newest; this.#oldest <= last; ) await this.#progress();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stream?.wake();
    await this.#running;
  }

  #progress(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  async #run(): Promise<void> {
    const retries = new Retries(this.connection.warn);
    while (this.#pending.size > 0) {
      try {
        await this.#serve(retries);
      } catch (error) {
        if (error instanceof LograftError && retries.allows(error)) {
          const reason = `no acknowledgement within ${this.timeoutMs} ms, so it may be written: ${error.message}`;
          this.#giveUp(performance.now(), new LograftError("OUTCOME_UNKNOWN", reason));
          await retries.pause("publishing", error);
        } else {
          this.#giveUp(Infinity, error);
        }
      }
    }
    this.#running = undefined;
  }

  /** Sends all pending records on a new stream, until it is idle or fails. */
  async #serve(retries: Retries): Promise<void> {
    const link = this.connection.open();
    const stream = link.stream(logService.Publish);
    this.#stream = stream;
    const first = this.#oldest;
    let next = first;
    // After a failure the stream may refuse that partition for good, so further records take a new one.
    let isSpent = false;
    try {
      while (next > this.#oldest || (!isSpent && this.#pending.size > 0)) {
        for (; !isSpent && next <= this.#newest && next - this.#oldest < IN_FLIGHT_MAX; next++) {
          stream.send({ ...this.#pending.get(next)?.request, producerName: next === first ? this.#name : "" });
        }
        await stream.changed(IDLE_MS);
        for (let response = stream.poll(); response; response = stream.poll()) {
          isSpent = !this.#onResponse(response) || isSpent;
          retries.succeeded();
        }
        if (stream.hasEnded) throw new LograftError("UNAVAILABLE", `${link.address} ended the stream`);
        if (this.#pending.size === 0 && !this.#isClosed) await stream.changed(IDLE_MS);
      }
    } catch (error) {
      if (known(error).retriable) this.connection.avoid(link);
      throw error;
    } finally {
      this.#stream = undefined;
      link.close();
    }
  }

  /** True if the record was written. */
  #onResponse({ failure, partition, offset }: PublishResponse__Output): boolean {
    const error = failure && ofFailure(failure);
    if (error?.retriable) throw error;
    const pending = this.#settleOldest();
    if (error) pending?.reject(error);
    else pending?.resolve({ topic: pending.topic, partition, offset: offset < 0 ? null : offset });
    return !error;
  }

  /** Fails the records whose deadline is before `due`. */
  #giveUp(due: number, error: unknown): void {
    for (const pending of this.#pending.values()) {
      if (pending.deadline > due) return;
      this.#settleOldest()?.reject(error);
    }
  }

  #settleOldest(): Pending | undefined {
    const pending = this.#pending.get(this.#oldest);
    this.#pending.delete(this.#oldest++);
    this.#bytes -= pending?.size ?? 0;
    for (const wake of this.#waiters.splice(0)) wake();
    return pending;
  }
}
