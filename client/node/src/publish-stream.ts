import { findTopics } from "./admin";
import { type Link, logService } from "./connection";
import { LograftError, refusesStream } from "./errors";
import type { PublishBatchResponse__Output as Response } from "./generated/lograft/v1/PublishBatchResponse";
import type { TopicDescription__Output as Topic } from "./generated/lograft/v1/TopicDescription";
import { BATCH_RECORDS, type Request } from "./send-window";
import type { QueuedStream } from "./stream";

const WAIT_MS = 60_000;

/** Is told nothing once the stream is closed. */
export interface Listener {
  answered(response: Response): void;
  described(topics: Topic[]): void;
  failed(error: unknown): void;
}

/** The calls of a publisher at one broker. It owns its link. */
export class PublishStream {
  /** True if the broker did not admit the stream, so that it has written nothing. */
  wasRefused = false;
  isDescribing = false;
  /** After a failure the stream may refuse that partition for good, so further records take a new one. */
  isSpent = false;
  toRetry?: LograftError;
  #send?: (request: Request, producerName: string) => void;
  #wake = () => {};
  #isClosed = false;

  constructor(
    readonly link: Link,
    private readonly takesBatches: boolean,
    private readonly producerName: string,
    private readonly listener: Listener,
  ) {}

  send(request: Request): void {
    const producerName = this.#send ? "" : this.producerName;
    this.#send ??= this.takesBatches ? this.#inBatches() : this.#oneByOne();
    this.#send(request, producerName);
  }

  describe(names: string[]): void {
    this.isDescribing = true;
    findTopics(this.link, names)
      .then((topics) => {
        this.isDescribing = false;
        if (!this.#isClosed) this.listener.described(topics);
      })
      .catch((error) => this.#isClosed || this.listener.failed(error));
  }

  close(): void {
    this.#isClosed = true;
    this.#wake();
    this.link.close();
  }

  #inBatches() {
    const stream = this.link.stream(logService.PublishBatch);
    void this.#receive(stream, (response) => response);
    return (request: Request, producerName: string) =>
      stream.send({ ...request, producerName, partialResponses: true });
  }

  /** For a broker of version 0.3.0 or older. */
  #oneByOne() {
    const stream = this.link.stream(logService.Publish);
    void this.#receive(stream, (result) => ({
      correlationId: Math.floor(result.correlationId / BATCH_RECORDS),
      results: [{ ...result, correlationId: result.correlationId % BATCH_RECORDS }],
      failedCount: result.failure ? 1 : 0,
      pendingCount: 0,
    }));
    return ({ correlationId, firstSequence, records }: Request, name: string) =>
      records.forEach((record, i) =>
        stream.send({
          ...record,
          correlationId: correlationId * BATCH_RECORDS + i,
          producerName: i === 0 ? name : "",
          sequence: firstSequence + i,
        }),
      );
  }

  async #receive<Sent, Received>(
    stream: QueuedStream<Sent, Received>,
    asBatch: (received: Received) => Response,
  ): Promise<void> {
    let isAnswered = false;
    this.#wake = () => stream.wake();
    try {
      for (await stream.changed(WAIT_MS); !this.#isClosed; await stream.changed(WAIT_MS)) {
        for (let received = stream.poll(); received; received = stream.poll()) {
          const response = asBatch(received);
          isAnswered = true;
          this.isSpent ||= response.failedCount > 0;
          this.listener.answered(response);
        }
        if (stream.hasEnded) throw new LograftError("UNAVAILABLE", `${this.link.address} ended the stream`);
      }
    } catch (error) {
      this.wasRefused = !isAnswered && refusesStream(error);
      this.listener.failed(error);
    }
  }
}
