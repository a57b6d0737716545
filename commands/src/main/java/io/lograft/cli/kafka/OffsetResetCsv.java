package io.lograft.cli.kafka;

import io.lograft.cli.Terminal;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes the CSV that {@code kafka-consumer-groups.sh --export} prints, and {@code --from-file} takes. As in
 * Kafka, a quoted group id has its characters as they are, line breaks too.
 */
public final class OffsetResetCsv {
    private static final String BLANKS = " \\t";

    private static final Pattern EMPTY_LINES = Pattern.compile("[" + BLANKS + "\\r\\n]*+");

    /** The group stands first in a file for several groups; only in quotes may it have commas or invisible characters. */
    private static final Pattern LINE = Pattern.compile("(?:(\"(?:[^\"]++|\"\")*+\"|[^,\"\\r\\n\\u00a0\\ufeff]*+),)?"
            + cell("[A-Za-z0-9._-]+") + "," + cell("[0-9]{1,9}") + "," + cell("[0-9]{1,18}") + "(?:[\\r\\n]|\\z)");

    public record Row(String group, String topic, int partition, long offset) {}

    private OffsetResetCsv() {}

    private static String cell(String content) {
        return "[" + BLANKS + "]*+\"?(" + content + ")\"?[" + BLANKS + "]*+";
    }

    /** Parses the rows. A row without a group applies to each group on the command line. */
    public static List<Row> read(String file, String text, List<String> groups) {
        Set<Row> rows = new LinkedHashSet<>();
        Set<Row> places = new HashSet<>();
        Matcher cells = LINE.matcher(text);
        for (int at = nextLine(text, 0); at < text.length(); at = nextLine(text, cells.end())) {
            boolean isRow = cells.region(at, text.length()).lookingAt();
            String line = isRow
                    ? cells.group().strip()
                    : text.substring(at).lines().findFirst().orElseThrow().strip();
            if (!isRow) {
                throw new KafkaToolUsageException(file + " has a line '"
                        + line.replace("\u00a0", "<no-break space>").replace("\ufeff", "<byte order mark>")
                        + "', which is neither like orders,0,4 nor billing,orders,0,4");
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
        if (rows.isEmpty()) {
            throw new KafkaToolUsageException(file + " has no offsets");
        }
        return List.copyOf(rows);
    }

    private static int nextLine(String text, int from) {
        Matcher empty = EMPTY_LINES.matcher(text).region(from, text.length());
        return empty.lookingAt() ? empty.end() : from;
    }

    private static String unquoted(String cell) {
        return cell.startsWith("\"") ? cell.substring(1, cell.length() - 1).replace("\"\"", "\"") : cell.strip();
    }

    /** Quotes a group id for CSV, if needed. */
    public static String quoted(String group) {
        return group.matches("[A-Za-z0-9._-]+") ? group : '"' + group.replace("\"", "\"\"") + '"';
    }

    /** Prints exported lines. Only a terminal gets control characters escaped, because they could control it. */
    public static void print(PrintStream out, String lines) {
        if (Terminal.isStdoutTerminal()) {
            out.print(lines);
        } else {
            out.writeBytes(lines.getBytes(StandardCharsets.UTF_8));
        }
    }
}
