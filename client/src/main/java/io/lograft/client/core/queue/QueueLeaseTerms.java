package io.lograft.client.core.queue;

/**
 * The terms that a partition leader reports to a queue worker: how long a lease on a record lasts, whether it can be
 * renewed, and the topic's retention.
 *
 * @param retentionMs the topic's retention time; -1 for none
 * @param receiptSuffix follows the member's id in a receipt, and binds it to the topic's id and incarnation
 */
public record QueueLeaseTerms(int leaseMs, boolean isRenewable, long retentionMs, String receiptSuffix) {}
