package io.lograft.wire;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The error of a whole gRPC call, as reported by the server or by gRPC itself.
 *
 * @param message one sentence with the values that matter
 * @param details the values by name, where the other side sent them
 */
public record RemoteError(ErrorCode code, String message, Map<String, String> details) {
    private static final String REASON = "reason";
    private static final String REMEDY = "remedy";
    private static final String LIMIT = "limit";

    public RemoteError {
        details = Map.copyOf(details);
    }

    /** Returns the metadata of the {@code ErrorInfo} that carries this failure. */
    static Map<String, String> detailsOf(Failure failure) {
        Map<String, String> details = new HashMap<>(failure.details());
        details.put(REASON, ErrorCodes.wireReason(failure));
        details.put(REMEDY, failure.remedy().wireName());
        details.put(LIMIT, failure.limit());
        details.values().removeIf(String::isEmpty);
        return details;
    }

    /** Returns this error as a failure, whose reason, remedy and limit come from the details. */
    public Failure failure() {
        Map<String, String> others = new HashMap<>(details);
        others.keySet().removeAll(Set.of(REASON, REMEDY, LIMIT));
        return new Failure(
                code,
                message,
                details.getOrDefault(REASON, message),
                Failure.Remedy.ofWireName(details.get(REMEDY)),
                details.getOrDefault(LIMIT, ""),
                others);
    }

    /** For example {@code UNKNOWN_TOPIC: no topic 'orders'}. */
    @Override
    public String toString() {
        return code + ": " + message;
    }
}
