package io.lograft.broker.queue;

import io.lograft.model.Backoff;

/**
 * The settings by which each partition of a queue delivers, retries and dead-letters its records.
 *
 * @param leasesMax how many records of a partition the consumers may hold (lease) at a time
 * @param openMax how many unfinished records and keys a partition keeps in memory
 * @param deadLetterTopic the topic for records that have failed permanently; empty if such records are only counted
 */
public record QueueDeliverySettings(
        QueueScanSettings rules,
        Retries retries,
        int leaseMs,
        boolean allowsRenewal,
        int leasesMax,
        int openMax,
        String deadLetterTopic) {

    /** The limit of delivery attempts, and the backoff between them. */
    public record Retries(int attemptsMax, long backoffMs, long backoffMsMax) {

        /** Returns the backoff, which doubles with each failed attempt. */
        public long backoffAfterMs(int failedAttempts) {
            return new Backoff(backoffMs, Math.max(backoffMs, backoffMsMax)).delayMs(failedAttempts);
        }
    }
}
