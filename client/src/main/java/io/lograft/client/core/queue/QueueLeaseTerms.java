package io.lograft.client.core.queue;

/**
 * The lease duration, renewability and retention that a leader reports to a queue worker for one partition.
 *
 * @param retentionMs of the topic; -1 for none
 */
public record QueueLeaseTerms(int leaseMs, boolean isRenewable, long retentionMs) {}
