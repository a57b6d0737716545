package io.lograft.cli.kafka;

import static io.lograft.broker.text.TerminalEscaper.escapeLine;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.group.GroupJson;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Prints the results of the {@code lograft group} commands as {@code kafka-consumer-groups.sh} does. Names are escaped,
 * so that a crafted name cannot fake a row of output. Pure.
 */
public final class ConsumerGroupsToolFormatter {
    public static final int WIDTH_MIN = 15;

    /** The kind of the groups that belong to {@code kafka-share-groups.sh}. */
    static final String SHARE = "share";

    private ConsumerGroupsToolFormatter() {}

    static String names(CliCommandResult result, boolean isWithState, Set<String> states) {
        List<String[]> rows = new ArrayList<>();
        for (GroupJson.Listed group : result.rows(GroupJson.Listed.class)) {
            boolean isInState =
                    states.isEmpty() || states.contains(group.state().toLowerCase(Locale.ROOT));
            if (isInState && !group.kind().equals(SHARE)) {
                rows.add(new String[] {escapeLine(group.group()), group.state()});
            }
        }
        if (!isWithState) {
            return rows.stream().map(row -> row[0] + "\n").collect(Collectors.joining());
        }
        int longest = rows.stream().mapToInt(row -> row[0].length()).max().orElse(0);
        return table(rows, new String[] {"GROUP", "STATE"}, Math.max(WIDTH_MIN, longest) + 10, 20);
    }

    static String offsets(CliCommandResult result) {
        GroupJson.Described group = result.as(GroupJson.Described.class);
        Map<String, GroupJson.Member> members = new HashMap<>();
        group.members().forEach(member -> members.put(member.memberId(), member));
        List<String[]> rows = new ArrayList<>();
        for (GroupJson.Position position : group.partitions()) {
            Optional<GroupJson.Member> owner = position.memberId().map(members::get);
            rows.add(new String[] {
                escapeLine(group.group()),
                position.partition().topic(),
                Integer.toString(position.partition().partition()),
                cell(position.committed()),
                cell(position.highWatermark()),
                cell(position.totalLag()),
                cell(position.memberId()),
                cell(owner.map(ConsumerGroupsToolFormatter::host)),
                cell(owner.map(GroupJson.Member::clientId))
            });
        }
        String[] heads = {
            "GROUP", "TOPIC", "PARTITION", "CURRENT-OFFSET", "LOG-END-OFFSET", "LAG", "CONSUMER-ID", "HOST", "CLIENT-ID"
        };
        return rows.isEmpty() ? "" : "\n" + table(rows, heads, WIDTH_MIN, WIDTH_MIN, 10, 15, 15, 15, 15, 15, 0);
    }

    /** The notice that Kafka prints on the standard error, so that scripts do not take it for a row. */
    static String idle(CliCommandResult result) {
        GroupJson.Described group = result.as(GroupJson.Described.class);
        return group.members().isEmpty()
                ? "\nConsumer group '" + escapeLine(group.group()) + "' has no active members.\n"
                : "";
    }

    private static String host(GroupJson.Member member) {
        return member.host().isEmpty() ? "-" : "/" + member.host();
    }

    private static String cell(OptionalLong number) {
        return number.isPresent() ? Long.toString(number.getAsLong()) : "-";
    }

    private static String cell(Optional<String> text) {
        return escapeLine(text.orElse("-"));
    }

    static String members(CliCommandResult result, boolean isVerbose) {
        GroupJson.Described group = result.as(GroupJson.Described.class);
        List<String[]> rows = new ArrayList<>();
        for (GroupJson.Member member : group.members()) {
            rows.add(new String[] {
                escapeLine(group.group()),
                escapeLine(member.memberId()),
                escapeLine(host(member)),
                escapeLine(member.clientId()),
                Integer.toString(member.partitions().size()),
                isVerbose ? assignment(member.partitions()) : ""
            });
        }
        String[] heads = {"GROUP", "CONSUMER-ID", "HOST", "CLIENT-ID", "#PARTITIONS", isVerbose ? "ASSIGNMENT" : ""};
        return "\n" + table(rows, heads, WIDTH_MIN, WIDTH_MIN, WIDTH_MIN, WIDTH_MIN, WIDTH_MIN, 0);
    }

    /** Formats an assignment like {@code orders:0,1;payments:0}. */
    private static String assignment(List<TopicPartition> partitions) {
        Map<String, List<String>> numbers = new TreeMap<>();
        partitions.forEach(partition -> numbers.computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                .add(Integer.toString(partition.partition())));
        return numbers.isEmpty()
                ? "-"
                : numbers.entrySet().stream()
                        .map(topic -> topic.getKey() + ":" + String.join(",", topic.getValue()))
                        .collect(Collectors.joining(";"));
    }

    static String state(CliCommandResult result) {
        GroupJson.Described group = result.as(GroupJson.Described.class);
        String[] row = {
            escapeLine(group.group()),
            escapeLine(group.coordinatorAddress()) + "  (" + group.coordinator() + ")",
            cell(group.assignor()),
            group.state(),
            Integer.toString(group.members().size())
        };
        String[] heads = {"GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS"};
        return "\n" + table(List.<String[]>of(row), heads, WIDTH_MIN, 25, 20, 20, 0);
    }

    static String moved(CliCommandResult result) {
        GroupJson.Reset reset = result.as(GroupJson.Reset.class);
        List<String[]> rows = new ArrayList<>();
        for (GroupJson.Moved move : reset.partitions()) {
            rows.add(new String[] {
                escapeLine(reset.group()),
                move.partition().topic(),
                Integer.toString(move.partition().partition()),
                Long.toString(move.after())
            });
        }
        return "\n"
                + table(rows, new String[] {"GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"}, WIDTH_MIN, WIDTH_MIN, 10, 0);
    }

    /** Lines that {@code --from-file} takes. */
    static String exported(CliCommandResult result, boolean isWithGroup) {
        GroupJson.Reset reset = result.as(GroupJson.Reset.class);
        String group = isWithGroup ? OffsetResetCsv.quoted(reset.group()) + "," : "";
        return reset.partitions().stream()
                .map(move -> group + move.partition().topic() + ","
                        + move.partition().partition() + "," + move.after() + "\n")
                .collect(Collectors.joining());
    }

    /**
     * Formats a table. Each column has at least the given width, and fits its longest cell. A column of width 0 is not
     * padded.
     */
    public static String table(List<String[]> rows, String[] heads, int... widths) {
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
