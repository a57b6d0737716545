import { inspect, types } from "node:util";
import { type Connection, logService, Retries } from "./connection";
import { known, LograftError, ofFailure, textOf } from "./errors";
import type { WorkDelivery__Output } from "./generated/lograft/v1/WorkDelivery";
import type { WorkRequest, _lograft_v1_WorkRequest_Settle as Settle } from "./generated/lograft/v1/WorkRequest";
import type { WorkResponse__Output } from "./generated/lograft/v1/WorkResponse";
import { checkHandler, Mark, NO_GENERATOR } from "./handler-scope";
import { fromWire, type LogRecord } from "./records";
import type { QueuedStream } from "./stream";
import { tracerOf } from "./tracing";

const WAIT_MS = 1_000;
const CLOSE_TIMEOUT_MS = 10_000;
const REASON_LENGTH = 200;

type Stream = QueuedStream<WorkRequest, WorkResponse__Output>;

/** One call of {@link Worker.process}. Its handlers outlive the stream that delivered their records. */
interface Run {
  handler: Handler;
  concurrency: number;
  running: Set<Promise<void>>;
  /** The stream that gets the credit of a handler that ends. */
  stream?: Stream;
}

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
  readonly #runs = new Map<Run, Promise<void>>();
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
   * The record is settled after the sends that the handler has begun. If one fails and the handler has not looked at its
   * outcome, the record is retried.
   *
   * With `renew: false`, the record of a handler that runs longer than the queue's lease is delivered again.
   */
  async process(
    handler: Handler,
    { concurrency = 1, renew = true }: { concurrency?: number; renew?: boolean } = {},
  ): Promise<void> {
    if (!Number.isInteger(concurrency) || concurrency < 1)
      throw new RangeError(`concurrency ${concurrency} is below 1`);
    checkHandler(handler);
    this.#start.renewManually = !renew;
    const run: Run = { handler, concurrency, running: new Set() };
    const ended = this.#work(run);
    this.#runs.set(run, ended);
    try {
      await ended;
    } finally {
      this.#runs.delete(run);
      if (this.#runs.size === 0) this.#onEnd();
    }
  }

  /** Takes no more records. {@link process} ends once the running handlers have. */
  stop(): void {
    this.#isStopped = true;
    for (const { stream } of this.#runs.keys()) stream?.wake();
  }

  /**
   * Stops, and returns what to wait for until the running handlers have ended and their records are settled.
   * @internal
   */
  drain(): Array<Promise<void>> {
    this.stop();
    return [...this.#runs.values()];
  }

  async #work(run: Run): Promise<void> {
    try {
      while (!this.#isStopped) await this.#connect(run);
    } catch (error) {
      if (run.running.size > 0) this.#connection.warn(`the worker ends after its running handlers: ${String(error)}`);
      throw error;
    } finally {
      await Promise.all(run.running);
    }
    if (this.#fault) throw this.#fault;
  }

  async #connect(run: Run): Promise<void> {
    const link = this.#connection.open();
    try {
      run.stream = link.streamWithHeartbeats(logService.Work);
      run.stream.send({ start: this.#start, credit: run.concurrency - run.running.size });
      await this.#serve(run.stream, run);
    } catch (error) {
      run.stream = undefined;
      if (!this.#retries.allows(known(error))) throw error;
      this.#connection.avoid(link);
      await this.#retries.pause("working", known(error));
    } finally {
      link.close();
    }
  }

  async #serve(stream: Stream, run: Run): Promise<void> {
    let lastReceivedId = 0;
    while (!this.#isStopped || run.running.size > 0) {
      await stream.changed(WAIT_MS);
      for (const delivery of this.#receive(stream)) {
        lastReceivedId = delivery.id;
        if (this.#isStopped) stream.send({ settle: [{ id: delivery.id, action: "WORK_ACTION_UNTRIED" }] });
        else if (!stream.failure) this.#begin(delivery, stream, run);
      }
      if (stream.hasEnded) throw new LograftError("UNAVAILABLE", "the broker ended the stream");
    }
    // Deliveries that are still on their way then cost no attempt.
    stream.send({ lastReceivedId });
    const deadline = performance.now() + CLOSE_TIMEOUT_MS;
    for (stream.finish(); !stream.hasEnded; this.#receive(stream)) {
      if (performance.now() > deadline)
        throw new LograftError("REQUEST_TIMED_OUT", "the last settlements were not answered");
      await stream.changed(WAIT_MS);
    }
  }

  #begin(delivery: WorkDelivery__Output, stream: Stream, run: Run): void {
    const handling: Promise<void> = this.#outcome(run.handler, delivery).then((settle) => {
      const credit = this.#isStopped ? 0 : 1;
      run.running.delete(handling);
      if (run.stream === stream) {
        stream.send({ settle: [{ ...settle, id: delivery.id }], credit });
      } else {
        const { topic, partition, offset } = delivery.record ?? {};
        this.#connection.warn(
          `${topic}-${partition}@${offset} is delivered again, because its stream ended before its handler`,
        );
        if (credit > 0) run.stream?.send({ credit });
      }
      run.stream?.wake();
    });
    run.running.add(handling);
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
    const { attempt } = delivery;
    const tracer = tracerOf(this.#connection);
    const handle = () => handler({ record, attempt });
    const work = tracer ? () => tracer.process(record, { group: this.#start.queue, attempt }, handle) : handle;
    const place = `${record.topic}-${record.partition}@${record.offset}`;
    const mark = new Mark();
    let settle: Settle = { action: "WORK_ACTION_ACK" };
    try {
      if (types.isGeneratorObject(await mark.run(work))) {
        this.#fault = new TypeError(NO_GENERATOR);
        this.stop();
        settle = { action: "WORK_ACTION_UNTRIED" };
      }
    } catch (error) {
      settle = this.#chosenBy(error) ?? this.#retry(`the handler failed on ${place}`, error);
    }
    const failure = await mark.takeSends();
    if (!failure) return settle;
    const retry = this.#retry(`a send of the handler of ${place} failed`, failure.error);
    return settle.action === "WORK_ACTION_RETRY" ? settle : retry;
  }

  /** Undefined for an ordinary error. */
  #chosenBy(error: unknown): Settle | undefined {
    try {
      if (error instanceof Reject) return { action: "WORK_ACTION_REJECT", reason: reasonOf(error.message) };
      if (!(error instanceof Retry)) return undefined;
      return { action: "WORK_ACTION_RETRY", reason: reasonOf(error.message), pauseMs: this.#pauseMs(error.afterMs) };
    } catch (unreadable) {
      return this.#retry("the error of a handler cannot be read", unreadable);
    }
  }

  #retry(what: string, error: unknown): Settle {
    this.#connection.warn(`${what}: ${textOf(error)}`);
    return { action: "WORK_ACTION_RETRY", reason: reasonOf(error) };
  }

  /** Undefined stands for the queue's own pause. */
  #pauseMs(after: unknown): number | undefined {
    const ms = typeof after === "string" && after.trim() !== "" ? Number(after) : after;
    if (typeof ms === "number" && Number.isFinite(ms))
      return Math.min(Math.max(0, Math.round(ms)), Number.MAX_SAFE_INTEGER);
    if (after !== undefined) {
      this.#connection.warn(
        `the pause ${inspect(after)} is no number of milliseconds, so the record is retried after the queue's own pause`,
      );
    }
    return undefined;
  }
}

/** A message takes only valid Unicode, and the cut may split a character. */
function reasonOf(thrown: unknown): string {
  return Buffer.from(textOf(thrown).slice(0, REASON_LENGTH)).toString();
}
