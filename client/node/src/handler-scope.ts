// Tells whether the calling code is part of a handler or of a loop's body, which must not wait for its own end.

import { AsyncLocalStorage } from "node:async_hooks";

/** A handler, or the body of a loop for one record. Timers that a body has set keep its mark after it is over. */
interface Mark {
  isOver: boolean;
  outer?: Mark;
}

const scope = new AsyncLocalStorage<Mark>();
let users = 0;

export async function runAsHandler<Result>(handler: () => Result): Promise<Awaited<Result>> {
  users++;
  try {
    return await scope.run({ isOver: false }, handler);
  } finally {
    release();
  }
}

/** Marks the bodies of one `for await` loop. */
export class LoopScope {
  #mark?: Mark;

  /**
   * Makes the generator's results mark the code that reads their value. A loop does that in its own async context. Its first
   * call of `next` would be too early, because that still shares the context with the caller of the loop's function.
   */
  attach<Item>(items: AsyncGenerator<Item, void>): AsyncGenerator<Item, void> {
    const next = items.next.bind(items);
    const marking = (result: IteratorResult<Item, void>) =>
      result.done ? result : new MarkingResult(result.value, this);
    items.next = () => {
      if (this.#mark) this.#mark.isOver = true;
      return next().then(marking);
    };
    return items;
  }

  enterBody(): void {
    if (this.#mark) this.#mark.isOver = true;
    else users++;
    this.#mark = { isOver: false, outer: currentMark() };
    scope.enterWith(this.#mark);
  }

  end(): void {
    if (!this.#mark) return;
    this.#mark.isOver = true;
    this.#mark = undefined;
    release();
  }
}

class MarkingResult<Item> {
  readonly done = false;

  constructor(
    private readonly item: Item,
    private readonly loop: LoopScope,
  ) {}

  get value(): Item {
    this.loop.enterBody();
    return this.item;
  }
}

export function isInHandler(): boolean {
  return currentMark() !== undefined;
}

function currentMark(): Mark | undefined {
  let mark = scope.getStore();
  while (mark?.isOver) mark = mark.outer;
  return mark;
}

function release(): void {
  // An enabled scope slows down all promises of the process.
  if (--users === 0) scope.disable();
}
