package io.lograft.cli.table;

import io.lograft.cli.CliFailure;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One field of an Iceberg table's partitioning.
 *
 * @param transform as Iceberg's specification spells it, such as {@code identity}, {@code month} or {@code bucket[16]}
 * @param column its name in the table, with dots between nested names
 */
public record TablePartitionField(String transform, String column) {
    private static final String COLUMN = "\\s*([^\\s(),]+)\\s*";
    private static final Pattern BY_TIME = Pattern.compile("(?i)(year|month|day|hour)s?\\(" + COLUMN + "\\)");
    private static final Pattern BY_NUMBER =
            Pattern.compile("(?i)(bucket|truncate)\\(\\s*([1-9]\\d{0,8})\\s*," + COLUMN + "\\)");

    /** Parses the value of {@code --partition-by}, which is "none" or a list as in Spark's {@code PARTITIONED BY}. */
    public static List<TablePartitionField> parseAll(String text) {
        // A comma between parentheses separates no fields.
        return text.equals("none")
                ? List.of()
                : Stream.of(text.split(",(?![^(]*\\))", -1))
                        .map(field -> parse(field.strip()))
                        .toList();
    }

    private static TablePartitionField parse(String text) {
        Matcher byTime = BY_TIME.matcher(text);
        if (byTime.matches()) {
            return new TablePartitionField(byTime.group(1).toLowerCase(Locale.ROOT), byTime.group(2));
        }
        Matcher byNumber = BY_NUMBER.matcher(text);
        if (byNumber.matches()) {
            return new TablePartitionField(
                    byNumber.group(1).toLowerCase(Locale.ROOT) + "[" + byNumber.group(2) + "]", byNumber.group(3));
        }
        if (text.matches(COLUMN)) {
            return new TablePartitionField("identity", text);
        }
        throw new CliFailure(
                CliFailure.USAGE,
                "--partition-by: '" + text + "' is none of COLUMN, year(COLUMN), month(COLUMN), day(COLUMN),"
                        + " hour(COLUMN), bucket(N, COLUMN) and truncate(N, COLUMN)");
    }
}
