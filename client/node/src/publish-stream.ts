import { findTopics } from "./admin";
import { type Link, logService } from "./connection";
import { LograftError, refusesStream } from "./errors";
import type { PublishBatchRequest } from "./generated/lograft/v1/PublishBatchRequest";
import type { PublishBatchResponse__Output as Response } from "./generated/lograft/v1/PublishBatchResponse";
import type { TopicDescription__Output as Topic } from "./generated/lograft/v1/TopicDescription";
import type { Request } from "./send-window";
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
  #stream?: QueuedStream<PublishBatchRequest, Response>;
  #isClosed = false;

  constructor(
    readonly link: Link,
    private readonly producerName: string,
    private readonly listener: Listener,
  ) {}

  send(request: Request): void {
    const producerName = this.#stream ? "" : this.producerName;
    if (!this.#stream) {
      this.#stream = this.link.stream(logService.PublishBatch);
      void this.#receive(this.#stream);
    }
    this.#stream.send({ ...request, producerName, partialResponses: true });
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
    this.#stream?.wake();
    this.link.close();
  }

  async #receive(stream: QueuedStream<PublishBatchRequest, Response>): Promise<void> {
    let isAnswered = false;
    try {
      for (await stream.changed(WAIT_MS); !this.#isClosed; await stream.changed(WAIT_MS)) {
        for (let response = stream.poll(); response; response = stream.poll()) {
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
