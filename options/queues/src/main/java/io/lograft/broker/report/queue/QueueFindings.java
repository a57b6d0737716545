package io.lograft.broker.report.queue;

import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.client.queue.QueueDescription;
import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Diagnoses why records of a queue have not been processed yet, and advises the operator what to do. Pure. */
public final class QueueFindings {
    private static final int RECORDS_MAX = 5;

    /** A record that waits for a worker this long, or that a worker holds this long, is worth a finding. */
    private static final long LATE_MS = 60_000;

    private final QueueDescription queue;
    private final long nowMs;

    private final List<Finding> findings = new ArrayList<>();

    private QueueFindings(QueueDescription queue, long nowMs) {
        this.queue = queue;
        this.nowMs = nowMs;
    }

    /** Returns the findings: first what blocks records now, and then earlier losses. */
    public static List<Finding> of(QueueDescription explained, long nowMs) {
        QueueFindings all = new QueueFindings(explained, nowMs);
        all.blockedPartitions();
        all.stuckRecords();
        all.workers();
        all.uncounted();
        all.losses();
        all.deadLetterTopic();
        return List.copyOf(all.findings);
    }

    private void blockedPartitions() {
        Map<String, List<TopicPartition>> byReason = queue.partitions().stream()
                .filter(progress -> !progress.obstacle().isEmpty())
                .collect(Collectors.groupingBy(
                        QueueDescription.Progress::obstacle,
                        TreeMap::new,
                        Collectors.mapping(QueueDescription.Progress::partition, Collectors.toList())));
        byReason.forEach((reason, partitions) ->
                findings.add(new Finding("is held up in " + Amount.some(partitions) + ": " + reason, "", partitions)));
    }

    private void stuckRecords() {
        UnfinishedQueueRecord.worst(queue).stream()
                .filter(blocked -> blocked.held().attempts() > 0 || isHeldLong(blocked.held()))
                .limit(RECORDS_MAX)
                .forEach(blocked ->
                        findings.add(new Finding(what(blocked), next(blocked), List.of(blocked.partition()))));
    }

    private boolean isHeldLong(QueueDescription.Held held) {
        return held.cause().equals("LEASED") && nowMs - held.sinceMs() >= LATE_MS;
    }

    private String what(UnfinishedQueueRecord blocked) {
        QueueDescription.Held held = blocked.held();
        String location = "offset " + held.offset() + " of " + blocked.partition();
        String record = held.key()
                .map(key -> "key " + Json.write(QueueTextFormatter.key(key)) + " (" + location + ")")
                .orElse(location);
        return (held.behind() > 0
                        ? "has " + Amount.of(held.behind(), "record") + " behind " + record
                        : "waits for " + record)
                + ". "
                + failures(held)
                + TerminalEscaper.escapeLine(blocked.stateSentence(nowMs));
    }

    private static String failures(QueueDescription.Held held) {
        if (held.attempts() == 0) {
            return "";
        }
        String reason = held.reason().isEmpty() ? "" : " (" + TerminalEscaper.escapeLine(held.reason()) + ")";
        return Amount.of(held.attempts(), "attempt") + " failed" + reason + ". ";
    }

    private String next(UnfinishedQueueRecord blocked) {
        QueueDescription.Held held = blocked.held();
        if (isHeldLong(held)) {
            return "if that worker hangs, stop it, so that its records go to other workers";
        }
        ShellCommand retry = command("retry");
        return !held.cause().equals("WAITING")
                ? ""
                : "fix the cause, then end the pause: "
                        + held.key()
                                .map(key -> QueueTextFormatter.withKey(retry, key))
                                .orElse(retry);
    }

    private ShellCommand command(String verb) {
        return ShellCommand.lograft("queue " + verb).argument(queue.name());
    }

    private void workers() {
        for (String topic : queue.topics()) {
            List<QueueDescription.Progress> partitions = queue.partitions().stream()
                    .filter(progress -> progress.partition().topic().equals(topic) && progress.ready() > 0)
                    .toList();
            String ready = Amount.present(QueueJson.sum(partitions, QueueDescription.Progress::ready), "record");
            if (!hasWorker(topic) && !partitions.isEmpty()) {
                findings.add(new Finding(
                        "has no worker for " + topic + ", where " + ready + " ready",
                        "start one, for example: " + command("work").program("COMMAND")));
            } else if (partitions.stream().anyMatch(QueueFindings::isLate)) {
                findings.add(new Finding(
                        "is behind in " + topic + ", where " + ready + " ready",
                        "add workers, or raise their concurrency"));
            }
        }
    }

    /** A queue that starts at the latest record skips what comes before its first worker. */
    private void uncounted() {
        for (String topic : queue.topics()) {
            List<TopicPartition> partitions = queue.partitions().stream()
                    .filter(progress ->
                            progress.endOffset() < 0 && progress.obstacle().isEmpty())
                    .map(QueueDescription.Progress::partition)
                    .filter(partition -> partition.topic().equals(topic))
                    .toList();
            if (!hasWorker(topic) && !partitions.isEmpty()) {
                findings.add(new Finding(
                        "has not started on " + Amount.some(partitions) + ", so the records there are not counted",
                        "start a worker, or run: " + command("alter").option("--add-topic", topic),
                        partitions));
            }
        }
    }

    private boolean hasWorker(String topic) {
        return queue.workers().stream().anyMatch(worker -> worker.topics().contains(topic));
    }

    /** Returns whether the workers are too slow. The oldest record's age shows that only if no record has failed. */
    private static boolean isLate(QueueDescription.Progress progress) {
        return progress.oldestAgeMs() >= LATE_MS
                && progress.obstacle().isEmpty()
                && progress.holdups().stream().noneMatch(held -> held.attempts() > 0);
    }

    private void losses() {
        long dead = QueueJson.sum(queue.partitions(), QueueDescription.Progress::dead);
        if (dead > 0) {
            findings.add(new Finding(
                    "has given up on " + Amount.of(dead, "record") + " so far",
                    QueueTextFormatter.deadLetterTopic(queue)
                            .map(topic -> "read the dead letters in " + topic + ", or offer them again: "
                                    + command("redrive"))
                            .orElse("to keep such records from now on: "
                                    + command("alter").option("--dead-letter", "TOPIC"))));
        }
        long expired = QueueJson.sum(queue.partitions(), QueueDescription.Progress::expired);
        if (expired > 0) {
            findings.add(new Finding(
                    "has lost " + Amount.of(expired, "unfinished record") + " to retention or deletion so far",
                    "raise retention.ms and retention.bytes of its topics, or add workers"));
        }
        long unreadable = QueueJson.sum(queue.partitions(), QueueDescription.Progress::unreadableDelays);
        if (unreadable > 0) {
            findings.add(new Finding(
                    "has ignored the delay of " + Amount.of(unreadable, "record")
                            + ", as lograft-deliver-at is no time",
                    "let the producer write milliseconds since 1970 into that header, as text"));
        }
    }

    private void deadLetterTopic() {
        QueueTextFormatter.deadLetterTopic(queue)
                .filter(topic -> !queue.deadLetterTopicNeeds().isEmpty())
                .ifPresent(topic -> findings.add(new Finding(
                        "has a dead-letter topic, " + topic + ", that keeps less than its topics do",
                        alteration(topic).toString())));
    }

    private ShellCommand alteration(String topic) {
        ShellCommand command = ShellCommand.lograft("topic alter").argument(topic);
        for (Map.Entry<String, String> setting : queue.deadLetterTopicNeeds().entrySet()) {
            command = command.option("-c", setting.getKey() + "=" + setting.getValue());
        }
        return command;
    }
}
