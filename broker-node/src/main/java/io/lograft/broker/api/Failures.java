package io.lograft.broker.api;

import io.lograft.broker.access.Refusal;
import io.lograft.metadata.command.CommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.Failure;
import io.lograft.wire.ErrorCodes;

/** Failures of a part of a reply. */
public final class Failures {
    private Failures() {}

    /** One failure. */
    public static Failure of(ErrorCode code, String message) {
        return ErrorCodes.failure(code, message);
    }

    /** What the controller refused. */
    public static Failure of(CommandReply refusal) {
        return of(refusal.error(), refusal.message());
    }

    /** What the caller may not do. */
    public static Failure of(Refusal refusal) {
        return of(refusal.code(), refusal.message());
    }
}
