package io.lograft.broker.replica;

import io.lograft.model.BrokerId;

/**
 * A replica that serves consumers.
 *
 * @param logStartOffset the replica has no records below this offset
 */
public record ReadReplica(BrokerId broker, long logStartOffset) {}
