// How long brokers wait for a client, and the client for its application.

import { LograftError } from "./errors";

/** The defaults of the options of the same names. */
export const DEFAULT_TIMEOUTS: Readonly<{ sessionTimeoutMs: number; maxPollIntervalMs: number }> = Object.freeze({
  sessionTimeoutMs: 30_000,
  maxPollIntervalMs: 300_000,
});

const TIMER_MS_MAX = 2 ** 31 - 1;

/** Returns whole milliseconds, or throws INVALID_CONFIG. */
export function checkedMs(option: string, ms: number, min: number, max: number): number {
  if (typeof ms === "number" && ms >= min && ms <= max) return Math.round(ms);
  throw new LograftError("INVALID_CONFIG", `${option} ${ms} is not a number from ${min} to ${max}`);
}

/** Waits for the promise, but no longer than the timeout. Returns false if the timeout came first. */
export async function within(timeoutMs: number, promise: Promise<unknown>): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<boolean>((resolve) => {
    if (timeoutMs <= TIMER_MS_MAX) timer = setTimeout(resolve, Math.max(0, timeoutMs), false);
  });
  try {
    return await Promise.race([promise.then(() => true), late]);
  } finally {
    clearTimeout(timer);
  }
}
