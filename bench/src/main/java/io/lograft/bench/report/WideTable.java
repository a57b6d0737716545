package io.lograft.bench.report;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Formats the results of {@code make bench-wide}: the rows that have a rival, with the worst first, and then the plain
 * figures. A row's figure is the first that it has saved.
 */
public final class WideTable {
    /** The names of the rows begin with this in a file of results. */
    public static final String PREFIX = "wide: ";

    /** A row is behind if its lead is less than this. A smaller difference is within the noise. */
    private static final double LEAD_MIN = 0.9;

    private static final List<String> OURS = List.of(BenchSample.KAFKA_CLIENT, BenchSample.SDK);
    private static final List<String> RIVALS =
            List.of(BenchSample.KAFKA, BenchSample.BASELINE_SDK, BenchSample.REFERENCE);

    private final BenchResults results;

    private WideTable(BenchResults results) {
        this.results = results;
    }

    public static boolean isRow(String caseName) {
        return caseName.startsWith(PREFIX);
    }

    public static String of(BenchResults results) {
        return new WideTable(results).text();
    }

    private String text() {
        List<String> rows = results.cases(PREFIX);
        List<String> measured =
                rows.stream().filter(row -> missingPrograms(row).isEmpty()).toList();
        List<String> compared = measured.stream()
                .filter(row -> system(row, RIVALS).isPresent())
                .sorted(Comparator.comparingDouble(row -> lead(row).orElse(0.0)))
                .toList();
        List<String> plain =
                measured.stream().filter(row -> !compared.contains(row)).toList();
        List<String> leftOut =
                rows.stream().filter(row -> !measured.contains(row)).toList();
        String text = Stream.of(
                        table(
                                "| row | figure | Kafka or baseline | Lograft | lead | CPU |\n|---|---|---:|---:|---:|---:|\n",
                                compared,
                                this::comparison),
                        summary(compared),
                        table(
                                "| row without a baseline | figure | Lograft |\n|---|---|---:|\n",
                                plain,
                                row -> List.of(figure(row), cell(row, OURS))),
                        table("| row that was left out | missing |\n|---|---|\n", leftOut, this::missingPrograms))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("\n"));
        return text + BenchTableFormatter.legend(text);
    }

    private static String table(String head, List<String> rows, Function<String, List<String>> cells) {
        return rows.isEmpty()
                ? ""
                : rows.stream()
                        .map(row ->
                                "| " + row.substring(PREFIX.length()) + " " + BenchTableFormatter.row(cells.apply(row)))
                        .collect(Collectors.joining("", head, ""));
    }

    private List<String> comparison(String row) {
        Optional<Double> cpu = median(ratios(row, BenchSample.BROKER_CPU));
        return List.of(
                figure(row),
                cell(row, RIVALS),
                cell(row, OURS),
                lead(row).map(BenchMedianMinMax::format).orElse(""),
                cpu.map(BenchMedianMinMax::format).orElse(""));
    }

    private String summary(List<String> rows) {
        double[] leads = rows.stream()
                .flatMap(row -> lead(row).stream())
                .mapToDouble(lead -> lead)
                .toArray();
        int unknown = rows.size() - leads.length;
        return median(DoubleStream.of(leads))
                .map(median -> "The median lead is %s. Rows that are behind by more than a tenth: %d of %d.%s\n"
                        .formatted(
                                BenchMedianMinMax.format(median),
                                DoubleStream.of(leads)
                                        .filter(lead -> lead < LEAD_MIN)
                                        .count(),
                                leads.length,
                                unknown == 0 ? "" : " Rows without a lead, which do not count: " + unknown + "."))
                .orElse("");
    }

    /** How many times as fast Lograft is. A row with a failed round has no lead, whatever its other rounds say. */
    private Optional<Double> lead(String row) {
        if (results.failedCases().contains(row)) {
            return Optional.empty();
        }
        String figure = figure(row);
        return median(ratios(row, figure).map(ratio -> BenchSample.isRate(figure) ? ratio : 1 / ratio));
    }

    /** Returns our figure divided by the rival's, for each round. */
    private DoubleStream ratios(String row, String figure) {
        return DoubleStream.of(results.ratios(
                row, system(row, OURS).orElse(""), system(row, RIVALS).orElse(""), figure));
    }

    private static Optional<Double> median(DoubleStream values) {
        return BenchMedianMinMax.of(values.filter(Double::isFinite).toArray()).map(BenchMedianMinMax::median);
    }

    private String cell(String row, List<String> side) {
        return system(row, side)
                .map(system -> results.of(row, system, figure(row))
                                .map(BenchMedianMinMax::text)
                                .orElse("")
                        + BenchTableFormatter.marks(results, row, system))
                .orElse("")
                .strip();
    }

    private String figure(String row) {
        return results.figures(row).stream().findFirst().orElse("");
    }

    private Optional<String> system(String row, List<String> side) {
        return side.stream().filter(system -> results.hasRun(row, system)).findFirst();
    }

    private List<String> missingPrograms(String row) {
        return results.samples().stream()
                .filter(sample ->
                        sample.caseName().equals(row) && sample.figure().equals(BenchSample.LEFT_OUT))
                .map(BenchSample::system)
                .toList();
    }
}
