package io.lograft.wire;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.HashMap;
import java.util.Map;

/** Converts between {@link ErrorCode} and the enum of {@code common.proto}, which have the same numbers. */
public final class ErrorCodes {
    private static final Map<Integer, ErrorCode> BY_NUMBER = byNumber();

    private ErrorCodes() {}

    public static io.lograft.proto.v1.ErrorCode toProto(ErrorCode code) {
        return io.lograft.proto.v1.ErrorCode.forNumber(code.number());
    }

    /** A code that this version does not know is read as {@link ErrorCode#INTERNAL}. */
    public static ErrorCode fromProto(io.lograft.proto.v1.ErrorCode code) {
        if (code == io.lograft.proto.v1.ErrorCode.UNRECOGNIZED) {
            return ErrorCode.INTERNAL;
        }
        return BY_NUMBER.getOrDefault(code.getNumber(), ErrorCode.INTERNAL);
    }

    /** The name in the .proto file, which is the reason in a status. */
    public static String reason(ErrorCode code) {
        return toProto(code).name();
    }

    private static Map<Integer, ErrorCode> byNumber() {
        Map<Integer, ErrorCode> codes = new HashMap<>();
        for (ErrorCode code : ErrorCode.values()) {
            codes.put(code.number(), code);
        }
        return codes;
    }

    /** Builds the Protobuf failure for a response. */
    public static io.lograft.proto.v1.Failure failure(ErrorCode code, String message) {
        return failure(new Failure(code, message));
    }

    /** Encodes a failure with all its data. */
    public static io.lograft.proto.v1.Failure failure(Failure failure) {
        return io.lograft.proto.v1.Failure.newBuilder()
                .setCode(toProto(failure.code()))
                .setMessage(failure.message())
                .setReason(wireReason(failure))
                .setRemedy(failure.remedy().wireName())
                .setLimit(failure.limit())
                .putAllDetails(failure.details())
                .build();
    }

    /** Decodes a failure. */
    public static Failure read(io.lograft.proto.v1.Failure sent) {
        return new Failure(
                fromProto(sent.getCode()),
                sent.getMessage(),
                sent.getReason().isEmpty() ? sent.getMessage() : sent.getReason(),
                Failure.Remedy.ofWireName(sent.getRemedy()),
                sent.getLimit(),
                sent.getDetailsMap());
    }

    /** Returns the reason to send, which is empty if it would only repeat the message. */
    static String wireReason(Failure failure) {
        return failure.reason().equals(failure.message()) ? "" : failure.reason();
    }
}
