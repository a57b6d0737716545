// Watches how the application uses the iterator of a subscription.

import { findStream, PipedStreams, pumpAbove } from "./piped-streams";

/** What the iterator tells its subscription. */
export interface Loop {
  /** Is called in the async context of the code that reads an item. */
  enterBody(): void;
  /** The items go into these streams, which buffer them. */
  pipeInto(streams: PipedStreams): void;
  /** The application asks for items before it has handled the earlier ones, and the package cannot see when it has. */
  readsAhead(): void;
  /** Ends the wait for the next item. */
  stop(): void;
}

/**
 * Makes the generator's results tell the loop of the code that reads their value. A `for await` loop does that in its own
 * async context. Its first call of `next` would be too early, because that still shares the context with the caller of the
 * loop's function.
 */
export function watched<Item>(items: AsyncGenerator<Item, void>, loop: Loop): AsyncGenerator<Item, void> {
  const [next, leave, fail] = [items.next.bind(items), items.return.bind(items), items.throw.bind(items)];
  let isFirst = true;
  let seeksStream = false;
  let isWaiting = false;

  const onRead = (item: Item) => {
    loop.enterBody();
    if (!seeksStream) return;
    seeksStream = false;
    findStream(item, (stream) => {
      if (stream) loop.pipeInto(new PipedStreams(stream, () => loop.readsAhead()));
      else loop.readsAhead();
    });
  };
  const onResult = (result: IteratorResult<Item, void>) => {
    isWaiting = false;
    return result.done ? result : new WatchedResult(result.value, onRead);
  };

  items.next = function watchedNext() {
    const pump = isFirst ? pumpAbove(watchedNext) : undefined;
    seeksStream ||= pump === "direct";
    if (pump === "indirect" || isWaiting) loop.readsAhead();
    isFirst = false;
    isWaiting = true;
    return next().then(onResult);
  };
  // A generator would queue these behind a call of `next`, which waits for ever on a quiet topic.
  items.return = (value) => {
    if (isWaiting) loop.stop();
    return leave(value);
  };
  items.throw = (error) => {
    if (isWaiting) loop.stop();
    return fail(error);
  };
  return items;
}

class WatchedResult<Item> {
  readonly done = false;

  constructor(
    private readonly item: Item,
    private readonly onRead: (item: Item) => void,
  ) {}

  get value(): Item {
    this.onRead(this.item);
    return this.item;
  }
}
