package io.lograft.bench.report;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/** Draws benchmark results as SVG plots, on a white background so that they are readable on a dark page too. */
final class BenchPlotRenderer {
    private static final Map<String, String> COLORS = Map.of(
            BenchSample.KAFKA,
            "#6b7280",
            BenchSample.KAFKA_FSYNC,
            "#c4c8cf",
            BenchSample.KAFKA_CLIENT,
            "#56b4e9",
            BenchSample.SDK,
            "#0b5cad");
    private static final List<String> CURVES = List.of(BenchSample.KAFKA, BenchSample.KAFKA_CLIENT, BenchSample.SDK);
    private static final int WIDTH = 760;
    private static final int GROUP_HEIGHT = 80;
    private static final int BAR_WIDTH_MAX = 620;

    private final StringBuilder svg = new StringBuilder();

    private BenchPlotRenderer(List<String> systems, String title, int height) {
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d' font-family='sans-serif' font-size='12'>",
                WIDTH, height);
        add("<rect width='100%%' height='100%%' fill='white'/>");
        add("<text x='16' y='24' font-size='15' font-weight='bold'>%s</text>", escape(title));
        for (int i = 0; i < systems.size(); i++) {
            int x = 16 + i * 180;
            add("<rect x='%d' y='38' width='12' height='12' fill='%s'/>", x, COLORS.get(systems.get(i)));
            text(x + 18, 48, "start", systems.get(i));
        }
    }

    /** A group of bars for each headline, with its own scale. A line goes from the minimum to the maximum. */
    static String headlines(BenchResults results) {
        List<BenchHeadlineMetric> headlines = BenchHeadlineMetric.PLOTTED.stream()
                .filter(each -> results.cases("").contains(each.caseName()))
                .toList();
        int bottom = 80 + GROUP_HEIGHT * headlines.size();
        BenchPlotRenderer plot = new BenchPlotRenderer(
                BenchHeadlineMetric.SYSTEMS,
                "Lograft beside Kafka: medians, with lines from minimum to maximum",
                bottom + 12);
        for (int i = 0; i < headlines.size(); i++) {
            plot.bars(results, headlines.get(i), 16, 80 + i * GROUP_HEIGHT);
        }
        plot.text(
                16,
                bottom,
                "start",
                BenchTableFormatter.legend(plot.svg.toString()).strip());
        return plot.end();
    }

    private void bars(BenchResults results, BenchHeadlineMetric headline, int x, int top) {
        text(
                x,
                top,
                "start",
                headline.title() + (BenchSample.isRate(headline.figure()) ? " (more" : " (less") + " is better)");
        List<Optional<BenchMedianMinMax>> ranges = BenchHeadlineMetric.SYSTEMS.stream()
                .map(system -> results.of(headline.caseName(), system, headline.figure()))
                .toList();
        double unit = BAR_WIDTH_MAX
                / ranges.stream()
                        .flatMap(Optional::stream)
                        .mapToDouble(BenchMedianMinMax::max)
                        .filter(max -> max > 0)
                        .max()
                        .orElse(1);
        for (int i = 0; i < ranges.size(); i++) {
            int y = top + 7 + 16 * i;
            String marks = BenchTableFormatter.marks(results, headline.caseName(), BenchHeadlineMetric.SYSTEMS.get(i));
            if (ranges.get(i).isEmpty()) {
                text(x, y + 11, "start", BenchHeadlineMetric.SYSTEMS.get(i) + ": not measured" + marks);
                continue;
            }
            BenchMedianMinMax range = ranges.get(i).get();
            add(
                    "<rect x='%d' y='%d' width='%.1f' height='14' fill='%s'/>",
                    x, y, range.median() * unit, COLORS.get(BenchHeadlineMetric.SYSTEMS.get(i)));
            add("<path d='M%.1f %dH%.1f' stroke='black'/>", x + range.min() * unit, y + 7, x + range.max() * unit);
            text(x + 6 + range.max() * unit, y + 11, "start", headline.format(range.median()) + marks);
        }
    }

    /** Latency over the rate, which is the number in each case's name. The axis of latency is logarithmic. */
    static String latencies(BenchResults results, List<String> cases) {
        BenchPlotRenderer plot = new BenchPlotRenderer(
                CURVES, "Latency from end to end, ms (solid: p99, dashed: p50, hollow: could not keep up)", 420);
        double rateMax =
                cases.stream().mapToDouble(BenchPlotRenderer::rateOf).max().orElse(1);
        for (int ms = 1; ms <= 10_000; ms *= 10) {
            plot.add("<path d='M70 %.1fH730' stroke='#ddd'/>", heightOf(ms));
            plot.text(62, heightOf(ms) + 4, "end", String.format(Locale.ROOT, "%,d", ms));
        }
        ToDoubleFunction<String> xOf = caseName -> 70 + 650 * rateOf(caseName) / rateMax;
        for (String caseName : cases) {
            plot.text(
                    xOf.applyAsDouble(caseName),
                    388,
                    "middle",
                    String.format(Locale.ROOT, "%.0f", rateOf(caseName) / 1000));
        }
        plot.text(400, 408, "middle", "thousands of records a second");
        for (String system : CURVES) {
            plot.curve(results, cases, system, BenchSample.P99, xOf);
            plot.curve(results, cases, system, BenchSample.P50, xOf);
        }
        return plot.end();
    }

    private void curve(
            BenchResults results, List<String> cases, String system, String figure, ToDoubleFunction<String> xOf) {
        String color = COLORS.get(system);
        StringBuilder points = new StringBuilder();
        for (String caseName : cases) {
            results.of(caseName, system, figure).ifPresent(range -> {
                double x = xOf.applyAsDouble(caseName);
                double y = heightOf(range.median());
                points.append(String.format(Locale.ROOT, "%.1f,%.1f ", x, y));
                add(
                        "<circle cx='%.1f' cy='%.1f' r='4' stroke='%s' fill='%s'/>",
                        x, y, color, results.isBehind(caseName, system) ? "white" : color);
            });
        }
        add(
                "<polyline points='%s' fill='none' stroke='%s' stroke-width='2' stroke-dasharray='%s'/>",
                points, color, figure.equals(BenchSample.P50) ? "5" : "none");
    }

    private static double rateOf(String caseName) {
        return Double.parseDouble(caseName.replaceAll("\\D", ""));
    }

    private static double heightOf(double ms) {
        return 370 - 75 * Math.log10(Math.clamp(ms, 1, 10_000));
    }

    private void text(double x, double y, String anchor, String text) {
        add("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, anchor, escape(text));
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private void add(String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }

    private String end() {
        return svg + "</svg>\n";
    }
}
