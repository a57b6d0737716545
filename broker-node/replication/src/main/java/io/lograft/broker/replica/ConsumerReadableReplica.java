package io.lograft.broker.replica;

import io.lograft.model.BrokerId;

/**
 * A replica of a partition from which consumers may fetch.
 *
 * @param logStartOffset the replica has no records below this offset
 */
public record ConsumerReadableReplica(BrokerId broker, long logStartOffset) {}
