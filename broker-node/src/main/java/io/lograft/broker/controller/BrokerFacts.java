package io.lograft.broker.controller;

import io.lograft.metadata.ratis.VoterSet;
import io.lograft.proto.v1.ProbeResponse;

/** The facts that the controller's service reports about its own broker. Safe for use by several threads. */
public interface BrokerFacts {

    /** The identity of this process. */
    ProbeResponse identity();

    /** The voters as this broker's session has heard of them last. */
    VoterSet knownVoters();
}
