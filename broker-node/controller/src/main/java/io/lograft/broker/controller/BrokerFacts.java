package io.lograft.broker.controller;

import io.lograft.metadata.ratis.VoterSet;
import io.lograft.proto.v1.ProbeResponse;
import java.util.concurrent.CompletableFuture;

/** The facts that the controller's service reports about its own broker. Safe for use by several threads. */
public interface BrokerFacts {

    /** The identity of this process. */
    ProbeResponse identity();

    /** Completes once this broker's metadata have that index. A caller that gives up cancels it. */
    CompletableFuture<Void> whenCaughtUp(long index);

    /** The voters as this broker's session has heard of them last. */
    VoterSet knownVoters();
}
