package io.lograft.broker.controller;

import io.lograft.metadata.ratis.VoterSet;
import io.lograft.proto.v1.ProbeResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The local broker's identity, metadata progress and known voters, which the controller's gRPC service reports to other
 * brokers. Thread-safe.
 */
public interface LocalBrokerInfo {

    /** The identity of this process. */
    ProbeResponse identity();

    /** Completes once this broker's metadata have that index. A caller that gives up cancels it. */
    CompletableFuture<Void> whenCaughtUp(long index);

    /** Returns the voters that this broker's session last received. */
    VoterSet knownVoters();
}
