import { findTopics } from "./admin";
import { type Connection, type Link, logService, Retries } from "./connection";
import { LograftError, ofFailure } from "./errors";
import { tracked } from "./handler-scope";
import { murmur2 } from "./partitioner";
import { type Message, sizeToPublish, toWire } from "./records";
import { SequencedOutbox, type SequencedPublished } from "./sequenced-outbox";
import { within } from "./timeouts";
import { endedBy, type Send, tracerOf } from "./tracing";

const NAME_LENGTH_MAX = 249;
const TICK_MS = 100;
// An open stream keeps the process alive, and a proxy would end it, so an idle one is closed.
const IDLE_MS = 5_000;
// A broker answers each record within 30 seconds, if only with a failure.
const SILENT_MS = 45_000;
// After this time a topic is described again, to learn of added partitions.
const REFRESH_MS = 10_000;

export interface SequencedMessage extends Message {
  /** At least 1, and above that of the producer's previous record. Gaps are allowed. */
  sequence: number;
}

/**
 * Writes records once for each sequence, through the failures of brokers and across processes. Resend records in the same
 * order, with the same topic, partition and key.
 *
 * A record that is itself at fault, such as one that is too large, fails alone. Any other failure that outlasts the
 * retries fails this record and all later ones, so that none is skipped.
 */
export class NamedProducer {
  readonly #connection: Connection;
  readonly #name: string;
  readonly #timeoutMs: number;
  readonly #outbox: SequencedOutbox;
  readonly #retries: Retries;
  readonly #onEnd: () => void;
  readonly #topics = new Map<string, { partitionCount: number; describedAt: number }>();
  #isSending = false;
  #link?: Link;
  /** The first failure of a record since the last flush. */
  #unreported?: Error;
  #wake = () => {};
  #isClosed = false;

  /** @internal */
  constructor(
    connection: Connection,
    name: string,
    limits: { timeoutMs: number; bufferBytes: number },
    onEnd: () => void,
  ) {
    if (typeof name !== "string" || name.length < 1 || name.length > NAME_LENGTH_MAX) {
      throw new TypeError(`a producer's name has 1 to ${NAME_LENGTH_MAX} characters`);
    }
    this.#connection = connection;
    this.#name = name;
    this.#timeoutMs = limits.timeoutMs;
    this.#outbox = new SequencedOutbox(limits.bufferBytes);
    this.#retries = new Retries(connection.warn);
    this.#onEnd = onEnd;
  }

  /** Writes a record, unless its sequence was written before. You need not wait for one record before the next. */
  publish(message: SequencedMessage): Promise<SequencedPublished> {
    return tracked(this.#publish(message));
  }

  #publish(message: SequencedMessage): Promise<SequencedPublished> {
    let send = undefined as Send | undefined;
    const result = new Promise<SequencedPublished>((resolve, reject) => {
      if (this.#isClosed) throw new Error("the producer is closed");
      const fail = (error: Error) => {
        this.#unreported ??= error;
        reject(error);
      };
      try {
        const record = toWire(message);
        send = tracerOf(this.#connection)?.startSend(record);
        const size = sizeToPublish(record);
        const queued = { sequence: message.sequence, record, size, at: performance.now(), resolve, reject: fail };
        if (!this.#outbox.add(queued))
          return reject(this.#outbox.refusal ?? new LograftError("BUSY", "the buffer is full"));
      } catch (error) {
        return fail(error as Error);
      }
      if (!this.#isSending) void this.#sendAll();
      this.#wake();
    });
    return send ? endedBy([send], result, (place) => [place]) : result;
  }

  /**
   * Waits for the records that were published so far, and throws the first failure since the last flush. It also throws
   * if the producer has failed, and until the records that were refused with BUSY are resent.
   */
  async flush(): Promise<void> {
    await this.settled();
    const failure = this.#unreported ?? this.#outbox.failure ?? this.#outbox.refusal;
    this.#unreported = undefined;
    if (failure) throw failure;
  }

  /**
   * Waits for the records that were published so far, and leaves their failures to the application's next flush.
   * @internal
   */
  async settled(): Promise<void> {
    await this.#outbox.settled();
  }

  /**
   * Takes no more records, and flushes.
   *
   * @param options.timeoutMs the records that are not acknowledged after this time fail.
   */
  async close({ timeoutMs = Infinity }: { timeoutMs?: number } = {}): Promise<void> {
    await this.end(timeoutMs);
    await this.flush();
  }

  /**
   * Closes, and leaves the failures to the application's next flush.
   * @internal
   */
  async end(timeoutMs: number): Promise<void> {
    this.#isClosed = true;
    if (!(await within(timeoutMs, this.settled()))) this.#giveUp("OUTCOME_UNKNOWN", "the producer was closed");
    this.#wake();
    this.#onEnd();
    await this.settled();
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    const warnOfExit = () => {
      const { count } = this.#outbox;
      if (count > 0)
        this.#connection.warn(
          `the process exits, and ${count} records of producer '${this.#name}' are not acknowledged`,
        );
    };
    let cause = "";
    const deadlines = setInterval(() => {
      if (performance.now() - (this.#outbox.oldest?.at ?? Infinity) < this.#timeoutMs) return;
      this.#giveUp("OUTCOME_UNKNOWN", `a record was not acknowledged within ${this.#timeoutMs} ms${cause}`);
    }, TICK_MS);
    process.on("exit", warnOfExit);
    do {
      const error = await this.#useLink();
      cause = error ? ` (${error.message})` : "";
      if (!error || this.#outbox.count === 0) continue;
      if (this.#retries.allows(error)) await this.#retries.pause("publishing", error);
      else this.#giveUp(error.code, error.message.slice(error.code.length + 2));
    } while (this.#outbox.count > 0);
    process.off("exit", warnOfExit);
    clearInterval(deadlines);
    this.#isSending = false;
  }

  /** Sends records at one broker until it is idle. Returns the failure that came before that, if any. */
  async #useLink(): Promise<LograftError | undefined> {
    try {
      await this.#serve((this.#link = this.#connection.open()));
      return undefined;
    } catch (thrown) {
      const error = thrown instanceof LograftError ? thrown : new LograftError("INTERNAL", String(thrown));
      if (this.#link && error.retriable && this.#outbox.count > 0) this.#connection.avoid(this.#link);
      return error;
    } finally {
      this.#link?.close();
      this.#outbox.onStreamEnd();
    }
  }

  async #serve(link: Link): Promise<void> {
    const outbox = this.#outbox;
    const stream = link.stream(logService.Publish);
    let producerName = this.#name;
    let heardAt = performance.now();
    this.#wake = () => stream.wake();
    while (outbox.count > 0 || (!this.#isClosed && performance.now() - heardAt < IDLE_MS)) {
      for (let queued = outbox.take(); queued; queued = outbox.take()) {
        const { topic = "", record } = queued.record;
        // The partition is chosen as a broker would, but only once, so that a resent record keeps it if the topic has grown.
        // Without a key the broker chooses by the name and the sequence.
        if (record?.key) {
          queued.record.partition ??=
            murmur2(record.key as Buffer) % (this.#knownCount(topic) ?? (await this.#describe(link, topic)));
        }
        stream.send({ topic, partition: queued.record.partition, record, sequence: queued.sequence, producerName });
        producerName = "";
      }
      await stream.changed(TICK_MS);
      for (let result = stream.poll(); result && !outbox.failure; result = stream.poll()) {
        outbox.onResult(result);
        this.#retries.succeeded();
        heardAt = performance.now();
      }
      if (stream.hasEnded) throw new LograftError("UNAVAILABLE", `${link.address} ended the stream`);
      if (performance.now() - heardAt >= SILENT_MS)
        throw new LograftError("REQUEST_TIMED_OUT", `${link.address} answered nothing for ${SILENT_MS} ms`);
    }
  }

  /** The number of a topic's partitions, unless it is time to describe the topic. */
  #knownCount(topic: string): number | undefined {
    const known = this.#topics.get(topic);
    return known && performance.now() - known.describedAt < REFRESH_MS ? known.partitionCount : undefined;
  }

  async #describe(link: Link, topic: string): Promise<number> {
    const [{ failure, partitions }] = await findTopics(link, [topic]);
    if (failure) throw ofFailure(failure);
    this.#topics.set(topic, { partitionCount: partitions.length, describedAt: performance.now() });
    return partitions.length;
  }

  #giveUp(code: string, cause: string): void {
    if (this.#outbox.count === 0) return;
    this.#connection.warn(`producer '${this.#name}' has failed: ${this.#outbox.giveUp(code, cause).message}`);
    this.#link?.close();
  }
}
