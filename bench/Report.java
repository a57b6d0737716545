import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Prints the results of compare.sh as Markdown, a table for each test, and draws the rates as multiples of Kafka's.
 * Arguments: the results (test, case, system, figure, value), and the SVG file to write.
 */
public final class Report {
    private static final String RATE = "records/s";
    private static final String KAFKA = "Kafka";
    private static final List<String> ORDER = List.of(KAFKA, "SDK", "Lograft", "Kafka-fsync", "NATS", "NATS-fsync");
    private static final Map<String, Look> LOOKS = Map.of(
            KAFKA, new Look(KAFKA, "black"),
            "Kafka-fsync", new Look("Kafka with fsync", "#777777"),
            "NATS", new Look("NATS", "#5aa469"),
            "NATS-fsync", new Look("NATS with fsync", "#8e5ea2"),
            "Lograft", new Look("Lograft, Kafka's client", "#d9822b"),
            "SDK", new Look("Lograft", "#1f6fb2"));

    private static final int LABEL_WIDTH = 330;
    private static final int PLOT_WIDTH = 440;
    private static final int ROW_HEIGHT = 20;
    private static final int TOP = 64;

    /** How a system appears in tables and in the plot. */
    private record Look(String name, String colour) {}

    private record Row(String test, String name, String system) {
        Look look() {
            return LOOKS.get(system);
        }
    }

    private record Spread(double median, double min, double max) {
        static Spread of(List<Double> values) {
            List<Double> sorted = values.stream().sorted().toList();
            double median = (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
            return new Spread(median, sorted.getFirst(), sorted.getLast());
        }

        Spread over(double divisor) {
            return new Spread(median / divisor, min / divisor, max / divisor);
        }

        /** Has two decimals if the median is below {@code fineBelow}. */
        String format(double fineBelow) {
            String digits = median >= 100 ? "%,.0f" : median >= fineBelow ? "%.1f" : "%.2f";
            return text(digits + " (" + digits + "–" + digits + ")", median, min, max);
        }
    }

    private final Map<Row, Map<String, List<Double>>> rows = new LinkedHashMap<>();

    public static void main(String[] arguments) throws IOException {
        Report report = new Report();
        for (String line : Files.readAllLines(Path.of(arguments[0]))) {
            String[] fields = line.split("\t");
            report.rows
                    .computeIfAbsent(new Row(fields[0], fields[1], fields[2]), row -> new LinkedHashMap<>())
                    .computeIfAbsent(fields[3], figure -> new ArrayList<>())
                    .add(Double.parseDouble(fields[4]));
        }
        report.tests().forEach(report::printTable);
        Files.writeString(Path.of(arguments[1]), report.plot());
    }

    private List<String> tests() {
        return rows.keySet().stream().map(Row::test).distinct().toList();
    }

    /** The cases in the order of the run, and in each the systems in a fixed order. */
    private List<Row> rowsOf(String test) {
        List<String> names = rows.keySet().stream().map(Row::name).distinct().toList();
        return rows.keySet().stream()
                .filter(row -> row.test().equals(test))
                .sorted(Comparator.comparingInt((Row row) -> names.indexOf(row.name()))
                        .thenComparingInt(row -> ORDER.indexOf(row.system())))
                .toList();
    }

    private void printTable(String test) {
        List<String> figures = rowsOf(test).stream()
                .flatMap(row -> rows.get(row).keySet().stream())
                .distinct()
                .toList();
        String head = String.join(" | ", figures).replace(RATE, "1,000 records/s | ratio");
        System.out.println("| " + test + " | system | " + head + " |");
        System.out.println("|---|---|" + "---:|".repeat(head.split("\\|").length));
        String lastName = "";
        for (Row row : rowsOf(test)) {
            List<String> cells = new ArrayList<>();
            cells.add(row.name().equals(lastName) ? "" : row.name());
            cells.add(row.look().name());
            figures.forEach(figure -> cells.add(cell(row, figure)));
            System.out.println("| " + String.join(" | ", cells) + " |");
            lastName = row.name();
        }
        System.out.println();
    }

    private String cell(Row row, String figure) {
        List<Double> values = rows.get(row).get(figure);
        if (!figure.equals(RATE)) {
            return values == null ? "" : Spread.of(values).format(figure.endsWith(" ms") ? 10 : 1);
        }
        return Spread.of(values).over(1_000).format(1) + " | " + (hasRatio(row) ? ratioText(ratio(row).median()) : "");
    }

    private static String ratioText(double ratio) {
        return text(ratio < 0.1 ? "%.3f" : "%.2f", ratio);
    }

    private boolean hasRatio(Row row) {
        return !row.system().equals(KAFKA) && rows.get(row).containsKey(RATE) && rows.containsKey(ofKafka(row));
    }

    /** The row's rates as multiples of Kafka's median. */
    private Spread ratio(Row row) {
        return Spread.of(rows.get(row).get(RATE)).over(Spread.of(rows.get(ofKafka(row)).get(RATE)).median());
    }

    private static Row ofKafka(Row row) {
        return new Row(row.test(), row.name(), KAFKA);
    }

    private String plot() {
        List<Row> bars = tests().stream()
                .flatMap(test -> rowsOf(test).stream())
                .filter(this::hasRatio)
                .toList();
        int top = (int) Math.ceil(bars.stream().mapToDouble(row -> ratio(row).max()).max().orElse(1));
        double unit = (double) PLOT_WIDTH / top;
        int bottom = TOP + bars.size() * ROW_HEIGHT;
        StringBuilder svg = new StringBuilder(text("""
                <svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" font-family="sans-serif" font-size="12">
                <rect width="100%%" height="100%%" fill="white"/>
                <text x="10" y="20" font-size="14">Rate as a multiple of Kafka's median: median, min and max</text>
                <text x="10" y="38">%s</text>
                """, LABEL_WIDTH + PLOT_WIDTH + 20, bottom + 10, legend(bars)));
        for (int times = 0; times <= top; times++) {
            svg.append(text("""
                    <path d="M%1$.0f %2$dV%3$d" stroke="%4$s"/><text x="%1$.0f" y="%5$d" text-anchor="middle">%6$d</text>
                    """, LABEL_WIDTH + times * unit, TOP, bottom, times == 1 ? "black" : "#ddd", TOP - 6, times));
        }
        for (int i = 0; i < bars.size(); i++) {
            svg.append(bar(bars.get(i), TOP + i * ROW_HEIGHT + ROW_HEIGHT / 2, unit));
        }
        return svg + "</svg>\n";
    }

    private static String legend(List<Row> bars) {
        return bars.stream()
                .map(Row::look)
                .distinct()
                .map(look -> text("<tspan fill=\"%s\">■ %s</tspan>", look.colour(), look.name()))
                .collect(Collectors.joining(" "));
    }

    private String bar(Row row, int middle, double unit) {
        Spread pixels = ratio(row).over(1 / unit);
        String colour = row.look().colour();
        return text("<text x=\"%d\" y=\"%d\" text-anchor=\"end\">%s, %s</text>", LABEL_WIDTH - 8, middle + 4, row.test(), row.name())
                + text("<path d=\"M%d %dh%.0f\" stroke=\"%s\" stroke-width=\"14\" opacity=\".8\"/>", LABEL_WIDTH, middle, Math.max(1, pixels.median()), colour)
                + text("<path d=\"M%.0f %dH%.0f\" stroke=\"black\"/>\n", LABEL_WIDTH + pixels.min(), middle, LABEL_WIDTH + pixels.max());
    }

    private static String text(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
