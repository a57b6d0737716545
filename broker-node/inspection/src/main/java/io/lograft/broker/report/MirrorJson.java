package io.lograft.broker.report;

import io.lograft.client.MirrorAdmin;
import io.lograft.client.MirrorDescription;
import io.lograft.client.MirrorPlan;
import io.lograft.client.NewMirror;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Mirrors as the commands and the console show them. A number that is not known is null. Pure. */
public final class MirrorJson {

    private MirrorJson() {}

    /** Without the partitions. */
    public static Map<String, Object> summary(MirrorDescription mirror) {
        NewMirror options = mirror.options();
        return Json.object(
                "name", mirror.name(),
                "state", mirror.state(),
                "source", options.source(),
                "configFile", options.configFile(),
                "topicPatterns", options.topics(),
                "excludedTopicPatterns", options.excludedTopics(),
                "groupPatterns", options.groups(),
                "throttleBytesPerSecond", options.throttleBytesPerSecond(),
                "keep", options.features().contains(NewMirror.Feature.KEEP),
                "topicCount", topicCount(mirror),
                "partitionCount", mirror.partitions().size(),
                "failedPartitionCount", failedCount(mirror),
                "lagRecords", orNull(mirror.lagRecords()),
                "lagMs", mirror.lag().map(Duration::toMillis).orElse(null),
                "groupCount", mirror.groupCount(),
                "offsetsAgeMs", mirror.offsetsAge().map(Duration::toMillis).orElse(null),
                "notes", mirror.notes());
    }

    public static Map<String, Object> of(MirrorDescription mirror) {
        Map<String, Object> json = summary(mirror);
        json.put("partitions", partitions(mirror.partitions()));
        return json;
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

    public static Map<String, Object> of(MirrorAdmin.Ending ending) {
        return Json.object(
                "partitions",
                partitions(ending.partitions()),
                "notes",
                ending.notes(),
                "groupsAtRisk",
                ending.groupsAtRisk().stream()
                        .map(group -> Json.object(
                                "name", group.group(), "topics", group.topics(), "rewindCommand", group.command()))
                        .toList());
    }

    private static List<Map<String, Object>> partitions(List<MirrorDescription.Partition> partitions) {
        return partitions.stream().map(MirrorJson::of).toList();
    }

    public static Map<String, Object> of(MirrorDescription.Partition copy) {
        return Json.object(
                "topic", copy.partition().topic(),
                "partition", copy.partition().partition(),
                "state", copy.state(),
                "endOffset", orNull(copy.endOffset()),
                "sourceEndOffset", orNull(copy.sourceEndOffset()),
                "lagRecords", orNull(copy.lagRecords()),
                "lagMs", copy.lag().map(Duration::toMillis).orElse(null),
                "note", copy.note());
    }

    public static Map<String, Object> of(MirrorPlan plan) {
        return Json.object(
                "topics",
                plan.topics().stream()
                        .map(topic -> Json.object(
                                "name", topic.name(),
                                "partitionCount", topic.partitionCount(),
                                "action", topic.action(),
                                "keptOffsets", topic.keptOffsets(),
                                "note", topic.note()))
                        .toList(),
                "groups",
                plan.groups(),
                "aclCount",
                plan.aclCount(),
                "notes",
                plan.notes());
    }

    public static Map<String, Object> of(MirrorAdmin.Comparison comparison) {
        return Json.object(
                "topic", comparison.partition().topic(),
                "partition", comparison.partition().partition(),
                "equalRecords", comparison.equalRecords(),
                "unmatchedRecords", comparison.unmatchedRecords(),
                "difference", comparison.difference().orElse(null));
    }

    private static Long orNull(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : null;
    }
}
