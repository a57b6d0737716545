package io.lograft.broker.report;

import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * A diagnosis shown to operators: a problem with a partition, a group or a queue, and what to do about it.
 *
 * @param what a sentence without its subject, including the cause if it is known
 * @param next the advice; empty if the problem resolves itself
 * @param partitions the affected partitions of a group
 */
public record Finding(String what, String next, List<TopicPartition> partitions) {

    Finding(String what, String next) {
        this(what, next, List.of());
    }

    static Finding withoutAdvice(String what) {
        return new Finding(what, "");
    }

    /** Returns the placeholder finding for a diagnosis whose queries failed. */
    public static Finding unexplained(String cause) {
        return new Finding("cannot be explained now: " + cause, "lograft cluster health");
    }

    /** A finding as JSON. */
    public record Advice(String what, Optional<String> next) {}

    public static List<Advice> json(List<Finding> findings) {
        return findings.stream()
                .map(finding -> new Advice(finding.what, SentinelOptionals.ifEmpty(finding.next)))
                .toList();
    }
}
