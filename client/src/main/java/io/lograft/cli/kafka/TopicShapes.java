package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.Documents.list;
import static io.lograft.cli.kafka.Documents.text;

import com.google.gson.JsonObject;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Prints the results of our topic commands as Kafka's tools do, which scripts read by awk. Pure. */
final class TopicShapes {
    /** Which topics and partitions {@code --describe} is asked for. */
    record Choice(
            boolean isWithTopics, boolean isWithPartitions, boolean isWithInternal, Predicate<JsonObject> partitions) {
        static Choice of(ToolLine line) {
            boolean isSome = true;
            Predicate<JsonObject> asked = partition -> false;
            if (line.has("under-replicated-partitions")) {
                asked = partition -> partition.getAsJsonArray("isr").size()
                        < partition.getAsJsonArray("replicas").size();
            } else if (line.has("unavailable-partitions")) {
                asked = partition -> partition.get("leader").getAsInt() < 0;
            } else if (line.has("under-min-isr-partitions")) {
                asked = partition -> partition.getAsJsonArray("isr").size()
                        < partition.get("min").getAsInt();
            } else if (line.has("at-min-isr-partitions")) {
                asked = partition -> partition.getAsJsonArray("isr").size()
                        == partition.get("min").getAsInt();
            } else {
                isSome = false;
            }
            return new Choice(
                    !isSome,
                    !line.has("topics-with-overrides"),
                    !line.has("exclude-internal"),
                    isSome ? asked : partition -> true);
        }
    }

    private TopicShapes() {}

    static String names(String json, Predicate<String> asked, boolean isWithInternal) {
        return Documents.objects(json).stream()
                .filter(topic -> isWithInternal || !topic.get("internal").getAsBoolean())
                .map(topic -> topic.get("name").getAsString())
                .filter(asked)
                .sorted()
                .map(name -> name + "\n")
                .collect(Collectors.joining());
    }

    static String description(String json, Choice choice) {
        StringBuilder out = new StringBuilder();
        for (JsonObject topic : Documents.objects(json)) {
            if (topic.get("internal").getAsBoolean() && !choice.isWithInternal()) {
                continue;
            }
            List<JsonObject> partitions = Documents.objects(topic, "partitions");
            if (choice.isWithTopics()) {
                out.append(header(topic, partitions));
            }
            int min = Integer.parseInt(text(topic.getAsJsonObject("configs"), "min.insync.replicas", "1"));
            for (JsonObject partition : partitions) {
                partition.addProperty("min", min);
                if (choice.isWithPartitions() && choice.partitions().test(partition)) {
                    out.append(partition(topic.get("name").getAsString(), partition));
                }
            }
        }
        return out.toString();
    }

    private static String header(JsonObject topic, List<JsonObject> partitions) {
        byte[] id = HexFormat.of().parseHex(topic.get("topicId").getAsString().replace("-", ""));
        return "Topic: " + topic.get("name").getAsString()
                + "\tTopicId: " + Base64.getUrlEncoder().withoutPadding().encodeToString(id)
                + "\tPartitionCount: " + partitions.size()
                + "\tReplicationFactor: "
                + partitions.get(0).getAsJsonArray("replicas").size()
                + "\tConfigs: "
                + topic.getAsJsonObject("configs").entrySet().stream()
                        .map(setting ->
                                setting.getKey() + "=" + setting.getValue().getAsString())
                        .collect(Collectors.joining(","))
                + "\n";
    }

    private static String partition(String topic, JsonObject partition) {
        int leader = partition.get("leader").getAsInt();
        return "\tTopic: " + topic
                + "\tPartition: " + partition.get("partition").getAsInt()
                + "\tLeader: " + (leader < 0 ? "none" : leader)
                + "\tReplicas: " + list(partition, "replicas")
                + "\tIsr: " + list(partition, "isr")
                + "\tElr: " + list(partition, "eligible")
                + "\tLastKnownElr: "
                + "\n";
    }

    static String settings(String json) {
        StringBuilder out = new StringBuilder();
        for (JsonObject topic : Documents.objects(json)) {
            out.append("Dynamic configs for topic ")
                    .append(topic.get("name").getAsString())
                    .append(" are:\n");
            topic.getAsJsonObject("configs").entrySet().forEach(setting -> {
                String text = setting.getKey() + "=" + setting.getValue().getAsString();
                out.append("  " + text + " sensitive=false synonyms={DYNAMIC_TOPIC_CONFIG:" + text + "}\n");
            });
        }
        return out.toString();
    }

    /**
     * {@code topic:partition:offset} lines.
     *
     * @param asked partitions of each topic; none for all
     */
    static String offsets(String json, Map<String, Set<Integer>> asked, boolean isStart) {
        StringBuilder out = new StringBuilder();
        for (JsonObject topic : Documents.objects(json)) {
            String name = topic.get("name").getAsString();
            Set<Integer> numbers = asked.getOrDefault(name, Set.of());
            for (JsonObject partition : Documents.objects(topic, "partitions")) {
                int number = partition.get("partition").getAsInt();
                if (numbers.isEmpty() || numbers.contains(number)) {
                    // Without a leader there is no offset, and Kafka leaves the field empty.
                    String offset = text(partition, isStart ? "logStart" : "highWatermark", "");
                    out.append(name + ":" + number + ":" + offset + "\n");
                }
            }
        }
        return out.toString();
    }

    static String elections(String json) {
        JsonObject answer = Documents.objects(json).get(0);
        String topic = answer.get("topic").getAsString();
        String held =
                partitions(topic, answer, partition -> partition.get("held").getAsBoolean());
        String needless = partitions(
                topic, answer, partition -> text(partition, "error", "").equals("ELECTION_NOT_NEEDED"));
        return (held.isEmpty() ? "" : "Successfully completed leader election for partitions " + held + "\n")
                + (needless.isEmpty() ? "" : "Valid replica already elected for partitions " + needless + "\n");
    }

    private static String partitions(String topic, JsonObject answer, Predicate<JsonObject> which) {
        return Documents.objects(answer, "partitions").stream()
                .filter(which)
                .map(partition -> topic + "-" + partition.get("partition").getAsInt())
                .collect(Collectors.joining(", "));
    }

    static String deletion(String json) {
        JsonObject answer = Documents.objects(json).get(0);
        return "partition: " + answer.get("topic").getAsString() + "-"
                + answer.get("partition").getAsInt() + "\tlow_watermark: "
                + answer.get("logStart").getAsLong() + "\n";
    }
}
