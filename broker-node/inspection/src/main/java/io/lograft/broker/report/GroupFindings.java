package io.lograft.broker.report;

import io.lograft.client.group.GroupDescription;
import io.lograft.client.group.GroupDescription.Partition;
import io.lograft.model.Amount;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Diagnoses why a consumer group makes no progress, from two samples of its state. Pure. */
final class GroupFindings {
    /** Twice the usual interval of commits. */
    private static final Duration COMMIT_DUE = Duration.ofSeconds(10);

    private final GroupDescription now;
    private final List<Finding> findings = new ArrayList<>();

    private GroupFindings(GroupDescription now) {
        this.now = now;
    }

    /**
     * The group's problems, the worst first.
     *
     * @param before the group a while ago
     * @param passed since then
     * @param starts offsets of the oldest records
     */
    static List<Finding> of(
            GroupDescription before, GroupDescription now, Duration passed, Map<TopicPartition, Long> starts) {
        GroupFindings findings = new GroupFindings(now);
        findings.addUnread();
        findings.addRebalance(before, passed);
        findings.addLost(starts);
        findings.addBeyondEnd();
        findings.addBehind(before, passed);
        findings.addSilentLeaders();
        return findings.findings;
    }

    private void addUnread() {
        List<TopicPartition> waiting = partitions(GroupFindings::isBehind);
        if (now.members().isEmpty()) {
            findings.add(new Finding(
                    waiting.isEmpty()
                            ? "has no members"
                            : "has no members, and records wait in " + Amount.some(waiting),
                    (now.groupId().isEmpty()
                                    ? "consumers without a group.id commit here, and never join"
                                    : "start its consumers")
                            + "; the offsets of a group without members expire after"
                            + " offsets.retention.minutes, once their records are deleted"));
            return;
        }
        List<TopicPartition> ownerless = partitions(partition -> isBehind(partition)
                && partition.memberId().isEmpty()
                && now.members().stream()
                        .flatMap(member -> member.partitions().stream())
                        .noneMatch(partition.topicPartition()::equals));
        if (!ownerless.isEmpty() && isStable(now)) {
            findings.add(new Finding(
                    "has records that wait in " + Amount.some(ownerless) + ", which no member reads",
                    "subscribe a member to them, or delete these offsets",
                    ownerless));
        }
    }

    private void addRebalance(GroupDescription before, Duration passed) {
        if (!now.members().isEmpty() && !isStable(now)) {
            findings.add(new Finding(
                    "is " + now.state() + (isStable(before) ? "" : " for " + passed.toSeconds() + " s and more")
                            + ": its members give up partitions and take others over",
                    "if this lasts, a member is not responding: "
                            + ShellCommand.lograft("group describe").argument(now.groupId())));
        }
    }

    private static boolean isStable(GroupDescription group) {
        return group.state().equals("Stable");
    }

    private void addLost(Map<TopicPartition, Long> starts) {
        List<TopicPartition> lost =
                partitions(partition -> partition.committed().isPresent()
                        && partition.committed().getAsLong() < starts.getOrDefault(partition.topicPartition(), 0L));
        if (!lost.isEmpty()) {
            long records = now.partitions().stream()
                    .filter(partition -> lost.contains(partition.topicPartition()))
                    .mapToLong(partition -> starts.get(partition.topicPartition())
                            - partition.committed().getAsLong())
                    .sum();
            findings.add(new Finding(
                    "was too slow for " + Amount.some(lost) + ": " + Amount.of(records, "record")
                            + " were deleted before it read them",
                    "keep records longer (retention.ms, retention.bytes), or read faster",
                    lost));
        }
    }

    private void addBeyondEnd() {
        List<Partition> ahead = now.partitions().stream()
                .filter(partition -> partition.committed().orElse(0)
                        > partition.highWatermark().orElse(Long.MAX_VALUE))
                .toList();
        if (!ahead.isEmpty()) {
            List<String> places = ahead.stream()
                    .map(partition -> partition.topicPartition() + " at offset "
                            + partition.committed().getAsLong() + " (the end is "
                            + partition.highWatermark().getAsLong() + ")")
                    .toList();
            findings.add(new Finding(
                    "has committed beyond the end of the log in " + Amount.some(places),
                    "it may skip the records up to that offset; if the next check says the same, stop its members, and move it with lograft group reset-offsets",
                    ahead.stream().map(Partition::topicPartition).toList()));
        }
    }

    /** Looks at each member that has records to read in both samples. */
    private void addBehind(GroupDescription before, Duration passed) {
        Map<TopicPartition, Partition> formerly =
                before.partitions().stream().collect(Collectors.toMap(Partition::topicPartition, Function.identity()));
        Map<String, List<Change>> byMember = now.partitions().stream()
                .filter(partition ->
                        partition.memberId().isPresent() && formerly.containsKey(partition.topicPartition()))
                .sorted(Comparator.comparing(
                                (Partition partition) -> partition.lagTime().orElse(Duration.ZERO))
                        .reversed())
                .map(partition -> new Change(formerly.get(partition.topicPartition()), partition))
                .collect(Collectors.groupingBy(change -> change.now().memberId().orElseThrow()));
        byMember.forEach((id, changes) -> {
            List<Change> waiting =
                    changes.stream().filter(change -> change.isOverdue(passed)).toList();
            List<Partition> standing = waiting.stream()
                    .filter(change -> !change.hasCommitted())
                    .map(Change::now)
                    .toList();
            if (changes.stream().noneMatch(Change::hasCommitted)) {
                addStuck(id, standing, passed);
            } else if (!standing.isEmpty()) {
                addStarved(id, standing, passed);
            } else {
                addSlow(id, waiting, passed);
            }
        });
    }

    /** A partition in both samples. */
    private record Change(Partition before, Partition now) {
        boolean hasCommitted() {
            return !now.committed().equals(before.committed());
        }

        /** Whether a consumer that keeps up would have committed the next record by now. */
        boolean isOverdue(Duration passed) {
            return isBehind(before)
                    && isBehind(now)
                    && (now.lagTime().orElse(COMMIT_DUE).compareTo(COMMIT_DUE) >= 0
                            || (!hasCommitted() && passed.compareTo(COMMIT_DUE) >= 0));
        }

        long lagGrowth() {
            return now.lag().orElse(0) - before.lag().orElse(0);
        }
    }

    private void addStuck(String id, List<Partition> partitions, Duration passed) {
        if (partitions.isEmpty()) {
            return;
        }
        boolean isOutOfCredit =
                member(id).filter(GroupDescription.Member::isOutOfCredit).isPresent();
        findings.add(new Finding(
                "is stuck in " + stalledAtAll(partitions) + ": " + named(id)
                        + (isOutOfCredit ? " is out of credit, and" : "") + " committed nothing there in the "
                        + passed.toSeconds() + " s of this check",
                isOutOfCredit
                        ? "its Subscribe stream gets no records until it gives back each response's credit_used;"
                                + " if it does that, it is busy with a record"
                        : "check that consumer: it is busy with the records of its last poll, or does not commit",
                partitions.stream().map(Partition::topicPartition).toList()));
    }

    /**
     * Reports partitions without commits whose member commits elsewhere. A slow consumer works through one partition's
     * fetched records while the others wait.
     */
    private void addStarved(String id, List<Partition> partitions, Duration passed) {
        findings.add(new Finding(
                "is behind in " + stalledAtAll(partitions) + ": " + named(id)
                        + " committed only in its other partitions in the " + passed.toSeconds() + " s of this check",
                "if the consumer is only slow, make it faster or add members; otherwise it has paused these"
                        + " partitions, or cannot decode their next record",
                partitions.stream().map(Partition::topicPartition).toList()));
    }

    private void addSlow(String id, List<Change> changes, Duration passed) {
        long growth = changes.stream().mapToLong(Change::lagGrowth).sum();
        if (growth > 0) {
            List<TopicPartition> partitions = changes.stream()
                    .map(change -> change.now().topicPartition())
                    .toList();
            findings.add(new Finding(
                    "is slower than its producers in " + Amount.some(partitions) + ": " + named(id)
                            + " commits, but its lag grew by " + Amount.of(growth, "record") + " in the "
                            + passed.toSeconds() + " s of this check",
                    "make the consumer faster, or add members, and partitions for them",
                    partitions));
        }
    }

    private Optional<GroupDescription.Member> member(String id) {
        return now.members().stream()
                .filter(member -> member.memberId().equals(id))
                .findFirst();
    }

    private String named(String id) {
        return "member " + id + member(id).map(member -> " at " + member.host()).orElse("");
    }

    private static String stalledAtAll(List<Partition> partitions) {
        return Amount.some(partitions.stream().map(GroupFindings::stalledAt).toList());
    }

    /** The partition with its committed offset, and the age of the record that waits there. */
    private static String stalledAt(Partition partition) {
        return partition.topicPartition()
                + (partition.committed().isPresent()
                        ? " at offset " + partition.committed().getAsLong()
                        : "")
                + partition
                        .lagTime()
                        .map(age -> " (the next record has waited " + Amount.ofSeconds(age.toSeconds()) + ")")
                        .orElse("");
    }

    private void addSilentLeaders() {
        List<TopicPartition> silent = partitions(partition -> partition.logEnd().isEmpty());
        if (!silent.isEmpty()) {
            TopicPartition first = silent.get(0);
            findings.add(new Finding(
                    "cannot be checked in " + Amount.some(silent) + ", whose leaders do not answer",
                    ShellCommand.lograft("partition explain").argument(first).toString(),
                    silent));
        }
    }

    private static boolean isBehind(Partition partition) {
        return partition.lag().orElse(0) > 0;
    }

    private List<TopicPartition> partitions(Predicate<Partition> condition) {
        return now.partitions().stream()
                .filter(condition)
                .map(Partition::topicPartition)
                .toList();
    }
}
