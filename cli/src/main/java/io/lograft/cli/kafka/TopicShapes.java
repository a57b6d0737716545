package io.lograft.cli.kafka;

import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Prints the results of our topic commands as Kafka's tools do, which scripts read by awk. Pure. */
final class TopicShapes {
    /** Each tests a partition, with the minimum of in-sync replicas of its topic. */
    private static final Map<String, BiPredicate<Fields, Integer>> CONDITIONS = Map.of(
            "under-replicated-partitions",
                    (partition, min) ->
                            inSync(partition) < partition.items("replicas").size(),
            "unavailable-partitions",
                    (partition, min) -> partition.number("leader").intValue() < 0,
            "under-min-isr-partitions", (partition, min) -> inSync(partition) < min,
            "at-min-isr-partitions", (partition, min) -> inSync(partition) == min);

    /** Which topics and partitions {@code --describe} is asked for. */
    record Choice(boolean isWithTopics, boolean isOverridesOnly, BiPredicate<Fields, Integer> partitions) {
        static Choice of(ToolLine line) {
            Optional<BiPredicate<Fields, Integer>> some = CONDITIONS.entrySet().stream()
                    .filter(condition -> line.has(condition.getKey()))
                    .map(Map.Entry::getValue)
                    .reduce(BiPredicate::or);
            return new Choice(some.isEmpty(), line.has("topics-with-overrides"), some.orElse((partition, min) -> true));
        }
    }

    private TopicShapes() {}

    private static int inSync(Fields partition) {
        return partition.items("isr").size();
    }

    static String names(Fields result, Predicate<String> asked, boolean isWithInternal) {
        return result.items().stream()
                .filter(topic -> isWithInternal || !topic.is("internal"))
                .map(topic -> topic.text("name"))
                .filter(asked)
                .sorted()
                .map(name -> name + "\n")
                .collect(Collectors.joining());
    }

    static String description(Fields result, Choice choice) {
        StringBuilder out = new StringBuilder();
        for (Fields topic : result.items()) {
            if (choice.isOverridesOnly() && !hasOverrides(topic)) {
                continue;
            }
            List<Fields> partitions = topic.items("partitions");
            if (choice.isWithTopics()) {
                out.append(header(topic, partitions));
            }
            int min = Integer.parseInt(topic.part("configs").text("min.insync.replicas", "1"));
            for (Fields partition : partitions) {
                if (!choice.isOverridesOnly() && choice.partitions().test(partition, min)) {
                    out.append(partition(topic.text("name"), partition));
                }
            }
        }
        return out.toString();
    }

    private static String header(Fields topic, List<Fields> partitions) {
        byte[] id = HexFormat.of().parseHex(topic.text("topicId").replace("-", ""));
        return "Topic: " + topic.text("name")
                + "\tTopicId: " + Base64.getUrlEncoder().withoutPadding().encodeToString(id)
                + "\tPartitionCount: " + partitions.size()
                + "\tReplicationFactor: "
                + partitions.get(0).items("replicas").size()
                + "\tConfigs: "
                + configs(topic)
                + "\n";
    }

    /** Every topic has a flush mode. The usual one is left out, since scripts copy these settings to a Kafka. */
    private static String configs(Fields topic) {
        Fields configs = topic.part("configs");
        return configs.names().stream()
                .map(name -> name + "=" + configs.text(name))
                .filter(setting -> !setting.equals("flush.mode=commit"))
                .collect(Collectors.joining(","));
    }

    /** Every topic has a minimum of in-sync replicas, so the usual one is no override. */
    private static boolean hasOverrides(Fields topic) {
        int replicas = topic.items("partitions").get(0).items("replicas").size();
        return !configs(topic).matches("|min[.]insync[.]replicas=(2|" + Math.min(2, replicas) + ")");
    }

    private static String partition(String topic, Fields partition) {
        int leader = partition.number("leader").intValue();
        return "\tTopic: " + topic
                + "\tPartition: " + partition.number("partition").intValue()
                + "\tLeader: " + (leader < 0 ? "none" : leader)
                + "\tReplicas: " + partition.list("replicas")
                + "\tIsr: " + partition.list("isr")
                + "\tElr: " + partition.list("eligible")
                + "\tLastKnownElr: "
                + "\n";
    }

    /**
     * {@code topic:partition:offset} lines.
     *
     * @param asked the partitions of each topic
     */
    static String offsets(Fields result, Map<String, IntPredicate> asked, String field) {
        StringBuilder out = new StringBuilder();
        for (Fields topic : result.items()) {
            String name = topic.text("name");
            for (Fields partition : topic.items("partitions")) {
                int number = partition.number("partition").intValue();
                if (asked.get(name).test(number)) {
                    // Without a leader there is no offset, and Kafka leaves the field empty.
                    String offset = partition.text(field, "");
                    out.append(name + ":" + number + ":" + offset + "\n");
                }
            }
        }
        return out.toString();
    }

    static String elections(Fields answer) {
        String topic = answer.text("topic");
        String held = partitions(topic, answer, partition -> partition.is("held"));
        String needless = partitions(
                topic, answer, partition -> partition.text("error", "").equals("ELECTION_NOT_NEEDED"));
        return (held.isEmpty() ? "" : "Successfully completed leader election for partitions " + held + "\n")
                + (needless.isEmpty() ? "" : "Valid replica already elected for partitions " + needless + "\n");
    }

    static boolean areElectionsHeldOrNeedless(Fields result) {
        return result.items("partitions").stream()
                .allMatch(partition ->
                        partition.text("error", "ELECTION_NOT_NEEDED").equals("ELECTION_NOT_NEEDED"));
    }

    private static String partitions(String topic, Fields answer, Predicate<Fields> which) {
        return answer.items("partitions").stream()
                .filter(which)
                .map(partition -> topic + "-" + partition.number("partition").intValue())
                .collect(Collectors.joining(", "));
    }

    static String deletion(Fields answer) {
        return "partition: " + answer.text("topic") + "-"
                + answer.number("partition").intValue() + "\tlow_watermark: "
                + answer.number("logStart").longValue() + "\n";
    }
}
