package io.lograft.bench.wide;

import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.report.WideTable;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rows that a run of the wide table has selected. */
public final class WideRun {
    public static final String SUBJECT = "wide";

    /** The subjects that select rows, with a regular expression for their names. */
    private static final Map<String, String> SUBJECTS =
            Map.of(SUBJECT, "", "clients", "^(Python|Node.js)", "keyed", "^keyed");

    private final Map<String, WideRow> rows = new LinkedHashMap<>();
    private final List<BenchCase> cases;

    private WideRun(List<String> subjects, BenchOptions options) {
        Pattern names = Pattern.compile(subjects.stream().map(SUBJECTS::get).collect(Collectors.joining("|")));
        all(options).stream()
                .filter(row -> names.matcher(row.benchCase().name()).find())
                .forEach(row -> rows.put(WideTable.PREFIX + row.benchCase().name(), row));
        List<BenchCase> offered = rows.values().stream()
                .map(options.has("BASELINE") ? WideRow::toBaselineCase : WideRow::toCase)
                .toList();
        cases = options.select(offered).stream()
                .map(each -> each.named(WideTable.PREFIX + each.name()))
                .toList();
    }

    /** Is empty if the subjects are not those of the wide table. */
    public static Optional<WideRun> of(List<String> subjects, BenchOptions options) {
        if (subjects.stream().noneMatch(SUBJECTS::containsKey)) {
            return Optional.empty();
        }
        if (!SUBJECTS.keySet().containsAll(subjects)) {
            throw new IllegalArgumentException("wide, clients and keyed cannot run together with other subjects");
        }
        return Optional.of(new WideRun(subjects, options));
    }

    /**
     * Returns all rows, with those of each cluster together. Rows that leave many groups or partitions behind come late,
     * and those that restart brokers last, so that they do not slow the others down.
     */
    static List<WideRow> all(BenchOptions options) {
        return Stream.of(
                        WriteRows.all(),
                        ReadRows.all(),
                        LatencyRows.all(),
                        TransactionRows.all(),
                        QueueRows.all(),
                        HttpRows.all(),
                        SchemaRows.all(),
                        PackageRows.all(),
                        CommandRows.all(),
                        TableRows.all(),
                        StorageRows.all(),
                        GroupRows.all(),
                        TopicRows.all(),
                        ConsoleRows.all(),
                        SecurityRows.all(),
                        RecoveryRows.all(options))
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(row -> row.benchCase().shape(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    public List<BenchCase> cases() {
        return cases;
    }

    /** Names each missing program and how to get it, and returns a sample for each row that is therefore left out. */
    public List<BenchSample> findMissingPrograms(BenchEnvironment workbench) throws IOException, InterruptedException {
        List<OutsideProgram> missing = new ArrayList<>();
        for (OutsideProgram program :
                cases.stream().flatMap(this::programsOf).distinct().toList()) {
            if (!program.isInstalled(workbench)) {
                System.err.printf(
                        "warning: %s is missing, so its rows are left out. To get it, run: %s%n",
                        program.title, program.installation);
                missing.add(program);
            }
        }
        List<BenchSample> leftOut = new ArrayList<>();
        for (BenchCase each : cases) {
            String titles = programsOf(each)
                    .filter(missing::contains)
                    .map(program -> program.title)
                    .collect(Collectors.joining(", "));
            if (!titles.isEmpty()) {
                leftOut.add(new BenchSample(each.name(), titles, 0, BenchSample.LEFT_OUT, 1));
            }
        }
        return leftOut;
    }

    private Stream<OutsideProgram> programsOf(BenchCase each) {
        return rows.get(each.name()).programs().stream();
    }
}
