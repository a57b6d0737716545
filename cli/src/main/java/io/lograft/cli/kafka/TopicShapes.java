package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.Documents.list;
import static io.lograft.cli.kafka.Documents.text;

import com.google.gson.JsonObject;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Prints the results of our topic commands as Kafka's tools do, which scripts read by awk. Pure. */
final class TopicShapes {
    private static final Map<String, Predicate<JsonObject>> CONDITIONS = Map.of(
            "under-replicated-partitions",
            partition ->
                    inSync(partition) < partition.getAsJsonArray("replicas").size(),
            "unavailable-partitions",
            partition -> partition.get("leader").getAsInt() < 0,
            "under-min-isr-partitions",
            partition -> inSync(partition) < partition.get("min").getAsInt(),
            "at-min-isr-partitions",
            partition -> inSync(partition) == partition.get("min").getAsInt());

    /** Which topics and partitions {@code --describe} is asked for. */
    record Choice(boolean isWithTopics, boolean isOverridesOnly, Predicate<JsonObject> partitions) {
        static Choice of(ToolLine line) {
            Optional<Predicate<JsonObject>> some = CONDITIONS.entrySet().stream()
                    .filter(condition -> line.has(condition.getKey()))
                    .map(Map.Entry::getValue)
                    .reduce(Predicate::or);
            return new Choice(some.isEmpty(), line.has("topics-with-overrides"), some.orElse(partition -> true));
        }
    }

    private TopicShapes() {}

    private static int inSync(JsonObject partition) {
        return partition.getAsJsonArray("isr").size();
    }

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
            if (choice.isOverridesOnly() && !hasOverrides(topic)) {
                continue;
            }
            List<JsonObject> partitions = Documents.objects(topic, "partitions");
            if (choice.isWithTopics()) {
                out.append(header(topic, partitions));
            }
            int min = Integer.parseInt(text(topic.getAsJsonObject("configs"), "min.insync.replicas", "1"));
            for (JsonObject partition : partitions) {
                partition.addProperty("min", min);
                if (!choice.isOverridesOnly() && choice.partitions().test(partition)) {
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
                + configs(topic)
                + "\n";
    }

    /** Every topic has a flush mode. The usual one is left out, since scripts copy these settings to a Kafka. */
    private static String configs(JsonObject topic) {
        return topic.getAsJsonObject("configs").entrySet().stream()
                .map(setting -> setting.getKey() + "=" + setting.getValue().getAsString())
                .filter(setting -> !setting.equals("flush.mode=commit"))
                .collect(Collectors.joining(","));
    }

    /** Every topic has a minimum of in-sync replicas, so the usual one is no override. */
    private static boolean hasOverrides(JsonObject topic) {
        int replicas = Documents.objects(topic, "partitions")
                .get(0)
                .getAsJsonArray("replicas")
                .size();
        return !configs(topic).matches("|min[.]insync[.]replicas=(2|" + Math.min(2, replicas) + ")");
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

    /**
     * {@code topic:partition:offset} lines.
     *
     * @param asked the partitions of each topic
     */
    static String offsets(String json, Map<String, IntPredicate> asked, String field) {
        StringBuilder out = new StringBuilder();
        for (JsonObject topic : Documents.objects(json)) {
            String name = topic.get("name").getAsString();
            for (JsonObject partition : Documents.objects(topic, "partitions")) {
                int number = partition.get("partition").getAsInt();
                if (asked.get(name).test(number)) {
                    // Without a leader there is no offset, and Kafka leaves the field empty.
                    String offset = text(partition, field, "");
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

    static boolean areElectionsHeldOrNeedless(String json) {
        return Documents.objects(Documents.objects(json).get(0), "partitions").stream()
                .allMatch(partition ->
                        text(partition, "error", "ELECTION_NOT_NEEDED").equals("ELECTION_NOT_NEEDED"));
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
