package io.lograft.cli.kafka;

import io.lograft.broker.report.ClusterJson.Partition;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.topic.TopicJson;
import io.lograft.client.TopicDescription;
import io.lograft.model.ErrorCode;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Formats the results of the {@code topic} commands exactly as Kafka's tools do, because scripts parse that output.
 * Pure.
 */
final class TopicsToolFormatter {
    /** Each tests a partition, with its topic's minimum of in-sync replicas, which brokers cap at the replica count. */
    private static final Map<String, BiPredicate<Partition, Integer>> CONDITIONS = Map.of(
            "under-replicated-partitions", (partition, min) -> inSync(partition) < replicaCount(partition),
            "unavailable-partitions", (partition, min) -> partition.leader() < 0,
            "under-min-isr-partitions", (partition, min) -> inSync(partition) < Math.min(min, replicaCount(partition)),
            "at-min-isr-partitions", (partition, min) -> inSync(partition) == Math.min(min, replicaCount(partition)));

    /** Which topics and partitions {@code --describe} is asked for. */
    record DescribeFilter(boolean isWithTopics, boolean isOverridesOnly, BiPredicate<Partition, Integer> partitions) {
        static DescribeFilter of(KafkaToolCommandLine line) {
            Optional<BiPredicate<Partition, Integer>> some = CONDITIONS.entrySet().stream()
                    .filter(condition -> line.has(condition.getKey()))
                    .map(Map.Entry::getValue)
                    .reduce(BiPredicate::or);
            return new DescribeFilter(
                    some.isEmpty(), line.has("topics-with-overrides"), some.orElse((partition, min) -> true));
        }
    }

    private TopicsToolFormatter() {}

    private static int inSync(Partition partition) {
        return partition.isr().size();
    }

    /** Replicas that a reassignment is adding do not count yet, as in Kafka. */
    private static int replicaCount(Partition partition) {
        return partition
                .reassignment()
                .map(TopicDescription.Reassignment::formerReplicas)
                .orElse(partition.replicas())
                .size();
    }

    static String names(CliCommandResult result, Predicate<String> requested, boolean isWithInternal) {
        return result.rows(TopicJson.Listed.class).stream()
                .filter(topic -> isWithInternal || !topic.internal())
                .map(TopicJson.Listed::name)
                .filter(requested)
                .sorted()
                .map(name -> name + "\n")
                .collect(Collectors.joining());
    }

    static String description(CliCommandResult result, DescribeFilter filter) {
        StringBuilder out = new StringBuilder();
        for (TopicJson.Described topic : result.rows(TopicJson.Described.class)) {
            if (filter.isOverridesOnly() && !hasOverrides(topic)) {
                continue;
            }
            List<Partition> partitions = topic.partitions();
            if (filter.isWithTopics()) {
                out.append(header(topic, partitions));
            }
            int min = Integer.parseInt(topic.configs().getOrDefault("min.insync.replicas", "1"));
            for (Partition partition : partitions) {
                if (!filter.isOverridesOnly() && filter.partitions().test(partition, min)) {
                    out.append(partition(topic.name(), partition));
                }
            }
        }
        return out.toString();
    }

    private static String header(TopicJson.Described topic, List<Partition> partitions) {
        byte[] id = HexFormat.of().parseHex(topic.topicId().toString().replace("-", ""));
        return "Topic: " + topic.name()
                + "\tTopicId: " + Base64.getUrlEncoder().withoutPadding().encodeToString(id)
                + "\tPartitionCount: " + partitions.size()
                + "\tReplicationFactor: "
                + replicaCount(partitions.get(0))
                + "\tConfigs: "
                + configs(topic)
                + "\n";
    }

    /** Formats a topic's settings. Either default flush mode is omitted, because scripts copy these settings to Kafka. */
    private static String configs(TopicJson.Described topic) {
        return topic.configs().entrySet().stream()
                .map(config -> config.getKey() + "=" + TerminalEscaper.escapeLine(config.getValue()))
                .filter(setting -> !setting.matches("flush[.]mode=(commit|quorum)"))
                .collect(Collectors.joining(","));
    }

    /**
     * Returns whether a topic overrides a setting. Every topic has {@code min.insync.replicas}, so its default value
     * does not count.
     */
    private static boolean hasOverrides(TopicJson.Described topic) {
        int replicas = replicaCount(topic.partitions().get(0));
        return !configs(topic).matches("|min[.]insync[.]replicas=(2|" + Math.min(2, replicas) + ")");
    }

    private static String partition(String topic, Partition partition) {
        int leader = partition.leader();
        return "\tTopic: " + topic
                + "\tPartition: " + partition.partition()
                + "\tLeader: " + (leader < 0 ? "none" : leader)
                + "\tReplicas: " + list(partition.replicas())
                + "\tIsr: " + list(partition.isr())
                + "\tElr: " + list(partition.eligible())
                + "\tLastKnownElr: " + list(partition.doubtful())
                + "\n";
    }

    /**
     * {@code topic:partition:offset} lines.
     *
     * @param requested the partitions of each topic
     */
    static String offsets(
            CliCommandResult result, Map<String, IntPredicate> requested, Function<Partition, Optional<Long>> field) {
        StringBuilder out = new StringBuilder();
        for (TopicJson.Described topic : result.rows(TopicJson.Described.class)) {
            String name = topic.name();
            for (Partition partition : topic.partitions()) {
                int number = partition.partition();
                if (requested.get(name).test(number)) {
                    // Without a leader there is no offset, and Kafka leaves the field empty.
                    String offset = field.apply(partition).map(String::valueOf).orElse("");
                    out.append(name + ":" + number + ":" + offset + "\n");
                }
            }
        }
        return out.toString();
    }

    static String elections(CliCommandResult result) {
        TopicJson.Elections response = result.as(TopicJson.Elections.class);
        String held = partitions(response, TopicJson.Election::held);
        String needless = partitions(response, TopicsToolFormatter::isNeedless);
        return (held.isEmpty() ? "" : "Successfully completed leader election for partitions " + held + "\n")
                + (needless.isEmpty() ? "" : "Valid replica already elected for partitions " + needless + "\n");
    }

    static boolean areElectionsHeldOrNeedless(CliCommandResult result) {
        return result.as(TopicJson.Elections.class).partitions().stream()
                .allMatch(election -> election.error().isEmpty() || isNeedless(election));
    }

    private static boolean isNeedless(TopicJson.Election election) {
        return election.error().equals(Optional.of(ErrorCode.ELECTION_NOT_NEEDED));
    }

    private static String partitions(TopicJson.Elections response, Predicate<TopicJson.Election> which) {
        return response.partitions().stream()
                .filter(which)
                .map(election -> response.topic() + "-" + election.partition())
                .collect(Collectors.joining(", "));
    }

    static String deletion(CliCommandResult result) {
        TopicJson.LogStart response = result.as(TopicJson.LogStart.class);
        return "partition: " + response.topic() + "-" + response.partition() + "\tlow_watermark: " + response.logStart()
                + "\n";
    }

    /** Joins broker ids with commas. */
    static String list(List<Integer> brokers) {
        return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
