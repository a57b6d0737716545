package io.lograft.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the default benchmark's result tables into the manual and the README, between their markers, and draws the
 * plots.
 */
public final class BenchDocsWriter {
    /** The samples from which the published figures were made. */
    public static final String RESULTS = "bench/results.tsv";

    /** Each table has the cases whose names begin with the name of its marker. */
    private static final List<String> TABLES = List.of("write", "read", "rate", "keyed", "cloud", "kill", "slow");

    private BenchDocsWriter() {}

    public static void write(Path home, List<BenchSample> samples) throws IOException {
        BenchResults results = new BenchResults(samples);
        Files.write(
                home.resolve(RESULTS), samples.stream().map(BenchSample::line).toList());
        Path manual = home.resolve("docs/reference/benchmarks.md");
        Files.writeString(manual.resolveSibling("benchmarks.svg"), BenchPlotRenderer.headlines(results));
        Files.writeString(
                manual.resolveSibling("benchmarks-latency.svg"),
                BenchPlotRenderer.latencies(results, results.cases("rate")));
        Files.writeString(manual, manual(Files.readString(manual), results));
        Path readme = home.resolve("README.md");
        Files.writeString(readme, readme(Files.readString(readme), results));
        System.err.println("The tables and plots of " + manual + " and " + readme + " are written.");
    }

    static String manual(String page, BenchResults results) {
        String note = results.samples().stream()
                .filter(sample -> sample.caseName().equals(BenchSample.NOTE))
                .map(sample -> sample.figure() + "\n")
                .collect(Collectors.joining());
        String text = replace(page, "run", note);
        for (String name : TABLES) {
            String plot = name.equals("rate") ? "![Latency against rate](benchmarks-latency.svg)\n\n" : "";
            text = replace(text, name, plot + BenchTableFormatter.table(results, results.cases(name)));
        }
        return text;
    }

    static String readme(String page, BenchResults results) {
        return replace(
                page,
                "headlines",
                "![Rates, CPU time and latency of Kafka and Lograft](docs/reference/benchmarks.svg)\n"
                        + BenchTableFormatter.legend(BenchPlotRenderer.headlines(results)) + "\n"
                        + BenchHeadlineMetric.summary(results));
    }

    static String replace(String page, String name, String content) {
        String begin = "<!-- bench:" + name + " -->\n";
        String end = "<!-- /bench:" + name + " -->";
        int from = page.indexOf(begin);
        int to = page.indexOf(end);
        if (from < 0 || to < from) {
            throw new IllegalArgumentException("the page lacks the markers " + begin.strip() + " and " + end);
        }
        return page.substring(0, from) + begin + "\n" + content + "\n" + page.substring(to);
    }
}
