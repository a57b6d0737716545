// How often a Subscribe or Work stream sends a heartbeat, which is an empty request.

// Proxies end streams that are silent for a minute.
const INTERVAL_MS_MAX = 5_000;

export function heartbeatIntervalMs(sessionTimeoutMs: number): number {
  return Math.min(sessionTimeoutMs / 6, INTERVAL_MS_MAX);
}
