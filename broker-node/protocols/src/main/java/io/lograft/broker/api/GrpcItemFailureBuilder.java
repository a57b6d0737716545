package io.lograft.broker.api;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.wire.ErrorCodes;

/** Builds the protobuf {@code Failure} that reports the error of one item in a gRPC response. */
public final class GrpcItemFailureBuilder {
    private GrpcItemFailureBuilder() {}

    /** Builds a failure from an error code and a message. */
    public static io.lograft.proto.v1.Failure of(ErrorCode code, String message) {
        return ErrorCodes.failure(code, message);
    }

    /** Converts the controller's rejection of a command. */
    public static io.lograft.proto.v1.Failure of(MetadataCommandReply refusal) {
        return of(refusal.error(), refusal.message());
    }

    /** Encodes a failure with all its data. */
    public static io.lograft.proto.v1.Failure of(Failure refusal) {
        return ErrorCodes.failure(refusal);
    }
}
