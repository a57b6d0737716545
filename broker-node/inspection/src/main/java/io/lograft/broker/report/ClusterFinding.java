package io.lograft.broker.report;

import io.lograft.model.Amount;
import io.lograft.model.Problem;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One entry of {@link ClusterFindings}. It is either about the cluster or some of its brokers, and then a whole sentence. Or it
 * says what such an entry means for one partition, and then it is a sentence without its subject.
 *
 * @param brokers those at which the problem is; empty if it has no such place
 * @param endOffset only readers below this offset are affected
 * @param detail continues the sentence after the problem's age, and begins with its own punctuation
 * @param advice empty if there is nothing to do
 */
public record ClusterFinding(
        Problem kind,
        List<Integer> brokers,
        Optional<TopicPartition> partition,
        long endOffset,
        Optional<Instant> since,
        String what,
        String detail,
        String advice) {
    /** Their sentences have a duration of their own. */
    private static final Set<Problem> DELAYS = EnumSet.of(
            Problem.CLOCK_WRONG,
            Problem.REMOTE_STORAGE_FAILING,
            Problem.UPLOADS_BEHIND,
            Problem.BACKUPS_BEHIND,
            Problem.RETENTION_BEHIND,
            Problem.COMPACTION_BEHIND,
            Problem.SCRUB_BEHIND,
            Problem.MIRROR_BEHIND);

    /** A finding as JSON. */
    public record Described(
            Problem kind,
            List<Integer> brokers,
            @Json.IfPresent Optional<Integer> partition,
            Optional<Instant> sinceMs,
            String what,
            Optional<String> next) {}

    static ClusterFinding ofCluster(Problem kind, String what) {
        return ofBrokers(kind, List.of(), what);
    }

    static ClusterFinding ofBrokers(Problem kind, List<Integer> brokers, String what) {
        return new ClusterFinding(kind, brokers, Optional.empty(), Long.MAX_VALUE, Optional.empty(), what, "", "");
    }

    static ClusterFinding ofPartition(Problem kind, TopicPartition partition, Finding explained) {
        return new ClusterFinding(
                kind,
                List.of(),
                Optional.of(partition),
                Long.MAX_VALUE,
                Optional.empty(),
                explained.what(),
                "",
                explained.next());
    }

    ClusterFinding at(int broker) {
        return new ClusterFinding(kind, List.of(broker), partition, endOffset, since, what, detail, advice);
    }

    ClusterFinding below(long offset) {
        return new ClusterFinding(kind, brokers, partition, offset, since, what, detail, advice);
    }

    ClusterFinding withSince(Optional<Instant> time) {
        return new ClusterFinding(kind, brokers, partition, endOffset, time, what, detail, advice);
    }

    ClusterFinding withDetail(String text) {
        return new ClusterFinding(kind, brokers, partition, endOffset, since, what, text, advice);
    }

    ClusterFinding withAdvice(String text) {
        return new ClusterFinding(kind, brokers, partition, endOffset, since, what, detail, text);
    }

    /** Returns the sentence with its advice. */
    public String sentence() {
        return sentenceWith("");
    }

    /** Returns the sentence with its advice, and with how long the problem has lasted. */
    public String sentence(Instant now) {
        return sentenceWith(age(now));
    }

    private String sentenceWith(String age) {
        return what + age + detail + (advice.isEmpty() ? "" : " (" + advice + ")");
    }

    /** Returns the finding as {@code explain} shows it, with its advice apart. */
    Finding explained(Instant now) {
        return new Finding(what + age(now) + detail, advice);
    }

    private String age(Instant now) {
        // A verdict's description ends with a clause of its own.
        String prefix = kind == Problem.BROKER_SICK ? ", for " : " for ";
        return since.filter(time -> !DELAYS.contains(kind))
                .map(time -> prefix
                        + Amount.ofSeconds(
                                Math.max(0, Duration.between(time, now).toSeconds())))
                .orElse("");
    }

    public Described json() {
        return new Described(
                kind,
                brokers,
                partition.map(TopicPartition::partition),
                since,
                what + detail,
                SentinelOptionals.ifEmpty(advice));
    }
}
