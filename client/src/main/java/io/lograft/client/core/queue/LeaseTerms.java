package io.lograft.client.core.queue;

/**
 * What a leader says about the leases of one partition.
 *
 * @param retentionMs of the topic; -1 for none
 */
public record LeaseTerms(int leaseMs, boolean isRenewable, long retentionMs) {}
