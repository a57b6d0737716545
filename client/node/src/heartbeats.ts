// What a Subscribe or Work stream sends as a heartbeat, and how often.

import { logService } from "./connection";

// Proxies end streams that are silent for a minute, and brokers up to version 0.6.0 always wait for only 30 seconds.
const INTERVAL_MS_MAX = 5_000;

export function heartbeatIntervalMs(sessionTimeoutMs: number): number {
  return Math.min(sessionTimeoutMs / 6, INTERVAL_MS_MAX);
}

/**
 * An empty request, if the broker is known to take it. Brokers up to version 0.6.0 refuse it on a Subscribe stream, so
 * they get one byte of credit. Newer ones would take that for the application's progress.
 */
export function heartbeatOf(path: string, firstResponse?: Buffer): Buffer {
  const { Subscribe } = logService;
  const takesEmpty = path !== Subscribe.path || (firstResponse && Subscribe.responseDeserialize(firstResponse).started);
  return takesEmpty ? Buffer.alloc(0) : Subscribe.requestSerialize({ creditBytes: 1 });
}
