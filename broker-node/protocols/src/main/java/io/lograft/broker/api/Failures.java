package io.lograft.broker.api;

import io.lograft.metadata.command.CommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.wire.ErrorCodes;

/** Failures of a part of a reply. */
public final class Failures {
    private Failures() {}

    /** One failure. */
    public static io.lograft.proto.v1.Failure of(ErrorCode code, String message) {
        return ErrorCodes.failure(code, message);
    }

    /** A refusal by the controller. */
    public static io.lograft.proto.v1.Failure of(CommandReply refusal) {
        return of(refusal.error(), refusal.message());
    }

    /** Encodes a failure with all its data. */
    public static io.lograft.proto.v1.Failure of(Failure refusal) {
        return ErrorCodes.failure(refusal);
    }
}
