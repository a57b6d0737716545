package io.lograft.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Writes the benchmark's result tables into the manual and the README, between their markers, and draws the
 * plots.
 */
public final class BenchDocsWriter {
    /** The samples from which the published figures were made. */
    public static final String RESULTS = "bench/results.tsv";

    /** Each table has the cases whose names begin with the name of its marker. */
    private static final List<String> TABLES = List.of(
            "write",
            "read",
            "rate",
            "keyed",
            "cloud",
            "kill",
            "slow",
            "stalling",
            "one writer",
            "TLS",
            "first minute",
            "memory");

    private static final String NOT_MEASURED = "No run has measured this yet.\n";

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

    static String manual(String page, BenchResults all) {
        BenchResults wide = all.only(WideTable::isRow);
        BenchResults results = all.only(name -> !WideTable.isRow(name));
        String text =
                replace(page, "wide", wide.samples().isEmpty() ? NOT_MEASURED : runs(wide) + "\n" + WideTable.of(wide));
        text = replace(text, "run", runs(results));
        text = replace(text, "summary", BenchHeadlineMetric.table(results) + "\n" + KafkaWinSummary.of(results));
        for (String name : TABLES) {
            String plot = name.equals("rate") ? "![Latency against rate](benchmarks-latency.svg)\n\n" : "";
            List<String> cases = results.cases(name);
            text = replace(
                    text, name, cases.isEmpty() ? NOT_MEASURED : plot + BenchTableFormatter.table(results, cases));
        }
        return text;
    }

    /** Describes the newest run, and then each one that differs from it, with its cases. */
    private static String runs(BenchResults results) {
        List<BenchSample> notes =
                results.samples().stream().filter(BenchSample::isNote).toList();
        if (notes.isEmpty()) {
            return "";
        }
        String newest = notes.getLast().figure();
        return notes.stream()
                .filter(note -> !note.figure().equals(newest))
                .map(note -> "\nThese cases are from an earlier run: " + note.system() + ".\n" + note.figure() + "\n")
                .collect(Collectors.joining("", newest + "\n", ""));
    }

    static String readme(String page, BenchResults results) {
        return replace(
                page,
                "headlines",
                BenchHeadlineMetric.sentence(results)
                        + "\n![Rates, latency and failover of Kafka and Lograft](docs/reference/benchmarks.svg)\n");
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
