package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.Explanations;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.Move;
import io.lograft.broker.report.TransactionJson;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.client.TopicDescription;
import io.lograft.client.TransactionDescription;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.TopicPartition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The JSON of the pages about topics and moves. Lists come from the broker's own image, as they may be long. */
final class TopicPages {
    /** Each costs questions to its leader, and they mostly have one cause. */
    private static final int EXPLAINED_MAX = 10;

    private static final int DELETED_MAX = 20;

    private final Visit visit;
    private final Admin admin;
    private final ClusterImage image;
    private final Caller caller;
    private final Query query;

    TopicPages(Visit visit) {
        this.visit = visit;
        this.admin = visit.admin();
        this.caller = visit.caller();
        this.image = caller.gatekeeper().image();
        this.query = visit.query();
    }

    private record Listed(TopicImage topic, Operations.Load load) {}

    Map<String, Object> topics() {
        Operations.ClusterLoad load = admin.operations().load();
        Map<String, Operations.Load> byTopic = new HashMap<>();
        load.partitions().forEach((partition, its) -> byTopic.merge(partition.topic(), its, Operations.Load::plus));
        ToDoubleFunction<Listed> weight = switch (query.text("sort")) {
            case "size" -> listed -> (double) listed.load().sizeBytes();
            case "records" -> listed -> (double) listed.load().offsetCount();
            case "written" -> listed -> listed.load().producedBytesRate();
            case "read" -> listed -> listed.load().fetchedBytesRate();
            case "trouble" -> listed -> state(listed.topic()).equals("ok") ? 0 : 1;
            default -> listed -> listed.topic().internal() ? 0 : 1;
        };
        List<Listed> topics = image.topicIdsByName().entrySet().stream()
                .filter(named -> query.admits(named.getKey()) && caller.maySee(named.getKey()))
                .map(named -> new Listed(
                        image.topic(named.getValue()).orElseThrow(),
                        byTopic.getOrDefault(named.getKey(), Operations.Load.NONE)))
                .sorted(Comparator.comparingDouble(weight).reversed())
                .toList();
        Map<String, Object> page = query.page(
                topics,
                listed -> Json.object(
                        "name", listed.topic().name(),
                        "partitionCount", listed.topic().partitions().size(),
                        "replicationFactor", listed.topic().replicationFactor(),
                        "state", state(listed.topic()),
                        "load", json(listed.load())));
        page.put("silentBrokers", load.silentBrokers());
        page.put("denial", visit.denial());
        page.put("deleted", caller.may(Operation.DESCRIBE, Resource.CLUSTER) ? deleted() : List.of());
        page.put("restoreDenial", visit.denial(Operation.ALTER, Resource.CLUSTER));
        return page;
    }

    /** The topics that can be restored, the last deletion first. One without a date was deleted a moment ago. */
    private List<Map<String, Object>> deleted() {
        return image.remote().deletedTopics().values().stream()
                .filter(deleted ->
                        !deleted.isPurging() && query.admits(deleted.topic().name()))
                .sorted(Comparator.comparingLong((DeletedTopicRecord deleted) ->
                                deleted.deletedMs() == 0 ? Long.MAX_VALUE : deleted.deletedMs())
                        .reversed())
                .limit(DELETED_MAX)
                .map(deleted -> Json.object(
                        "name", deleted.topic().name(),
                        "id", deleted.topic().id().toString(),
                        "partitionCount", deleted.partitionCount(),
                        "deletedMs", deleted.deletedMs() == 0 ? null : deleted.deletedMs()))
                .toList();
    }

    /** The state of the topic's worst partition. */
    private static String state(TopicImage topic) {
        if (!topic.partitions().stream().allMatch(PartitionImage::hasLeader)) {
            return "offline";
        }
        if (topic.partitions().stream().anyMatch(topic::isBelowMinimum)) {
            return "below-minimum";
        }
        return topic.partitions().stream().anyMatch(PartitionImage::isUnderReplicated) ? "under-replicated" : "ok";
    }

    Map<String, Object> topic() {
        TopicDescription topic = admin.describeTopic(query.text("topic"));
        Resource resource = Resource.topic(topic.name());
        Map<Integer, List<Finding>> findings = explain(topic);
        Map<String, Object> page = query.page(topic.partitions(), partition -> {
            Map<String, Object> row = row(topic, partition);
            row.put(
                    "findings",
                    findings.getOrDefault(partition.number(), List.of()).stream()
                            .map(Finding::json)
                            .toList());
            return row;
        });
        page.put(
                "settings",
                ClusterJson.settings(
                        caller.may(Operation.DESCRIBE_CONFIGS, resource)
                                ? admin.operations().topicSettings(topic.name())
                                : List.of()));
        page.put("recordCount", recordCount(topic));
        page.put("state", image.topic(topic.name()).map(TopicPages::state).orElse("ok"));
        page.put(
                "denials",
                Json.object(
                        "produce", visit.denial(Operation.WRITE, resource),
                        "configure", visit.denial(Operation.ALTER_CONFIGS, resource),
                        "grow", visit.denial(Operation.ALTER, resource),
                        "delete", visit.denial(Operation.DELETE, resource)));
        return page;
    }

    /** Null while a leader does not answer. */
    private static Long recordCount(TopicDescription topic) {
        List<TopicDescription.Log> logs = topic.partitions().stream()
                .flatMap(partition -> partition.log().stream())
                .toList();
        return logs.size() < topic.partitions().size()
                ? null
                : logs.stream()
                        .mapToLong(log -> log.highWatermark() - log.logStart())
                        .sum();
    }

    /** For the first partitions of this page that are in trouble. The causes are brokers, which not every user may see. */
    private Map<Integer, List<Finding>> explain(TopicDescription topic) {
        List<Integer> troubled = query.onPage(topic.partitions()).stream()
                .filter(partition -> !ClusterJson.state(topic, partition).equals("ok"))
                .limit(EXPLAINED_MAX)
                .map(TopicDescription.Partition::number)
                .toList();
        if (troubled.isEmpty() || !caller.may(Operation.DESCRIBE, Resource.CLUSTER)) {
            return Map.of();
        }
        try {
            TopicDescription detailed =
                    admin.describeReplicas(List.of(topic.name())).getFirst();
            return new Explanations(admin)
                    .ofPartitions(
                            detailed,
                            detailed.partitions().stream()
                                    .filter(partition -> troubled.contains(partition.number()))
                                    .toList());
        } catch (LograftException failed) {
            // The rest of the page is needed most while the cluster is in trouble.
            return Map.of(troubled.getFirst(), List.of(Finding.unexplained(failed.getMessage())));
        }
    }

    private Map<String, Object> row(TopicDescription topic, TopicDescription.Partition partition) {
        List<TransactionDescription.InPartition> open = ClusterJson.isHeldBack(partition)
                ? openIn(new TopicPartition(topic.name(), partition.number()))
                : List.of();
        Map<String, Object> row = ClusterJson.partition(topic, partition);
        row.put("transaction", open.isEmpty() ? null : TransactionJson.of(open.getFirst()));
        return row;
    }

    /** If the leader has just changed, the row shows only the last stable offset, and the next refresh asks again. */
    private List<TransactionDescription.InPartition> openIn(TopicPartition partition) {
        try {
            return admin.transactions().openIn(partition);
        } catch (LograftException failed) {
            if (!failed.code().isRetriable()) {
                throw failed;
            }
            return List.of();
        }
    }

    Map<String, Object> moves() {
        List<String> names = image.topics().stream()
                .filter(topic -> topic.partitions().stream()
                        .anyMatch(partition -> partition.reassignment().isPresent()))
                .map(TopicImage::name)
                .filter(caller::maySee)
                .sorted()
                .toList();
        List<Move> moves = names.isEmpty()
                ? List.of()
                : admin.describeReplicas(names).stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .filter(partition -> partition.reassignment().isPresent())
                                .map(partition -> Move.of(topic.name(), partition)))
                        .toList();
        Map<String, Object> page = query.page(moves, move -> move.json());
        page.put("denial", visit.denial(Operation.ALTER, Resource.CLUSTER));
        return page;
    }

    static Map<String, Object> json(Operations.Load load) {
        return Json.object(
                "sizeBytes", load.sizeBytes(),
                "recordCount", load.offsetCount() < 0 ? null : load.offsetCount(),
                "producedRecordsRate", load.producedRecordsRate(),
                "producedBytesRate", load.producedBytesRate(),
                "fetchedBytesRate", load.fetchedBytesRate());
    }
}
