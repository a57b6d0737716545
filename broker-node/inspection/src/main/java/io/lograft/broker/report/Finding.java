package io.lograft.broker.report;

import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * Something that is not as it should be.
 *
 * @param what a sentence for a person, without its subject, and with the cause where that is known
 * @param next what to do about it; empty where it passes by itself
 * @param partitions those of a group's partitions that it is about
 */
public record Finding(String what, String next, List<TopicPartition> partitions) {

    Finding(String what, String next) {
        this(what, next, List.of());
    }

    static Finding passing(String what) {
        return new Finding(what, "");
    }

    /** Stands in for the findings if the cluster does not answer the questions for them. */
    public static Finding unexplained(String cause) {
        return new Finding("cannot be explained now: " + cause, "lograft cluster health");
    }

    /** A finding as JSON. */
    public record Advice(String what, Optional<String> next) {}

    public static List<Advice> json(List<Finding> findings) {
        return findings.stream()
                .map(finding -> new Advice(finding.what, Absent.ifEmpty(finding.next)))
                .toList();
    }
}
