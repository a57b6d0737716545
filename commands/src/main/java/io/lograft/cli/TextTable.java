package io.lograft.cli;

import io.lograft.broker.text.TerminalEscaper;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A text table for CLI output, with aligned columns and right-aligned numbers. Not thread-safe. */
public final class TextTable {
    private static final String GAP = "  ";
    /** A longer cell stands out of its column, so that one long name does not push all rows apart. */
    private static final int WIDTH_MAX = 60;

    private final List<String> headings;
    private final List<List<String>> rows = new ArrayList<>();

    public TextTable(String... headings) {
        this.headings = List.of(headings);
    }

    /** Adds a row with one value per heading; throws IllegalArgumentException for another number. */
    public TextTable row(Object... values) {
        if (values.length != headings.size()) {
            throw new IllegalArgumentException(values.length + " values for " + headings.size() + " columns");
        }
        List<String> row = new ArrayList<>(values.length);
        for (Object value : values) {
            row.add(TerminalEscaper.escapeLine(String.valueOf(value)));
        }
        rows.add(row);
        return this;
    }

    /** Numbers as one cell: {@code 1,2,3}, or {@code -} for none. */
    public static String numbers(List<Integer> numbers) {
        return numbers.isEmpty() ? "-" : numbers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** The table as lines of text, each ended. */
    public String render() {
        StringBuilder text = new StringBuilder();
        List<Column> columns = IntStream.range(0, headings.size())
                .mapToObj(column -> new Column(width(column), isNumeric(column)))
                .toList();
        line(headings, columns, text);
        for (List<String> row : rows) {
            line(row, columns, text);
        }
        return text.toString();
    }

    private record Column(int width, boolean isNumeric) {}

    private static void line(List<String> cells, List<Column> columns, StringBuilder text) {
        int start = text.length();
        for (int column = 0; column < cells.size(); column++) {
            String cell = cells.get(column);
            String padding = " ".repeat(Math.max(0, columns.get(column).width() - cell.length()));
            text.append(column == 0 ? "" : GAP);
            text.append(columns.get(column).isNumeric() ? padding + cell : cell + padding);
        }
        int end = text.length();
        while (end > start && text.charAt(end - 1) == ' ') {
            end--;
        }
        text.setLength(end);
        text.append(System.lineSeparator());
    }

    private int width(int column) {
        int[] lengths =
                rows.stream().mapToInt(row -> row.get(column).length()).sorted().toArray();
        int usual = lengths.length == 0 ? 0 : lengths[lengths.length / 2];
        int width = headings.get(column).length();
        for (int length : lengths) {
            width = length > Math.max(WIDTH_MAX, usual) ? width : Math.max(width, length);
        }
        return width;
    }

    private boolean isNumeric(int column) {
        return !rows.isEmpty() && rows.stream().allMatch(row -> row.get(column).matches("-?[0-9][0-9.,]*|-"));
    }
}
