// What a Subscribe or Work stream sends as a heartbeat, and how often.

import { logService } from "./connection";
import type { SubscribeRequest } from "./generated/lograft/v1/SubscribeRequest";

// Proxies end streams that are silent for a minute, and brokers up to version 0.6.0 always wait for only 30 seconds.
const INTERVAL_MS_MAX = 5_000;

export function heartbeatIntervalMs(sessionTimeoutMs: number): number {
  return Math.min(sessionTimeoutMs / 6, INTERVAL_MS_MAX);
}

/**
 * An empty request, if the broker is known to take it. Brokers up to version 0.6.0 refuse it on a Subscribe stream, so
 * they get one byte of credit. Newer ones would take that for the application's progress.
 */
export function subscribeHeartbeat({ isBrokerNew }: { isBrokerNew: boolean }): SubscribeRequest {
  return isBrokerNew ? {} : { creditBytes: 1 };
}

/** The encoded heartbeat of a Subscribe or Work stream. */
export function heartbeatOf(path: string, firstResponse?: Buffer): Buffer {
  const { Subscribe } = logService;
  if (path !== Subscribe.path) return Buffer.alloc(0);
  const isBrokerNew = firstResponse !== undefined && Subscribe.responseDeserialize(firstResponse).started;
  return Subscribe.requestSerialize(subscribeHeartbeat({ isBrokerNew }));
}
