package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.report.ClusterFindings;
import io.lograft.broker.report.ClusterFindingsCollector;
import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.ExplainFindingsCollector;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.Json;
import io.lograft.broker.report.PartitionMoveProgress;
import io.lograft.broker.report.PartitionStateWords;
import io.lograft.broker.report.SentinelOptionals;
import io.lograft.broker.report.TopicImageDescriber;
import io.lograft.broker.report.TransactionJson;
import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.Operations;
import io.lograft.client.TopicDescription;
import io.lograft.client.TransactionDescription;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Builds the JSON for the web console's topic and reassignment pages. Lists come from the local metadata image, because
 * the lists may be long.
 */
final class ConsoleTopicPages {
    /** Limits the partitions that are diagnosed. Each costs requests to its leader, and they mostly share one cause. */
    private static final int EXPLAINED_MAX = 10;

    private static final int DELETED_MAX = 20;

    private final ConsoleRequest request;
    private final Admin admin;
    private final ClusterImage image;
    private final Caller caller;
    private final ConsoleQueryParameters query;

    ConsoleTopicPages(ConsoleRequest request) {
        this.request = request;
        this.admin = request.admin();
        this.caller = request.caller();
        this.image = caller.authorizer().image();
        this.query = request.query();
    }

    record TopicList(
            @Json.Flat Paged<ListedTopic> page,
            List<Integer> silentBrokers,
            Optional<String> denial,
            List<Restorable> deleted,
            Optional<String> restoreDenial) {}

    record ListedTopic(String name, int partitionCount, int replicationFactor, String state, Load load) {}

    record Load(
            long sizeBytes,
            Optional<Long> recordCount,
            double producedRecordsRate,
            double producedBytesRate,
            double fetchedBytesRate) {}

    record Restorable(
            String name, TopicId id, int partitionCount, Optional<Long> deletedMs, Optional<String> purgeDenial) {}

    record TopicPage(
            @Json.Flat Paged<PartitionRow> page,
            List<Operations.Setting> settings,
            Optional<Long> recordCount,
            String state,
            TopicDenials denials) {}

    record PartitionRow(
            @Json.Flat ClusterJson.Partition partition,
            Optional<TransactionJson.OpenTransaction> transaction,
            List<Finding.Advice> findings) {}

    record TopicDenials(
            Optional<String> produce, Optional<String> configure, Optional<String> grow, Optional<String> delete) {}

    record MoveList(@Json.Flat Paged<PartitionMoveProgress.MoveState> page, Optional<String> denial) {}

    private record Listed(TopicImage topic, Operations.Load load) {}

    TopicList topics() {
        Operations.ClusterLoad load = admin.operations().load();
        Map<String, Operations.Load> byTopic = new HashMap<>();
        load.partitions().forEach((partition, its) -> byTopic.merge(partition.topic(), its, Operations.Load::plus));
        List<Listed> listed = image.topicIdsByName().entrySet().stream()
                .filter(named -> query.matchesFilter(named.getKey()) && caller.maySee(named.getKey()))
                .map(named -> new Listed(
                        image.topic(named.getValue()).orElseThrow(),
                        byTopic.getOrDefault(named.getKey(), Operations.Load.NONE)))
                .toList();
        boolean isByTrouble = query.text("sort").equals("trouble");
        List<Listed> byLoad = isByTrouble ? listed : sorted(listed, loadWeight());
        Map<String, String> states = states(isByTrouble ? listed : query.onPage(byLoad));
        List<Listed> topics = isByTrouble
                ? sorted(listed, one -> states.get(one.topic().name()).equals("ok") ? 0 : 1)
                : byLoad;
        return new TopicList(
                query.page(
                        topics, one -> row(one.topic(), states.get(one.topic().name()), one.load())),
                load.silentBrokers(),
                request.denialOfAll("create topics", Operation.CREATE, Resource.Type.TOPIC, Resource.Type.CLUSTER),
                caller.may(Operation.DESCRIBE, Resource.CLUSTER) ? deleted() : List.of(),
                request.denial(Operation.ALTER, Resource.CLUSTER));
    }

    private ToDoubleFunction<Listed> loadWeight() {
        return switch (query.text("sort")) {
            case "size" -> listed -> (double) listed.load().sizeBytes();
            case "records" -> listed -> (double) listed.load().offsetCount();
            case "written" -> listed -> listed.load().producedBytesRate();
            case "read" -> listed -> listed.load().fetchedBytesRate();
            default -> listed -> listed.topic().internal() ? 0 : 1;
        };
    }

    private static List<Listed> sorted(List<Listed> topics, ToDoubleFunction<Listed> weight) {
        return topics.stream()
                .sorted(Comparator.comparingDouble(weight).reversed())
                .toList();
    }

    private static ListedTopic row(TopicImage topic, String state, Operations.Load load) {
        return new ListedTopic(topic.name(), topic.partitions().size(), topic.replicationFactor(), state, json(load));
    }

    /** The topics that can be restored, the last deletion first. One without a date was deleted a moment ago. */
    private List<Restorable> deleted() {
        return image.remote().deletedTopics().values().stream()
                .filter(deleted -> !deleted.isPurging()
                        && query.matchesFilter(deleted.topic().name()))
                .sorted(Comparator.comparingLong((DeletedTopicRecord deleted) ->
                                deleted.deletedMs() == 0 ? Long.MAX_VALUE : deleted.deletedMs())
                        .reversed())
                .limit(DELETED_MAX)
                .map(deleted -> new Restorable(
                        deleted.topic().name(),
                        deleted.topic().id(),
                        deleted.partitionCount(),
                        SentinelOptionals.ifZero(deleted.deletedMs()),
                        request.denial(Operation.ALTER, Resource.CLUSTER)
                                .or(() -> request.denial(
                                        Operation.DELETE,
                                        Resource.topic(deleted.topic().name())))))
                .toList();
    }

    /** Returns the state of each topic by its name. The descriptions come from the image, which costs no request. */
    private Map<String, String> states(List<Listed> topics) {
        List<TopicDescription> described = topics.stream()
                .map(listed -> TopicImageDescriber.describe(listed.topic()))
                .toList();
        ClusterFindings findings = new ClusterFindingsCollector(admin, request.findingRules()).ofTopics(described);
        return described.stream().collect(Collectors.toMap(TopicDescription::name, topic -> state(topic, findings)));
    }

    private static String state(TopicDescription topic, ClusterFindings findings) {
        return PartitionStateWords.of(topic.partitions().stream()
                .flatMap(partition -> findings.ofPartition(topic, partition).stream())
                .map(Finding::kind)
                .toList());
    }

    TopicPage topic() {
        TopicDescription topic = admin.describeTopic(query.text("topic"));
        Resource resource = Resource.topic(topic.name());
        ClusterFindings states = new ClusterFindingsCollector(admin, request.findingRules()).ofTopics(List.of(topic));
        Map<Integer, List<Finding>> findings = explain(topic, states);
        return new TopicPage(
                query.page(
                        topic.partitions(),
                        partition ->
                                row(topic, partition, states, findings.getOrDefault(partition.number(), List.of()))),
                caller.may(Operation.DESCRIBE_CONFIGS, resource)
                        ? admin.operations().topicSettings(topic.name())
                        : List.of(),
                recordCount(topic),
                state(topic, states),
                new TopicDenials(
                        request.denial(Operation.WRITE, resource),
                        request.denial(Operation.ALTER_CONFIGS, resource),
                        request.denial(Operation.ALTER, resource),
                        request.denial(Operation.DELETE, resource)));
    }

    /** Returns the topic's record count, or empty while a leader does not respond. */
    private static Optional<Long> recordCount(TopicDescription topic) {
        List<TopicDescription.Log> logs = topic.partitions().stream()
                .flatMap(partition -> partition.log().stream())
                .toList();
        return logs.size() < topic.partitions().size()
                ? Optional.empty()
                : Optional.of(logs.stream()
                        .mapToLong(log -> log.gaps().countBetween(log.logStart(), log.highWatermark()))
                        .sum());
    }

    /**
     * Diagnoses the first unhealthy partitions on this page. The findings name brokers, so the user must be allowed to
     * describe the cluster.
     */
    private Map<Integer, List<Finding>> explain(TopicDescription topic, ClusterFindings states) {
        List<Integer> unhealthy = query.onPage(topic.partitions()).stream()
                .filter(partition -> !ClusterJson.state(partition, states.ofPartition(topic, partition))
                        .equals("ok"))
                .limit(EXPLAINED_MAX)
                .map(TopicDescription.Partition::number)
                .toList();
        if (unhealthy.isEmpty() || !caller.may(Operation.DESCRIBE, Resource.CLUSTER)) {
            return Map.of();
        }
        try {
            TopicDescription detailed =
                    admin.describeReplicas(List.of(topic.name())).getFirst();
            return new ExplainFindingsCollector(admin, request.findingRules())
                    .ofPartitions(
                            detailed,
                            detailed.partitions().stream()
                                    .filter(partition -> unhealthy.contains(partition.number()))
                                    .toList());
        } catch (LograftException failed) {
            // The rest of the page matters most while the cluster is unhealthy.
            return Map.of(unhealthy.getFirst(), List.of(Finding.unexplained(failed.getMessage())));
        }
    }

    private PartitionRow row(
            TopicDescription topic,
            TopicDescription.Partition partition,
            ClusterFindings states,
            List<Finding> findings) {
        List<TransactionDescription.InPartition> open = ClusterJson.isHeldBack(partition)
                ? openIn(new TopicPartition(topic.name(), partition.number()))
                : List.of();
        return new PartitionRow(
                ClusterJson.partition(partition, states.ofPartition(topic, partition)),
                open.stream().findFirst().map(TransactionJson::of),
                Finding.json(findings));
    }

    /**
     * Returns a partition's open transactions. After a leader change it may return none, so the row shows only the last
     * stable offset until the next refresh.
     */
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

    MoveList moves() {
        List<String> names = image.topics().stream()
                .filter(topic -> topic.partitions().stream()
                        .anyMatch(partition -> partition.reassignment().isPresent()))
                .map(TopicImage::name)
                .filter(caller::maySee)
                .sorted()
                .toList();
        List<PartitionMoveProgress> moves = names.isEmpty()
                ? List.of()
                : admin.describeReplicas(names).stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .filter(partition -> partition.reassignment().isPresent())
                                .map(partition -> PartitionMoveProgress.of(topic.name(), partition)))
                        .toList();
        return new MoveList(
                query.page(moves, PartitionMoveProgress::json), request.denial(Operation.ALTER, Resource.CLUSTER));
    }

    static Load json(Operations.Load load) {
        return new Load(
                load.sizeBytes(),
                SentinelOptionals.ifNegative(load.offsetCount()),
                load.producedRecordsRate(),
                load.producedBytesRate(),
                load.fetchedBytesRate());
    }
}
