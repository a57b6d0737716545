package io.lograft.broker.transport;

import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;

/** The broker that coordinates a key or leads a partition, or why there is none. */
public sealed interface LeaderLookupResult {
    record Found(BrokerId broker) implements LeaderLookupResult {}

    record Missing(Failure failure) implements LeaderLookupResult, FailedResult {
        public Missing(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }
}
