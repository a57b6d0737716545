package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.Documents.text;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Prints the results of our group commands as {@code kafka-consumer-groups.sh} does. Pure. */
final class GroupShapes {
    private static final int WIDTH_MIN = 15;

    private GroupShapes() {}

    static String names(String json, boolean isWithState, Set<String> states) {
        List<String[]> rows = new ArrayList<>();
        for (JsonObject group : Documents.objects(json)) {
            String state = group.get("state").getAsString();
            if (states.isEmpty() || states.contains(state.toLowerCase(Locale.ROOT))) {
                rows.add(new String[] {group.get("group").getAsString(), state});
            }
        }
        if (!isWithState) {
            return rows.stream().map(row -> row[0] + "\n").collect(Collectors.joining());
        }
        int longest = rows.stream().mapToInt(row -> row[0].length()).max().orElse(0);
        return table(rows, new String[] {"GROUP", "STATE"}, Math.max(WIDTH_MIN, longest) + 10, 20);
    }

    static String offsets(String json) {
        JsonObject group = Documents.objects(json).get(0);
        Map<String, JsonObject> members = new HashMap<>();
        Documents.objects(group, "members").forEach(member -> members.put(text(member, "memberId", "-"), member));
        List<String[]> rows = new ArrayList<>();
        for (JsonObject partition : Documents.objects(group, "partitions")) {
            String member = text(partition, "memberId", "-");
            JsonObject owner = members.getOrDefault(member, new JsonObject());
            rows.add(new String[] {
                group.get("group").getAsString(),
                partition.get("topic").getAsString(),
                partition.get("partition").getAsString(),
                text(partition, "committed", "-"),
                text(partition, "logEnd", "-"),
                text(partition, "lag", "-"),
                member,
                host(owner),
                text(owner, "clientId", "-")
            });
        }
        String[] heads = {
            "GROUP", "TOPIC", "PARTITION", "CURRENT-OFFSET", "LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID"
        };
        return rows.isEmpty() ? "" : "\n" + table(rows, heads, WIDTH_MIN, WIDTH_MIN, 10, 15, 15, 15, 15, 15, 0);
    }

    /** The notice that Kafka prints on the standard error, so that scripts do not take it for a row. */
    static String idle(String json) {
        JsonObject group = Documents.objects(json).get(0);
        return group.getAsJsonArray("members").isEmpty()
                ? "\nConsumer group '" + group.get("group").getAsString() + "' has no active members.\n"
                : "";
    }

    private static String host(JsonObject member) {
        String host = text(member, "host", "");
        return host.isEmpty() ? "-" : "/" + host;
    }

    static String members(String json, boolean isVerbose) {
        JsonObject group = Documents.objects(json).get(0);
        List<String[]> rows = new ArrayList<>();
        for (JsonObject member : Documents.objects(group, "members")) {
            List<JsonObject> partitions = Documents.objects(member, "partitions");
            rows.add(new String[] {
                group.get("group").getAsString(),
                member.get("memberId").getAsString(),
                host(member),
                text(member, "clientId", "-"),
                Integer.toString(partitions.size()),
                isVerbose ? assignment(partitions) : ""
            });
        }
        String[] heads = {"GROUP", "CONSUMER-ID", "HOST", "CLIENT-ID", "#PARTITIONS", isVerbose ? "ASSIGNMENT" : ""};
        return "\n" + table(rows, heads, WIDTH_MIN, WIDTH_MIN, WIDTH_MIN, WIDTH_MIN, WIDTH_MIN, 0);
    }

    /** {@code orders:0,1;payments:0}. */
    private static String assignment(List<JsonObject> partitions) {
        Map<String, List<String>> numbers = new TreeMap<>();
        partitions.forEach(
                partition -> numbers.computeIfAbsent(partition.get("topic").getAsString(), topic -> new ArrayList<>())
                        .add(partition.get("partition").getAsString()));
        return numbers.isEmpty()
                ? "-"
                : numbers.entrySet().stream()
                        .map(topic -> topic.getKey() + ":" + String.join(",", topic.getValue()))
                        .collect(Collectors.joining(";"));
    }

    static String state(String json) {
        JsonObject group = Documents.objects(json).get(0);
        String coordinator = text(group, "coordinatorAddress", "-") + "  (" + text(group, "coordinator", "-") + ")";
        String[] row = {
            group.get("group").getAsString(),
            coordinator,
            text(group, "assignor", "-"),
            group.get("state").getAsString(),
            Integer.toString(group.getAsJsonArray("members").size())
        };
        String[] heads = {"GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS"};
        return "\n" + table(List.<String[]>of(row), heads, WIDTH_MIN, 25, 20, 20, 0);
    }

    static String moved(String json) {
        JsonObject answer = Documents.objects(json).get(0);
        List<String[]> rows = new ArrayList<>();
        for (JsonObject partition : Documents.objects(answer, "partitions")) {
            rows.add(new String[] {
                answer.get("group").getAsString(),
                partition.get("topic").getAsString(),
                partition.get("partition").getAsString(),
                partition.get("after").getAsString()
            });
        }
        return "\n"
                + table(rows, new String[] {"GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"}, WIDTH_MIN, WIDTH_MIN, 10, 0);
    }

    /** Lines that {@code --from-file} takes. */
    static String exported(String json, boolean isWithGroup) {
        JsonObject answer = Documents.objects(json).get(0);
        String group = isWithGroup ? ResetFile.quoted(answer.get("group").getAsString()) + "," : "";
        return Documents.objects(answer, "partitions").stream()
                .map(partition -> group + partition.get("topic").getAsString() + ","
                        + partition.get("partition").getAsString() + ","
                        + partition.get("after").getAsString() + "\n")
                .collect(Collectors.joining());
    }

    /**
     * Columns at least so wide, and as wide as their longest cell; the last one ends with its text where its width is
     * 0.
     */
    private static String table(List<String[]> rows, String[] heads, int... widths) {
        StringBuilder out = new StringBuilder();
        List<String[]> all = new ArrayList<>(List.<String[]>of(heads));
        all.addAll(rows);
        for (String[] row : all) {
            for (int column = 0; column < heads.length; column++) {
                int width = widths[column];
                for (String[] other : width == 0 ? List.<String[]>of() : all) {
                    width = Math.max(width, other[column].length());
                }
                out.append(column == 0 ? "" : " ")
                        .append(row[column])
                        .append(" ".repeat(Math.max(0, width - row[column].length())));
            }
            out.append('\n');
        }
        return out.toString();
    }
}
