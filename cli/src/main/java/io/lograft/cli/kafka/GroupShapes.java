package io.lograft.cli.kafka;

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
    static final int WIDTH_MIN = 15;

    /** The kind of the groups that belong to {@code kafka-share-groups.sh}. */
    static final String SHARE = "share";

    private GroupShapes() {}

    static String names(Fields result, boolean isWithState, Set<String> states) {
        List<String[]> rows = new ArrayList<>();
        for (Fields group : result.items()) {
            String state = group.text("state");
            boolean isInState = states.isEmpty() || states.contains(state.toLowerCase(Locale.ROOT));
            if (isInState && !group.text("kind", "").equals(SHARE)) {
                rows.add(new String[] {group.text("group"), state});
            }
        }
        if (!isWithState) {
            return rows.stream().map(row -> row[0] + "\n").collect(Collectors.joining());
        }
        int longest = rows.stream().mapToInt(row -> row[0].length()).max().orElse(0);
        return table(rows, new String[] {"GROUP", "STATE"}, Math.max(WIDTH_MIN, longest) + 10, 20);
    }

    static String offsets(Fields group) {
        Map<String, Fields> members = new HashMap<>();
        group.items("members").forEach(member -> members.put(member.text("memberId", "-"), member));
        List<String[]> rows = new ArrayList<>();
        for (Fields partition : group.items("partitions")) {
            String member = partition.text("memberId", "-");
            Fields owner = members.getOrDefault(member, new Fields(Map.of()));
            rows.add(new String[] {
                group.text("group"),
                partition.text("topic"),
                partition.text("partition"),
                partition.text("committed", "-"),
                partition.text("logEnd", "-"),
                partition.text("lag", "-"),
                member,
                host(owner),
                owner.text("clientId", "-")
            });
        }
        String[] heads = {
            "GROUP", "TOPIC", "PARTITION", "CURRENT-OFFSET", "LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID"
        };
        return rows.isEmpty() ? "" : "\n" + table(rows, heads, WIDTH_MIN, WIDTH_MIN, 10, 15, 15, 15, 15, 15, 0);
    }

    /** The notice that Kafka prints on the standard error, so that scripts do not take it for a row. */
    static String idle(Fields group) {
        return group.items("members").isEmpty()
                ? "\nConsumer group '" + group.text("group") + "' has no active members.\n"
                : "";
    }

    private static String host(Fields member) {
        String host = member.text("host", "");
        return host.isEmpty() ? "-" : "/" + host;
    }

    static String members(Fields group, boolean isVerbose) {
        List<String[]> rows = new ArrayList<>();
        for (Fields member : group.items("members")) {
            List<Fields> partitions = member.items("partitions");
            rows.add(new String[] {
                group.text("group"),
                member.text("memberId"),
                host(member),
                member.text("clientId", "-"),
                Integer.toString(partitions.size()),
                isVerbose ? assignment(partitions) : ""
            });
        }
        String[] heads = {"GROUP", "CONSUMER-ID", "HOST", "CLIENT-ID", "#PARTITIONS", isVerbose ? "ASSIGNMENT" : ""};
        return "\n" + table(rows, heads, WIDTH_MIN, WIDTH_MIN, WIDTH_MIN, WIDTH_MIN, WIDTH_MIN, 0);
    }

    /** {@code orders:0,1;payments:0}. */
    private static String assignment(List<Fields> partitions) {
        Map<String, List<String>> numbers = new TreeMap<>();
        partitions.forEach(partition -> numbers.computeIfAbsent(partition.text("topic"), topic -> new ArrayList<>())
                .add(partition.text("partition")));
        return numbers.isEmpty()
                ? "-"
                : numbers.entrySet().stream()
                        .map(topic -> topic.getKey() + ":" + String.join(",", topic.getValue()))
                        .collect(Collectors.joining(";"));
    }

    static String state(Fields group) {
        String coordinator = group.text("coordinatorAddress", "-") + "  (" + group.text("coordinator", "-") + ")";
        String[] row = {
            group.text("group"),
            coordinator,
            group.text("assignor", "-"),
            group.text("state"),
            Integer.toString(group.items("members").size())
        };
        String[] heads = {"GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS"};
        return "\n" + table(List.<String[]>of(row), heads, WIDTH_MIN, 25, 20, 20, 0);
    }

    static String moved(Fields answer) {
        List<String[]> rows = new ArrayList<>();
        for (Fields partition : answer.items("partitions")) {
            rows.add(new String[] {
                answer.text("group"), partition.text("topic"), partition.text("partition"), partition.text("after")
            });
        }
        return "\n"
                + table(rows, new String[] {"GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"}, WIDTH_MIN, WIDTH_MIN, 10, 0);
    }

    /** Lines that {@code --from-file} takes. */
    static String exported(Fields answer, boolean isWithGroup) {
        String group = isWithGroup ? ResetFile.quoted(answer.text("group")) + "," : "";
        return answer.items("partitions").stream()
                .map(partition -> group + partition.text("topic") + ","
                        + partition.text("partition") + ","
                        + partition.text("after") + "\n")
                .collect(Collectors.joining());
    }

    /**
     * Columns at least so wide, and as wide as their longest cell; the last one ends with its text where its width is
     * 0.
     */
    static String table(List<String[]> rows, String[] heads, int... widths) {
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
