package io.lograft.broker.report;

import io.lograft.client.group.GroupDescription;
import io.lograft.client.group.GroupDescription.Partition;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Why a group does not get on. Pure. */
final class GroupFindings {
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
        findings.addStuck(before, passed);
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
                    "start its consumers; the offsets of a group without members expire after"
                            + " offsets.retention.minutes"));
            return;
        }
        List<TopicPartition> ownerless = partitions(partition -> isBehind(partition)
                && partition.memberId().isEmpty()
                && now.members().stream()
                        .flatMap(member -> member.partitions().stream())
                        .noneMatch(partition.topicPartition()::equals));
        if (!ownerless.isEmpty() && isSettled(now)) {
            findings.add(new Finding(
                    "has records that wait in " + Amount.some(ownerless) + ", which no member reads",
                    "subscribe a member to them, or delete these offsets",
                    ownerless));
        }
    }

    private void addRebalance(GroupDescription before, Duration passed) {
        if (!now.members().isEmpty() && !isSettled(now)) {
            findings.add(new Finding(
                    "is " + now.state() + (isSettled(before) ? "" : " for " + passed.toSeconds() + " s and more")
                            + ": its members give up partitions and take others over",
                    "if this lasts, a member is not responding: lograft group describe " + now.groupId()));
        }
    }

    private static boolean isSettled(GroupDescription group) {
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

    private void addStuck(GroupDescription before, Duration passed) {
        Map<TopicPartition, OptionalLong> formerly =
                before.partitions().stream().collect(Collectors.toMap(Partition::topicPartition, Partition::committed));
        Map<String, List<Partition>> stuck = now.partitions().stream()
                .filter(partition -> partition.memberId().isPresent()
                        && isBehind(partition)
                        && partition.committed().equals(formerly.get(partition.topicPartition())))
                .sorted(Comparator.comparing(
                                (Partition partition) -> partition.lagTime().orElse(Duration.ZERO))
                        .reversed())
                .collect(Collectors.groupingBy(partition -> partition.memberId().orElseThrow()));
        Map<String, GroupDescription.Member> members = now.members().stream()
                .collect(Collectors.toMap(GroupDescription.Member::memberId, Function.identity()));
        stuck.forEach((id, partitions) -> {
            boolean isOutOfCredit = members.containsKey(id) && members.get(id).isOutOfCredit();
            findings.add(new Finding(
                    "is stuck in "
                            + Amount.some(partitions.stream()
                                    .map(GroupFindings::standstill)
                                    .toList()) + ": member " + id
                            + (members.containsKey(id)
                                    ? " at " + members.get(id).host()
                                    : "")
                            + (isOutOfCredit ? " is out of credit, and" : "") + " committed nothing there in the "
                            + passed.toSeconds() + " s of this check",
                    isOutOfCredit
                            ? "its Subscribe stream gets no records until it gives back each response's credit_used;"
                                    + " if it does that, it is busy with a record"
                            : "check that consumer: it is busy with a record, or does not commit",
                    partitions.stream().map(Partition::topicPartition).toList()));
        });
    }

    /** The partition with its committed offset, and the age of the record that waits there. */
    private static String standstill(Partition partition) {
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
                    "lograft partition explain " + first.topic() + " " + first.partition(),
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
