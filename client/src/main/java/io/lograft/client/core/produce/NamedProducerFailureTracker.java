package io.lograft.client.core.produce;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the partitions and topics in which a named producer must stop writing after a failure. Such a producer has a
 * name chosen by the application, and avoids duplicates across its own restarts.
 *
 * <p>A leader treats every sequence number below the newest as written. If a later record were written after a failed
 * one, a resend of the failed record would be dropped as a duplicate. So a failure stops writing to the record's
 * partition, or to its whole topic if no partition was chosen yet. The exception is a record that is itself invalid,
 * for example too large: its sequence number is skipped, and writing continues.
 *
 * <p>Topics are tracked by name, so writing stays stopped even if a topic is recreated. Does no I/O. Owned by: the
 * thread that sends.
 */
public final class NamedProducerFailureTracker {
    /** Ends the message of a stop. */
    public static final String ADVICE = "send them again with another producer or stream";

    private static final String SCOPE = "scope";
    private static final String SEQUENCE = "sequence";

    private final Map<String, Failure> topics = new HashMap<>();
    private final Map<TopicPartition, Failure> partitions = new HashMap<>();

    /** Returns true if no record may follow one that failed with this code. */
    public static boolean blocksLaterRecords(ErrorCode code) {
        return switch (code) {
            case RECORD_TOO_LARGE, INVALID_REQUEST, INVALID_TIMESTAMP, OUT_OF_ORDER_SEQUENCE -> false;
            default -> true;
        };
    }

    /**
     * Returns true if no record may follow this failure. That includes an invalid timestamp from the client's clock,
     * because the record can be resent once the clock is fixed.
     */
    static boolean blocksLaterRecords(ErrorCode code, boolean hasExplicitTimestamp) {
        return blocksLaterRecords(code) || (code == ErrorCode.INVALID_TIMESTAMP && !hasExplicitTimestamp);
    }

    /**
     * Returns the failure to report for a record and all later ones in its topic or partition, with advice. If the
     * cause is an earlier stop, the details keep its sequence, because the application must resend from there.
     */
    public static Failure explain(Failure cause, Object scope, long sequence) {
        Failure stop = cause.remedy() == Failure.Remedy.RESEND_RECORDS
                ? cause
                : cause.withRemedy(Failure.Remedy.RESEND_RECORDS)
                        .withDetail(SCOPE, scope)
                        .withDetail(SEQUENCE, sequence);
        return stop.withAdvice(failedRecords(scope, sequence) + ADVICE);
    }

    /** Returns a failure of {@link #explain} whose message ends with this advice. */
    public static Failure advise(Failure stop, String advice) {
        return stop.withoutAdvice()
                .withAdvice(
                        failedRecords(stop.details().get(SCOPE), stop.details().get(SEQUENCE)) + advice);
    }

    private static String failedRecords(Object scope, Object sequence) {
        return "all records of " + scope + " from sequence " + sequence + " on have failed: ";
    }

    /** Returns why the topic is stopped, or null if it is not. */
    public Failure of(String topic) {
        return topics.get(topic);
    }

    /** Returns why the partition is stopped, or null if it is not. */
    public Failure of(TopicPartition partition) {
        return partitions.get(partition);
    }

    /**
     * Stops a topic because a record failed before it had a partition. Returns the failure for it and all later
     * records.
     */
    public Failure stop(String topic, long sequence, Failure cause) {
        return topics.computeIfAbsent(topic, name -> explain(cause, "topic '" + name + "'", sequence));
    }

    /** Stops a partition. Later records fail with {@code explained}. */
    public void stop(TopicPartition partition, Failure explained) {
        partitions.putIfAbsent(partition, explained);
    }
}
