// Tells whether the calling code is part of a handler, which must not wait for its own end.

import { AsyncLocalStorage } from "node:async_hooks";

const scope = new AsyncLocalStorage<true>();
let running = 0;

export async function runAsHandler<Result>(handler: () => Result): Promise<Awaited<Result>> {
  running++;
  try {
    return await scope.run(true, handler);
  } finally {
    // An enabled scope slows down all promises of the process.
    if (--running === 0) scope.disable();
  }
}

export function isInHandler(): boolean {
  return scope.getStore() === true;
}
