package io.lograft.client.core.produce;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.Map;

/**
 * Where a producer with a name writes nothing more. Leaders take each sequence below the newest one for written, so
 * nothing may be written behind a record that failed and may be wanted after all: in its partition, or in the whole
 * topic where the record failed before it had a partition. Only a failure that is about the record itself, such as its
 * size, lets the next ones go on; its sequence is used up then.
 *
 * <p>Kept by names, since a topic that is recreated gets other partitions and the same application. Pure; owned by the
 * thread that sends.
 */
public final class NamedStops {
    /** Ends the message of a stop. The packages for Python and Node.js up to 0.5.0 look for these very words. */
    public static final String ADVICE = "send them again with another producer or stream";

    private static final String SCOPE = "scope";
    private static final String SEQUENCE = "sequence";

    private final Map<String, Failure> topics = new HashMap<>();
    private final Map<TopicPartition, Failure> partitions = new HashMap<>();

    /** True if nothing may be written behind a record that failed with this code. */
    public static boolean isCausedBy(ErrorCode code) {
        return switch (code) {
            case RECORD_TOO_LARGE, INVALID_REQUEST, INVALID_TIMESTAMP, OUT_OF_ORDER_SEQUENCE -> false;
            default -> true;
        };
    }

    /** The same for a record whose timestamp may be the client's own: with a clock that is right it will be written. */
    static boolean isCausedBy(ErrorCode code, boolean hasOwnTime) {
        return isCausedBy(code) || (code == ErrorCode.INVALID_TIMESTAMP && !hasOwnTime);
    }

    /** The failure of a record, and of all behind it in a topic or partition, with what to do about it. */
    public static Failure explain(Failure cause, Object place, long sequence) {
        Failure stop = cause.withRemedy(Failure.Remedy.RESEND_RECORDS)
                .withDetail(SCOPE, place)
                .withDetail(SEQUENCE, sequence);
        return advise(stop, ADVICE);
    }

    /** Returns a failure of {@link #explain} whose message ends with this advice. */
    public static Failure advise(Failure stop, String advice) {
        return stop.withoutAdvice()
                .withAdvice("all records of " + stop.details().get(SCOPE) + " from sequence "
                        + stop.details().get(SEQUENCE) + " on have failed: " + advice);
    }

    /** Why nothing is written to the topic; null if that is not so. */
    public Failure of(String topic) {
        return topics.get(topic);
    }

    /** Why nothing is written to the partition; null if that is not so. */
    public Failure of(TopicPartition partition) {
        return partitions.get(partition);
    }

    /** A record failed before it had a partition; answers the failure for it and the records behind it. */
    public Failure stop(String topic, long sequence, Failure cause) {
        return topics.computeIfAbsent(topic, name -> explain(cause, "topic '" + name + "'", sequence));
    }

    /** A record failed; {@code explained} is the failure for those behind it. */
    public void stop(TopicPartition partition, Failure explained) {
        partitions.putIfAbsent(partition, explained);
    }
}
