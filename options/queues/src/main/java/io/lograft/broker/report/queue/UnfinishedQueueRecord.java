package io.lograft.broker.report.queue;

import io.lograft.client.queue.QueueDescription;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.util.Comparator;
import java.util.List;

/** An unfinished record of a queue with its partition, as {@code queue explain} and the web console list it. */
public record UnfinishedQueueRecord(TopicPartition partition, QueueDescription.Held held) {
    private static final int SHOWN_MAX = 20;
    private static final Comparator<UnfinishedQueueRecord> WORST_FIRST =
            Comparator.<UnfinishedQueueRecord, Boolean>comparing(unfinished -> unfinished.held.attempts() > 0)
                    .thenComparingLong(unfinished -> unfinished.held.behind())
                    .thenComparingInt(unfinished -> unfinished.held.attempts())
                    .reversed();

    /**
     * Returns the worst records of all partitions: failed ones first, and among them those that block the most records.
     */
    public static List<UnfinishedQueueRecord> worst(QueueDescription explained) {
        return explained.partitions().stream()
                .flatMap(progress ->
                        progress.holdups().stream().map(held -> new UnfinishedQueueRecord(progress.partition(), held)))
                .sorted(WORST_FIRST)
                .limit(SHOWN_MAX)
                .toList();
    }

    /** Describes what the record waits for, such as "next attempt in 4 s". */
    public String waitsFor(long nowMs) {
        String left = timeLeft(nowMs);
        return switch (held.cause()) {
            case "LEASED" ->
                "with worker " + held.member() + " for " + Amount.ofSeconds(Math.max(0, nowMs - held.sinceMs()) / 1000);
            case "WAITING" -> "next attempt in " + left;
            case "DELAYED" -> "due in " + left;
            case "DYING" -> "its dead letter is not written yet";
            default -> "ready for a worker";
        };
    }

    /** Describes what the record waits for, as a sentence without the full stop. */
    String stateSentence(long nowMs) {
        return switch (held.cause()) {
            case "LEASED" -> "The record has been " + waitsFor(nowMs);
            case "WAITING" -> "The next attempt is in " + timeLeft(nowMs);
            case "DYING" -> "Its dead letter is not written yet";
            default -> "The record is " + waitsFor(nowMs);
        };
    }

    private String timeLeft(long nowMs) {
        return Amount.ofSeconds(Math.ceilDiv(Math.max(0, held.untilMs() - nowMs), 1000));
    }
}
