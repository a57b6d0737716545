package io.lograft.broker.coordinator;

import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;

/** The broker that coordinates a key, or why there is none. */
public sealed interface CoordinatorLocation {
    record Found(BrokerId broker) implements CoordinatorLocation {}

    record Missing(ErrorCode code, String message) implements CoordinatorLocation {}
}
