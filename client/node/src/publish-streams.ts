// The two calls that publish, behind one interface.

import { type Link, logService } from "./connection";
import type { PublishOneRequest } from "./generated/lograft/v1/PublishOneRequest";
import type { PublishResponse__Output } from "./generated/lograft/v1/PublishResponse";
import type { QueuedStream } from "./stream";

export interface PublishStream {
  send(producerName: string, firstSequence: number, records: PublishOneRequest[]): void;
  /** The results of the next records, if there are any. Throws the error with which the stream ended. */
  poll(): PublishResponse__Output[] | undefined;
  changed(timeoutMs: number): Promise<void>;
  wake(): void;
  hasEnded(): boolean;
}

export function inBatches(link: Link): PublishStream {
  const stream = link.stream(logService.PublishBatch);
  return {
    ...events(stream),
    send: (producerName, firstSequence, records) => stream.send({ producerName, firstSequence, records }),
    poll: () => stream.poll()?.results,
  };
}

/** For a broker of version 0.3.0 or older. */
export function oneByOne(link: Link): PublishStream {
  const stream = link.stream(logService.Publish);
  return {
    ...events(stream),
    send(producerName, firstSequence, records) {
      records.forEach((record, i) => stream.send({ ...record, producerName: i === 0 ? producerName : "", sequence: firstSequence + i }));
    },
    poll() {
      const result = stream.poll();
      return result && [result];
    },
  };
}

function events<Request, Response>(stream: QueuedStream<Request, Response>): Omit<PublishStream, "send" | "poll"> {
  return { changed: (timeoutMs) => stream.changed(timeoutMs), wake: () => stream.wake(), hasEnded: () => stream.hasEnded };
}
