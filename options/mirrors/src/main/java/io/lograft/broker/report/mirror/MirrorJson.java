package io.lograft.broker.report.mirror;

import io.lograft.broker.report.Json;
import io.lograft.client.MirrorAdmin;
import io.lograft.client.MirrorDescription;
import io.lograft.client.MirrorFinding;
import io.lograft.client.NewMirror;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The JSON form of mirrors, for the CLI and the web console. An unknown number is null. Pure. */
public final class MirrorJson {
    public record MirrorSummary(
            String name,
            String state,
            String source,
            String configFile,
            String schemaRegistry,
            List<String> topicPatterns,
            List<String> excludedTopicPatterns,
            List<String> groupPatterns,
            long throttleBytesPerSecond,
            boolean keep,
            String access,
            long topicCount,
            int partitionCount,
            long failedPartitionCount,
            OptionalLong lagRecords,
            Optional<Duration> lagMs,
            int groupCount,
            Optional<Duration> offsetsAgeMs,
            List<String> notes) {}

    public record Mirror(@Json.Flat MirrorSummary summary, List<MirrorCopy> partitions) {}

    public record MirrorCopy(
            @Json.Flat TopicPartition partition,
            String state,
            OptionalLong endOffset,
            OptionalLong sourceEndOffset,
            OptionalLong lagRecords,
            Optional<Duration> lagMs,
            String note) {}

    public record MirrorEnding(
            List<MirrorCopy> partitions,
            List<String> notes,
            List<Rewind> groupsAtRisk,
            List<SkippedByGroup> skippedRecords,
            List<MirrorDifference> findings) {}

    /** The result of a check. It is safe if no finding is serious. */
    public record MirrorChecked(boolean safe, List<MirrorDifference> findings) {}

    public record MirrorDifference(String kind, boolean serious, List<String> subjects, String problem, String cure) {}

    public record SkippedByGroup(String name, long recordCount, List<String> topics) {}

    public record Rewind(String name, List<String> topics, String rewindCommand) {}

    public record Compared(
            @Json.Flat TopicPartition partition,
            long equalRecords,
            long unmatchedRecords,
            Optional<String> difference) {}

    private MirrorJson() {}

    public static MirrorSummary summary(MirrorDescription mirror) {
        NewMirror options = mirror.options();
        return new MirrorSummary(
                mirror.name(),
                mirror.state(),
                options.source(),
                options.configFile(),
                options.schemaRegistry(),
                options.topics(),
                options.excludedTopics(),
                options.groups(),
                options.throttleBytesPerSecond(),
                options.features().contains(NewMirror.Feature.KEEP),
                access(mirror),
                topicCount(mirror),
                mirror.partitions().size(),
                failedCount(mirror),
                mirror.lagRecords(),
                mirror.lag(),
                mirror.groupCount(),
                mirror.offsetsAge(),
                mirror.notes());
    }

    /** Returns which access data the mirror copies, as {@code mirror alter --access} names it. */
    public static String access(MirrorDescription mirror) {
        if (mirror.options().features().contains(NewMirror.Feature.USERS)) {
            return "users";
        }
        return mirror.options().features().contains(NewMirror.Feature.ACLS) ? "acls" : "none";
    }

    public static long topicCount(MirrorDescription mirror) {
        return mirror.partitions().stream()
                .map(copy -> copy.partition().topic())
                .distinct()
                .count();
    }

    public static long failedCount(MirrorDescription mirror) {
        return mirror.partitions().stream()
                .filter(copy -> copy.state().equals("failed"))
                .count();
    }

    public static Mirror of(MirrorDescription mirror) {
        return new Mirror(
                summary(mirror),
                mirror.partitions().stream().map(MirrorJson::of).toList());
    }

    public static MirrorEnding of(MirrorAdmin.Ending ending, List<MirrorFinding> findings) {
        return new MirrorEnding(
                ending.partitions().stream().map(MirrorJson::of).toList(),
                ending.notes(),
                ending.groupsAtRisk().stream()
                        .map(group -> new Rewind(group.group(), group.topics(), group.command()))
                        .toList(),
                ending.skippedRecords().stream()
                        .map(loss -> new SkippedByGroup(loss.group(), loss.recordCount(), loss.topics()))
                        .toList(),
                checked(findings).findings());
    }

    public static MirrorChecked checked(List<MirrorFinding> findings) {
        return new MirrorChecked(
                findings.stream().noneMatch(MirrorFinding::isSerious),
                findings.stream()
                        .map(one -> new MirrorDifference(
                                one.kind(), one.isSerious(), one.subjects(), one.problem(), one.cure()))
                        .toList());
    }

    public static MirrorCopy of(MirrorDescription.Partition copy) {
        return new MirrorCopy(
                copy.partition(),
                copy.state(),
                copy.endOffset(),
                copy.sourceEndOffset(),
                copy.lagRecords(),
                copy.lag(),
                copy.note());
    }

    public static Compared of(MirrorAdmin.Comparison found) {
        return new Compared(found.partition(), found.equalRecords(), found.unmatchedRecords(), found.difference());
    }
}
