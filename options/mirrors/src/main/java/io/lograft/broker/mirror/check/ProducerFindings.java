package io.lograft.broker.mirror.check;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.mirror.ChangeOverActions;
import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.SourceClusterClient.Producer;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the producers that still write to the source.
 *
 * @param producers those that the source knows, which are the idempotent and the transactional ones
 * @param rules the source's ACLs, as far as they are known. They tell whose the producers may be
 */
public record ProducerFindings(CheckedTopics topics, List<Producer> producers, List<AccessRule> rules, long wallMs) {
    /** A producer that has written within this time may only be pausing. */
    private static final long RECENT_MS = 300_000;

    /** A producer's last timestamp is its own, and may lag behind the time of its write. */
    private static final long WRITING_MS = 30_000;

    /** Compares the source's high watermarks at two times, a few seconds apart. */
    public Stream<MirrorFinding> ofMirrored(Map<TopicPartition, Long> before, ChangeOverActions.SourceEnds now) {
        SortedSet<String> written = now.highWatermarks().entrySet().stream()
                .filter(end -> !end.getValue().equals(before.get(end.getKey()))
                        || !end.getValue().equals(now.stableOffsets().get(end.getKey())))
                .map(end -> end.getKey().topic())
                .filter(topics::isMirrored)
                .collect(Collectors.toCollection(TreeSet::new));
        SortedSet<String> recent = producers.stream()
                .filter(producer -> wallMs - producer.lastTimestampMs() < RECENT_MS)
                .map(producer -> producer.partition().topic())
                .filter(name -> topics.isMirrored(name) && !written.contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
        return Stream.concat(
                FindingKind.PRODUCERS_WRITING
                        .about(
                                written,
                                "producers still write to these topics at the source",
                                "stop them before you promote the mirror")
                        .map(finding -> followedBy(finding, who(written, WRITING_MS))),
                FindingKind.PRODUCERS_RECENT.about(
                        recent,
                        "nothing is written at the source now, but within the last five minutes producers have written to",
                        "make sure that they are stopped before you promote the mirror"));
    }

    /** Finds the records that the source has beyond those that were copied before the change-over. */
    public Stream<MirrorFinding> ofPromoted(Map<TopicPartition, Long> ends) {
        SortedSet<String> written = ends.entrySet().stream()
                .filter(end -> !topics.isMirrored(end.getKey().topic()) && end.getValue() > copiedEnd(end.getKey()))
                .map(end -> end.getKey().topic())
                .collect(Collectors.toCollection(TreeSet::new));
        return FindingKind.RECORDS_LEFT_BEHIND
                .about(
                        written,
                        "the source has records that were not copied before the change-over, in",
                        "stop its producers, and write those records here again; \"" + topics.command("describe")
                                + "\" shows under END where they begin")
                .map(finding -> followedBy(finding, who(written, RECENT_MS)));
    }

    private long copiedEnd(TopicPartition partition) {
        List<Long> ends = topics.links().get(partition.topic()).endOffsets();
        return partition.partition() < ends.size() ? ends.get(partition.partition()) : 0;
    }

    /** Kafka tells neither a producer's user nor its address, so this also names the users that may write. */
    private String who(Set<String> written, long withinMs) {
        List<String> ids = producers.stream()
                .filter(producer -> written.contains(producer.partition().topic()))
                .filter(producer -> producer.isInTransaction() || wallMs - producer.lastTimestampMs() < withinMs)
                .map(producer -> producer.transactionalId()
                        .map(id -> "transactional id " + TopicNameAndConfigValidator.abbreviate(id))
                        .orElse("producer id " + producer.id()))
                .distinct()
                .toList();
        List<String> users = rules.stream()
                .filter(rule -> !rule.isDeny() && rule.operation().includes(Operation.WRITE))
                .filter(rule -> written.stream().map(Resource::topic).anyMatch(rule::isAbout))
                .map(AccessRule::principal)
                .distinct()
                .sorted()
                .toList();
        return (ids.isEmpty() ? "" : ". The writers have " + FindingKind.listed(ids))
                + (users.isEmpty() ? "" : ". The source's ACLs let " + FindingKind.listed(users) + " write there");
    }

    private static MirrorFinding followedBy(MirrorFinding finding, String sentences) {
        return new MirrorFinding(
                finding.kind(), finding.isSerious(), finding.subjects(), finding.problem() + sentences, finding.cure());
    }
}
