package io.lograft.broker.service;

import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;

/** Creates values of {@code ProduceBatchDispatcher} for tests, with defaults for the parts that a test does not care about. */
public final class ProduceBatchDispatcherFixture {
    private ProduceBatchDispatcherFixture() {}

    /** Creates the environment of a broker on which no topic has schema validation. */
    public static ProduceBatchDispatcher.Environment environment(
            LocalReplicaRegistry partitions, PartitionLeaderLookup leaderLookup, EventLoopGroup codecs) {
        return new ProduceBatchDispatcher.Environment(partitions, leaderLookup, codecs, () -> {
            throw new IllegalStateException("this broker has no schema registry");
        });
    }
}
