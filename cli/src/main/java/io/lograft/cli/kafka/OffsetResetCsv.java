package io.lograft.cli.kafka;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the CSV that {@code kafka-consumer-groups.sh --export} prints, and {@code --from-file} takes. Pure. */
final class OffsetResetCsv {
    /** The group stands first in a file for several groups; it may be quoted and hold commas. */
    private static final Pattern LINE = Pattern.compile("(?:(\"(?:[^\"]|\"\")*+\"|[^,\"]*),)?" + cell("[A-Za-z0-9._-]+")
            + "," + cell("[0-9]{1,9}") + "," + cell("[0-9]{1,18}"));

    record Row(String group, String topic, int partition, long offset) {}

    private OffsetResetCsv() {}

    private static String cell(String content) {
        return " *\"?(" + content + ")\"? *";
    }

    /** Parses the rows. A row without a group applies to each group on the command line. */
    static List<Row> read(String file, String text, List<String> groups) {
        Set<Row> rows = new LinkedHashSet<>();
        Set<Row> places = new HashSet<>();
        for (String line :
                text.lines().map(String::strip).filter(each -> !each.isEmpty()).toList()) {
            Matcher cells = LINE.matcher(line);
            if (!cells.matches()) {
                throw new KafkaToolUsageException(
                        file + " has a line '" + line + "', which is neither like orders,0,4 nor billing,orders,0,4");
            }
            if (cells.group(1) == null && groups.isEmpty()) {
                throw new KafkaToolUsageException(
                        file + " has a line '" + line + "' without a group; name it by --group");
            }
            for (String group : cells.group(1) == null ? groups : List.of(unquoted(cells.group(1)))) {
                Row row = new Row(
                        group, cells.group(2), Integer.parseInt(cells.group(3)), Long.parseLong(cells.group(4)));
                if (rows.add(row) && !places.add(new Row(group, row.topic(), row.partition(), 0))) {
                    throw new KafkaToolUsageException(file + " has two offsets for " + row.topic() + "-"
                            + row.partition() + " of group " + group);
                }
            }
        }
        return List.copyOf(rows);
    }

    private static String unquoted(String cell) {
        return cell.startsWith("\"") ? cell.substring(1, cell.length() - 1).replace("\"\"", "\"") : cell.strip();
    }

    /** Quotes a group id for CSV, if needed. */
    static String quoted(String group) {
        return group.matches("[A-Za-z0-9._-]+") ? group : '"' + group.replace("\"", "\"\"") + '"';
    }
}
