package io.lograft.bench.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats benchmark results as Markdown tables. The best median of each row is bold, whichever system has it. */
public final class BenchTableFormatter {
    /** The figures of a system, or their ratios to those of a rival. */
    private record Column(String system, Optional<String> rival) {
        static Column of(String system) {
            return new Column(system, Optional.empty());
        }

        static Column ratio(String system, String rival) {
            return new Column(system, Optional.of(rival));
        }
    }

    private static final List<String> SYSTEMS = List.of(
            BenchSample.KAFKA,
            BenchSample.KAFKA_FSYNC,
            BenchSample.KAFKA_CLIENT,
            BenchSample.BASELINE_SDK,
            BenchSample.SDK);

    private static final List<Column> COLUMNS = List.of(
            Column.of(BenchSample.KAFKA),
            Column.of(BenchSample.KAFKA_FSYNC),
            Column.of(BenchSample.KAFKA_CLIENT),
            Column.ratio(BenchSample.KAFKA_CLIENT, BenchSample.KAFKA),
            Column.ratio(BenchSample.KAFKA_CLIENT, BenchSample.KAFKA_FSYNC),
            Column.of(BenchSample.BASELINE_SDK),
            Column.of(BenchSample.SDK),
            Column.ratio(BenchSample.SDK, BenchSample.KAFKA),
            Column.ratio(BenchSample.SDK, BenchSample.BASELINE_SDK));

    private static final String BEHIND = "†";
    private static final String COMPILING = "‡";
    private static final String UNFINISHED = "§";
    private static final String FAILED = "✗";

    private BenchTableFormatter() {}

    /** Has a row for each figure of each case, with the median of the rounds' ratios to Kafka. */
    public static String table(BenchResults results, List<String> cases) {
        Predicate<String> hasRun = system -> cases.stream().anyMatch(name -> results.hasRun(name, system));
        List<Column> columns = COLUMNS.stream()
                .filter(column ->
                        hasRun.test(column.system()) && column.rival().stream().allMatch(hasRun))
                .toList();
        List<String> titles = new ArrayList<>(List.of("case", "figure"));
        columns.forEach(
                column -> titles.add(column.rival().map(rival -> "÷ " + rival).orElse(column.system())));
        titles.add("rounds");
        StringBuilder table = new StringBuilder(row(titles) + "|---|---|" + "---:|".repeat(columns.size() + 1) + "\n");
        for (String caseName : cases) {
            List<String> figures = results.figures(caseName);
            String title = caseName;
            for (String figure : figures.isEmpty() ? List.of("") : figures) {
                List<String> cells = new ArrayList<>(List.of(title, figure));
                for (Column column : columns) {
                    cells.add(column.rival()
                            .map(rival -> ratio(results, caseName, column.system(), rival, figure))
                            .orElseGet(() -> cell(results, caseName, column.system(), figure)));
                }
                cells.add(String.valueOf(ranges(results, caseName, figure)
                        .mapToInt(BenchMedianMinMax::rounds)
                        .min()
                        .orElse(0)));
                table.append(row(cells));
                title = "";
            }
        }
        return table + legend(table.toString());
    }

    private static String cell(BenchResults results, String caseName, String system, String figure) {
        String text = results.of(caseName, system, figure)
                .map(range -> isBest(results, caseName, system, figure) ? "**" + range.text() + "**" : range.text())
                .orElse("");
        return (text + marks(results, caseName, system)).strip();
    }

    /** The signs that follow a figure which needs a warning. {@link #legend} explains them. */
    static String marks(BenchResults results, String caseName, String system) {
        return (results.isBehind(caseName, system) ? " " + BEHIND : "")
                + (results.wasCompiling(caseName, system) ? " " + COMPILING : "")
                + (results.of(caseName, system, BenchSample.WARM_UP_UNFINISHED).isPresent() ? " " + UNFINISHED : "")
                + (results.hasFailed(caseName, system) ? " " + FAILED : "");
    }

    /** Returns whether this system has the best median. Systems that fell behind are excluded. */
    private static boolean isBest(BenchResults results, String caseName, String system, String figure) {
        double sign = BenchSample.isRate(figure) ? 1 : -1;
        double own = results.of(caseName, system, figure).orElseThrow().median();
        return !results.isBehind(caseName, system)
                && ranges(results, caseName, figure).count() > 1
                && SYSTEMS.stream()
                        .filter(other -> !results.isBehind(caseName, other))
                        .flatMap(other -> results.of(caseName, other, figure).stream())
                        .allMatch(other -> sign * own >= sign * other.median());
    }

    /** The latency of a growing backlog depends on the length of the round, so it has no ratio. */
    private static String ratio(BenchResults results, String caseName, String system, String rival, String figure) {
        if (results.isBehind(caseName, system) || results.isBehind(caseName, rival)) {
            return "";
        }
        return BenchMedianMinMax.of(results.ratios(caseName, system, rival, figure))
                .map(BenchMedianMinMax::median)
                .map(BenchMedianMinMax::format)
                .orElse("");
    }

    private static Stream<BenchMedianMinMax> ranges(BenchResults results, String caseName, String figure) {
        return SYSTEMS.stream().flatMap(system -> results.of(caseName, system, figure).stream());
    }

    static String row(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    /** A paragraph that explains the marks in the text. It is empty if there are none. */
    static String legend(String text) {
        String legend = Stream.of(
                        BEHIND + " The system could not keep up with the rate.",
                        COMPILING
                                + " The JIT compilers still took a tenth of the CPU time or more, in at least one round.",
                        UNFINISHED + " The time for the warm-up ran out.",
                        FAILED + " A round failed.")
                .filter(line -> text.contains(line.substring(0, 1)))
                .collect(Collectors.joining(" "));
        return legend.isEmpty() ? "" : "\n" + legend + "\n";
    }
}
