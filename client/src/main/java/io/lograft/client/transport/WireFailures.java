package io.lograft.client.transport;

import io.lograft.model.Failure;
import io.lograft.wire.ErrorCodes;

/** Reads the failures that brokers put into their answers. */
public final class WireFailures {
    private WireFailures() {}

    public static Failure read(io.lograft.proto.v1.Failure failure) {
        return new Failure(ErrorCodes.fromProto(failure.getCode()), failure.getMessage());
    }
}
