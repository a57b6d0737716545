import { inspect, types } from "node:util";
import { type Connection, logService, Retries } from "./connection";
import { known, LograftError, ofFailure } from "./errors";
import type { WorkDelivery__Output } from "./generated/lograft/v1/WorkDelivery";
import type { WorkRequest, _lograft_v1_WorkRequest_Settle as Settle } from "./generated/lograft/v1/WorkRequest";
import type { WorkResponse__Output } from "./generated/lograft/v1/WorkResponse";
import { fromWire, type LogRecord } from "./records";
import type { QueuedStream } from "./stream";

const WAIT_MS = 1_000;
const CLOSE_TIMEOUT_MS = 10_000;
const REASON_LENGTH = 200;
const NO_GENERATOR = "the handler is a generator, whose body would not run; use a function or an async function";

type Stream = QueuedStream<WorkRequest, WorkResponse__Output>;

/** A record of a queue. */
export interface Delivery {
  record: LogRecord;
  /** 1 for the first delivery. */
  attempt: number;
}

export type Handler = (delivery: Delivery) => unknown;

/** Thrown by a handler to choose the pause before the next attempt. */
export class Retry extends Error {
  constructor(
    reason = "",
    readonly afterMs?: number,
  ) {
    super(reason);
  }
}

/** Thrown by a handler to send the record to the dead-letter topic at once. Its message is the reason. */
export class Reject extends Error {}

/** A worker of a queue, through the failures of brokers. */
export class Worker {
  readonly #connection: Connection;
  readonly #start: NonNullable<WorkRequest["start"]>;
  readonly #retries: Retries;
  readonly #onEnd: () => void;
  #stream?: Stream;
  #isStopped = false;
  #fault?: TypeError;

  /** @internal */
  constructor(connection: Connection, queue: string, topics: string[], onEnd: () => void) {
    this.#connection = connection;
    this.#start = { queue, topics, warnings: true };
    this.#retries = new Retries(connection.warn);
    this.#onEnd = onEnd;
  }

  /**
   * Runs the handler for each record, for up to `concurrency` at once, until {@link stop} is called. A return acknowledges
   * the record, and an error retries it. See also {@link Retry} and {@link Reject}. A generator is refused.
   *
   * With `renew: false`, the record of a handler that runs longer than the queue's lease is delivered again.
   */
  async process(handler: Handler, { concurrency = 1, renew = true }: { concurrency?: number; renew?: boolean } = {}): Promise<void> {
    if (!Number.isInteger(concurrency) || concurrency < 1) throw new RangeError(`concurrency ${concurrency} is below 1`);
    if (typeof handler !== "function") throw new TypeError("the handler is no function");
    if (types.isGeneratorFunction(handler)) throw new TypeError(NO_GENERATOR);
    this.#start.renewManually = !renew;
    try {
      while (!this.#isStopped) await this.#connect(handler, concurrency);
      if (this.#fault) throw this.#fault;
    } finally {
      this.#onEnd();
    }
  }

  /** Takes no more records. {@link process} ends once the running handlers have. */
  stop(): void {
    this.#isStopped = true;
    this.#stream?.wake();
  }

  async #connect(handler: Handler, concurrency: number): Promise<void> {
    const link = this.#connection.open();
    const running = new Set<Promise<void>>();
    try {
      this.#stream = link.streamWithHeartbeats(logService.Work);
      this.#stream.send({ start: this.#start, credit: concurrency });
      await this.#serve(this.#stream, handler, running);
    } catch (error) {
      // These handlers must not overlap with those of the next stream.
      await Promise.all(running);
      if (!this.#retries.allows(known(error))) throw error;
      this.#connection.avoid(link);
      await this.#retries.pause("working", known(error));
    } finally {
      link.close();
    }
  }

  async #serve(stream: Stream, handler: Handler, running: Set<Promise<void>>): Promise<void> {
    while (!this.#isStopped || running.size > 0) {
      await stream.changed(WAIT_MS);
      for (const delivery of this.#receive(stream)) {
        if (this.#isStopped) {
          stream.send({ settle: [{ id: delivery.id, action: "WORK_ACTION_UNTRIED" }] });
          continue;
        }
        const run: Promise<void> = this.#outcome(handler, delivery).then((settle) => {
          stream.send({ settle: [{ ...settle, id: delivery.id }], credit: this.#isStopped ? 0 : 1 });
          running.delete(run);
          stream.wake();
        });
        running.add(run);
      }
      if (stream.hasEnded) throw new LograftError("UNAVAILABLE", "the broker ended the stream");
    }
    const deadline = performance.now() + CLOSE_TIMEOUT_MS;
    for (stream.finish(); !stream.hasEnded; this.#receive(stream)) {
      if (performance.now() > deadline) throw new LograftError("REQUEST_TIMED_OUT", "the last settlements were not answered");
      await stream.changed(WAIT_MS);
    }
  }

  #receive(stream: Stream): WorkDelivery__Output[] {
    const response = stream.poll();
    if (!response) return [];
    this.#retries.succeeded();
    if (response.warning) this.#connection.warn(response.warning);
    for (const { failure } of response.settled) {
      if (failure) this.#connection.warn(`a record may be delivered again: ${ofFailure(failure).message}`);
    }
    return response.deliveries;
  }

  async #outcome(handler: Handler, delivery: WorkDelivery__Output): Promise<Settle> {
    const record = fromWire(delivery.record as NonNullable<typeof delivery.record>);
    try {
      if (!types.isGeneratorObject(await handler({ record, attempt: delivery.attempt }))) return { action: "WORK_ACTION_ACK" };
      this.#fault = new TypeError(NO_GENERATOR);
      this.stop();
      return { action: "WORK_ACTION_UNTRIED" };
    } catch (error) {
      if (error instanceof Reject) return { action: "WORK_ACTION_REJECT", reason: reasonOf(error.message) };
      if (error instanceof Retry) {
        return { action: "WORK_ACTION_RETRY", reason: reasonOf(error.message), pauseMs: this.#pauseMs(error.afterMs) };
      }
      this.#connection.warn(`the handler failed on ${record.topic}-${record.partition}@${record.offset}: ${String(error)}`);
      return { action: "WORK_ACTION_RETRY", reason: reasonOf(String(error)) };
    }
  }

  /** Undefined stands for the queue's own pause. */
  #pauseMs(after: unknown): number | undefined {
    const ms = typeof after === "string" && after.trim() !== "" ? Number(after) : after;
    if (typeof ms === "number" && Number.isFinite(ms)) return Math.min(Math.max(0, Math.round(ms)), Number.MAX_SAFE_INTEGER);
    if (after !== undefined) {
      this.#connection.warn(`the pause ${inspect(after)} is no number of milliseconds, so the record is retried after the queue's own pause`);
    }
    return undefined;
  }
}

/** A message takes only valid Unicode, and the cut may split a character. */
function reasonOf(text: string): string {
  return Buffer.from(text.slice(0, REASON_LENGTH)).toString();
}
