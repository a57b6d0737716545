// Watches how the application uses the iterator of a subscription.

import { isCalledByStream } from "./stream-callers";

const READS_AHEAD =
  "a group cannot be read ahead, as by a stream, because records would be committed before they are handled; " +
  "use processBatches(), process() or a plain `for await` loop";
// The second call confirms the first item. A generator that waits before its loop hides a stream from the first.
const CHECKED_CALLS = 2;

/** What the iterator tells its subscription. */
export interface Loop {
  /** Whether asking for an item confirms the one before it, so that the application must not read ahead. */
  readonly confirms: boolean;
  /** Is called in the async context of the code that reads an item. */
  enterBody(): void;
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
  let callCount = 0;
  let isWaiting = false;

  const onRead = () => loop.enterBody();
  const onResult = (result: IteratorResult<Item, void>) => {
    isWaiting = false;
    return result.done ? result : new WatchedResult(result.value, onRead);
  };
  const onFailure = (error: unknown) => {
    isWaiting = false;
    throw error;
  };

  items.next = () => {
    const readsAhead = loop.confirms && (isWaiting || (callCount++ < CHECKED_CALLS && isCalledByStream()));
    if (readsAhead) return items.throw(new TypeError(READS_AHEAD));
    isWaiting = true;
    return next().then(onResult, onFailure);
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
    private readonly onRead: () => void,
  ) {}

  get value(): Item {
    this.onRead();
    return this.item;
  }
}
