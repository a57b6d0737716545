// Notices a failure that the application has passed on to a promise that nothing awaits, as with an unawaited Promise.all.

import { setImmediate as nextTurn } from "node:timers/promises";

let reported: Promise<Set<unknown>> | undefined;

/** Whether Node.js reports the error as unhandled in this turn of the event loop. By default that ends the process. */
export async function staysUnhandled(error: unknown): Promise<boolean> {
  return (await (reported ??= reportsOfTurn())).has(error);
}

async function reportsOfTurn(): Promise<Set<unknown>> {
  const errors = new Set<unknown>();
  const note = (error: unknown) => void errors.add(error);
  // A first listener for rejections would keep Node.js from ending the process.
  if (process.listenerCount("unhandledRejection") > 0) process.on("unhandledRejection", note);
  process.on("uncaughtExceptionMonitor", note);
  await nextTurn();
  process.off("unhandledRejection", note).off("uncaughtExceptionMonitor", note);
  reported = undefined;
  return errors;
}
