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
 * A diagnosis shown to operators, and what to do about it. One about the cluster or some of its brokers is a whole sentence.
 * One about a partition, a group or a queue is a sentence without its subject.
 *
 * @param problem present for each entry of {@link ClusterFindings}; empty for what only {@code explain} tells
 * @param brokers those at which the problem is; empty if it has no such place
 * @param partitions the affected ones. An entry of {@link ClusterFindings} has at most one
 * @param endOffset only readers below this offset are affected
 * @param detail continues the sentence after the problem's age, and begins with its own punctuation
 * @param next the advice; empty if there is nothing to do
 */
public record Finding(
        Optional<Problem> problem,
        List<Integer> brokers,
        List<TopicPartition> partitions,
        long endOffset,
        Optional<Instant> since,
        String what,
        String detail,
        String next) {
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

    /** An entry of {@link ClusterFindings} as JSON. */
    public record Described(
            Problem kind,
            List<Integer> brokers,
            @Json.IfPresent Optional<Integer> partition,
            Optional<Instant> sinceMs,
            String what,
            Optional<String> next) {}

    /** A finding as JSON of {@code explain} and the console's pages. */
    public record Advice(String what, Optional<String> next) {}

    public Finding(String what, String next) {
        this(what, next, List.of());
    }

    public Finding(String what, String next, List<TopicPartition> partitions) {
        this(Optional.empty(), List.of(), partitions, Long.MAX_VALUE, Optional.empty(), what, "", next);
    }

    static Finding withoutAdvice(String what) {
        return new Finding(what, "");
    }

    /** Returns the placeholder finding for a diagnosis whose queries failed. */
    public static Finding unexplained(String cause) {
        return new Finding("cannot be explained now: " + cause, "lograft cluster health");
    }

    public static Finding ofCluster(Problem kind, String what) {
        return ofBrokers(kind, List.of(), what);
    }

    public static Finding ofBrokers(Problem kind, List<Integer> brokers, String what) {
        return new Finding(Optional.of(kind), brokers, List.of(), Long.MAX_VALUE, Optional.empty(), what, "", "");
    }

    public static Finding ofPartition(Problem kind, TopicPartition partition, Finding explained) {
        return new Finding(
                Optional.of(kind),
                List.of(),
                List.of(partition),
                Long.MAX_VALUE,
                Optional.empty(),
                explained.what,
                "",
                explained.next);
    }

    /** Returns the problem of an entry of {@link ClusterFindings}. */
    public Problem kind() {
        return problem.orElseThrow();
    }

    /** Returns the partition that an entry of {@link ClusterFindings} is about, if there is one. */
    public Optional<TopicPartition> partition() {
        return partitions.stream().findFirst();
    }

    Finding at(int broker) {
        return new Finding(problem, List.of(broker), partitions, endOffset, since, what, detail, next);
    }

    Finding below(long offset) {
        return new Finding(problem, brokers, partitions, offset, since, what, detail, next);
    }

    public Finding withSince(Optional<Instant> time) {
        return new Finding(problem, brokers, partitions, endOffset, time, what, detail, next);
    }

    public Finding withDetail(String text) {
        return new Finding(problem, brokers, partitions, endOffset, since, what, text, next);
    }

    public Finding withAdvice(String text) {
        return new Finding(problem, brokers, partitions, endOffset, since, what, detail, text);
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
        return what + age + detail + (next.isEmpty() ? "" : " (" + next + ")");
    }

    /** Returns the finding as {@code explain} shows it, with its advice apart. */
    Finding explained(Instant now) {
        return new Finding(what + age(now) + detail, next);
    }

    private String age(Instant now) {
        // A verdict's description ends with a clause of its own.
        String prefix = problem.equals(Optional.of(Problem.BROKER_SICK)) ? ", for " : " for ";
        return since.filter(time -> problem.filter(DELAYS::contains).isEmpty())
                .map(time -> prefix
                        + Amount.ofSeconds(
                                Math.max(0, Duration.between(time, now).toSeconds())))
                .orElse("");
    }

    public static List<Advice> json(List<Finding> findings) {
        return findings.stream()
                .map(finding -> new Advice(finding.what, SentinelOptionals.ifEmpty(finding.next)))
                .toList();
    }

    public Described described() {
        return new Described(
                kind(),
                brokers,
                partition().map(TopicPartition::partition),
                since,
                what + detail,
                SentinelOptionals.ifEmpty(next));
    }
}
