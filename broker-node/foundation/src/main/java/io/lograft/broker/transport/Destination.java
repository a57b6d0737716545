package io.lograft.broker.transport;

import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;

/** The broker that coordinates a key or leads a partition, or why there is none. */
public sealed interface Destination {
    record Found(BrokerId broker) implements Destination {}

    record Missing(ErrorCode code, String message) implements Destination {}
}
