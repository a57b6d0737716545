// Notices a failure that the application has passed on to a promise that nothing awaits, as with an unawaited Promise.all.

import { setImmediate as nextTurn } from "node:timers/promises";

let reported: Promise<boolean> | undefined;

/**
 * Whether Node.js reports any error as unhandled in this turn of the event loop. By default that ends the process.
 * The errors are not compared, because the application may have wrapped or replaced the failure.
 */
export function hasUnhandledError(): Promise<boolean> {
  return (reported ??= watchTurn());
}

async function watchTurn(): Promise<boolean> {
  let isReported = false;
  const note = () => void (isReported = true);
  // A first listener for rejections would keep Node.js from ending the process.
  if (process.listenerCount("unhandledRejection") > 0) process.on("unhandledRejection", note);
  process.on("uncaughtExceptionMonitor", note);
  await nextTurn();
  process.off("unhandledRejection", note).off("uncaughtExceptionMonitor", note);
  reported = undefined;
  return isReported;
}
