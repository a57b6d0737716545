// The options of a subscription, and what they become in the first message of its streams.

import { INITIAL_BYTES } from "./credit";
import type { _lograft_v1_SubscribeRequest_Start as Start } from "./generated/lograft/v1/SubscribeRequest";
import type { Position, TopicPartition } from "./records";
import { checkedMs, DEFAULT_TIMEOUTS } from "./timeouts";

const RESETS = {
  earliest: "OFFSET_RESET_EARLIEST",
  latest: "OFFSET_RESET_LATEST",
  error: "OFFSET_RESET_ERROR",
} as const;
export const POLL_INTERVAL_MS_MAX = 86_400_000;

/** Runs between records. A promise that it returns is awaited. */
export type RebalanceCallback = (partitions: TopicPartition[]) => unknown;

export interface SubscribeOptions {
  /** Shares the partitions with the group's other members, and commits offsets. */
  group?: string;
  /** With a group, also reads the topics whose whole name matches (RE2 syntax). */
  pattern?: string;
  /** Where to begin in a partition without a committed offset or a position. Default: "earliest". */
  start?: "earliest" | "latest" | "error" | Date;
  /** Without a group, the first offsets. */
  positions?: readonly Position[];
  /** Also reads the records of open and aborted transactions. */
  uncommitted?: boolean;
  /** Ends the loop at the ends that the partitions have when reading begins. */
  untilEnd?: boolean;
  /** Ends the loop once it has waited this long for a record. */
  idleTimeoutMs?: number;
  /** How much the broker may send ahead. By default that grows with the link, from 1 MiB to 16 MiB. */
  bufferBytes?: number;
  /**
   * With a group, how long you may take for a record or a batch before the partitions go to other members. The default is
   * 300,000, and grows if a single record takes longer.
   */
  maxPollIntervalMs?: number;
  /** How long a rebalance waits for the record that you are handling. Default: `maxPollIntervalMs`. At most 60,000 if you set it. */
  releaseTimeoutMs?: number;
  /** Is called before the first record of new partitions. You may seek and pause here. */
  onAssign?: RebalanceCallback;
  /** With a group, is called before partitions are given up, also when the subscription ends. You may commit here. */
  onRevoke?: RebalanceCallback;
  /** With a group, is called for partitions that other members may already be reading. Commits for them are refused. */
  onLost?: RebalanceCallback;
  /** Stops the subscription, as {@link Subscription.stop} does. */
  signal?: AbortSignal;
}

export function checkOptions(options: SubscribeOptions): void {
  const { group, start = "earliest", maxPollIntervalMs, idleTimeoutMs } = options;
  if (!(start instanceof Date ? start.getTime() >= 0 : start in RESETS))
    throw new TypeError("start is earliest, latest, error or a Date since 1970");
  if (idleTimeoutMs !== undefined) checkedMs("idleTimeoutMs", idleTimeoutMs, 0, Infinity);
  if (maxPollIntervalMs !== undefined) checkedMs("maxPollIntervalMs", maxPollIntervalMs, 1, POLL_INTERVAL_MS_MAX);
  for (const name of ["onAssign", "onRevoke", "onLost"] as const) {
    if (options[name] !== undefined && typeof options[name] !== "function")
      throw new TypeError(`${name} is no function`);
  }
  if (!group && maxPollIntervalMs !== undefined) throw new TypeError("maxPollIntervalMs needs a group");
}

/** Infinity without a group, because no other member waits. */
export function pollIntervalMs({
  group,
  maxPollIntervalMs = DEFAULT_TIMEOUTS.maxPollIntervalMs,
}: SubscribeOptions): number {
  return group ? Math.round(maxPollIntervalMs) : Infinity;
}

export function startOf(options: SubscribeOptions): Start {
  const { group, pattern, start = "earliest", uncommitted, untilEnd, bufferBytes, releaseTimeoutMs } = options;
  return {
    group,
    topicPattern: pattern,
    ...(start instanceof Date ? { startTimeMs: start.getTime() } : { offsetReset: RESETS[start] }),
    resolvePositions: start === "latest",
    untilEnd,
    isolation: uncommitted ? "ISOLATION_LEVEL_UNCOMMITTED" : "ISOLATION_LEVEL_COMMITTED",
    creditBytes: bufferBytes ?? INITIAL_BYTES,
    releaseTimeoutMs: group ? (releaseTimeoutMs ?? 0) : 0,
    warnings: true,
    reportStart: true,
    acceptsPackedRecords: true,
  };
}
