package io.lograft.model;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Why something was refused or did not succeed, as a value. The SDK and the brokers share it. The message is for
 * people. Programs decide by the code, the remedy, the limit and the details.
 *
 * @param message one sentence for a person, with the values that matter
 * @param reason the message without the advice on its remedy, for a caller that gives its own advice
 * @param limit the name of the broker's limit that was reached, or empty
 * @param details further values by name, such as {@link #DIVERGING_OFFSET}
 */
public record Failure(
        ErrorCode code, String message, String reason, Remedy remedy, String limit, Map<String, String> details) {
    /** The detail with the address that the SDK tried last, if no broker could answer. */
    public static final String ADDRESS = "address";

    /** The detail of {@code LOG_TRUNCATED} or of a damaged range with the partition's number. */
    public static final String PARTITION = "partition";

    /** The detail of {@code LOG_TRUNCATED} with the first offset that differs from what the consumer read. */
    public static final String DIVERGING_OFFSET = "diverging_offset";

    /** The detail of a damaged range with the topic's name. */
    public static final String TOPIC = "topic";

    /** The detail with the first offset of a damaged range. */
    public static final String DAMAGED_OFFSET = "damaged_offset";

    /** The detail with the first offset after a damaged range. */
    public static final String DAMAGED_END_OFFSET = "damaged_end_offset";

    /** The detail of the simple API's {@code OFFSET_OUT_OF_RANGE} with the partition's first offset. */
    public static final String LOG_START_OFFSET = "log_start_offset";

    /** The detail of the simple API's {@code OFFSET_OUT_OF_RANGE} with the offset after the last readable record. */
    public static final String END_OFFSET = "end_offset";

    /** The detail of {@code UNKNOWN_GROUP} with the time since the group's offsets expired, if that is known. */
    public static final String EXPIRED_AGO_MS = "expired_ago_ms";

    /** The detail that is present if the limit {@code publish-streams} ended a stream that had begun to write. */
    public static final String MAY_BE_WRITTEN = "may_be_written";

    /** The detail that is present if the broker speaks no TLS, or a certificate is not accepted. Only the SDK sets it. */
    public static final String TLS_MISMATCH = "tls_mismatch";

    /** The detail of a refused schema with the mirror that copies the registry. The schema is accepted once it is copied. */
    public static final String MIRROR = "mirror";

    private static final String TOPIC_ID = "topic_id";
    private static final String DENIAL = "denial";

    /** What fixes a failure, where the instructions differ from one kind of client to another. */
    public enum Remedy {
        /** There is no such remedy, or the broker did not send one that this version knows. */
        NONE,
        /** Connect with TLS and a certificate, password or token. */
        PROVIDE_CREDENTIALS,
        /** A named producer has stopped. Send the failed records again with a new producer or stream. */
        RESEND_RECORDS,
        /** The connection was refused. Start a broker, or correct the address. Only the SDK sets this. */
        START_BROKER;

        /** Returns the remedy with this name on the wire, or {@link #NONE} if the name is unknown. */
        public static Remedy ofWireName(String name) {
            return Stream.of(values())
                    .filter(remedy -> remedy.name().equals(name))
                    .findAny()
                    .orElse(NONE);
        }

        /** Returns the name on the wire, which is empty for {@link #NONE}. */
        public String wireName() {
            return this == NONE ? "" : name();
        }
    }

    public Failure {
        details = Map.copyOf(details);
    }

    /** Creates a failure without a remedy, a limit or details. */
    public Failure(ErrorCode code, String message) {
        this(code, message, message, Remedy.NONE, "", Map.of());
    }

    public static Failure unauthenticated(String message) {
        return new Failure(ErrorCode.UNAUTHENTICATED, message);
    }

    /**
     * Creates a denial for a user who may not learn the topic's name. A client that knows it calls {@link #naming}.
     *
     * @param denial who may not do what, without the topic
     */
    public static Failure ofHiddenTopic(ErrorCode code, String denial, TopicId id) {
        return new Failure(code, denial + " " + id.inDenial())
                .withDetail(DENIAL, denial)
                .withDetail(TOPIC_ID, id);
    }

    public Optional<String> detail(String name) {
        return Optional.ofNullable(details.get(name));
    }

    public Failure withCode(ErrorCode other) {
        return new Failure(other, message, reason, remedy, limit, details);
    }

    public Failure withRemedy(Remedy other) {
        return new Failure(code, message, reason, other, limit, details);
    }

    public Failure withLimit(String name) {
        return new Failure(code, message, reason, remedy, name, details);
    }

    public Failure withDetail(String name, Object value) {
        Map<String, String> extended = new HashMap<>(details);
        extended.put(name, value.toString());
        return new Failure(code, message, reason, remedy, limit, extended);
    }

    /** Appends advice to the message, but not to the reason. */
    public Failure withAdvice(String advice) {
        return new Failure(code, message + "; " + advice, reason, remedy, limit, details);
    }

    /** Returns this failure with its reason as its message. */
    public Failure withoutAdvice() {
        return new Failure(code, reason, reason, remedy, limit, details);
    }

    /** Puts context before the message and the reason. */
    public Failure withPrefix(String prefix) {
        return new Failure(code, prefix + message, prefix + reason, remedy, limit, details);
    }

    /** Puts context after the message and the reason. */
    public Failure withSuffix(String suffix) {
        return new Failure(code, message + suffix, reason + suffix, remedy, limit, details);
    }

    @Override
    public String toString() {
        return code + ": " + message;
    }

    /**
     * Returns the failure to report after this attempt. The last attempt of a call gets only the time that is left, so
     * its time-out says less than the failure before it.
     *
     * @param earlier the failure of the attempt before, or null if this was the first
     */
    public Failure after(Failure earlier) {
        return code == ErrorCode.REQUEST_TIMED_OUT && earlier != null ? earlier : this;
    }

    /** Restores the topic's name in an authorization error in which the broker gave only its id. */
    public Failure naming(TopicId id, String topic) {
        boolean isHidden = id.toString().equals(details.get(TOPIC_ID)) && details.containsKey(DENIAL);
        return isHidden ? new Failure(code, details.get(DENIAL) + " topic:" + topic) : this;
    }
}
