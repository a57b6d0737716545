package io.lograft.bench;

import io.lograft.bench.cases.BenchCaseCatalog;
import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.report.BenchAim;
import io.lograft.bench.report.BenchDocsWriter;
import io.lograft.bench.report.BenchHeadlineMetric;
import io.lograft.bench.report.BenchResultFile;
import io.lograft.bench.report.BenchResults;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.report.BenchTableFormatter;
import io.lograft.bench.report.WideTable;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchCaseRunner;
import io.lograft.bench.run.BenchOptions;
import io.lograft.bench.run.BenchmarkedSystem;
import io.lograft.bench.wide.WideRun;
import io.lograft.client.Lograft;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/**
 * The benchmark's entry point. It runs a named set of benchmark cases, or regenerates the manual's pages from saved
 * results. {@code bench/run --help} lists the arguments.
 *
 * <p>One Java program measures both systems, with all clients in one JVM. Load tools that live for a few seconds would
 * measure mostly their JIT compilers.
 */
public final class BenchMain {
    private static final Path HOME = Path.of(System.getProperty("lograft.home", "."));
    private static final String UNFIT =
            " **This run did not follow the method, so its figures are not fit to publish.**";

    /** The subjects whose cases are in the manual. Their trials are short, so a hang shows soon. */
    private static final List<String> PUBLISHED_SUBJECTS =
            List.of(BenchCaseCatalog.DEFAULT, BenchCaseCatalog.PRODUCTION, BenchCaseCatalog.AIMS, WideRun.SUBJECT);

    private BenchMain() {}

    public static void main(String[] arguments) throws Exception {
        String subject = arguments.length == 0 ? BenchCaseCatalog.DEFAULT : arguments[0];
        int status = 0;
        try {
            if (subject.equals("report")) {
                report(Stream.of(arguments).skip(1).map(Path::of).toList());
            } else {
                status = measure(subject, new BenchOptions(System.getenv())) ? 0 : 1;
            }
        } catch (IllegalArgumentException | IOException e) {
            System.err.println("error: " + (e instanceof NoSuchFileException ? "no such file: " : "") + e.getMessage());
            status = 2;
        }
        System.exit(status);
    }

    private static void report(List<Path> files) throws IOException {
        List<BenchSample> samples = List.of();
        for (Path file : files.isEmpty() ? List.of(HOME.resolve(BenchDocsWriter.RESULTS)) : files) {
            samples = new BenchResults(samples).updatedBy(new BenchResultFile(file).read());
        }
        BenchDocsWriter.write(HOME, samples);
    }

    /** Runs the cases, and returns whether all succeeded. */
    private static boolean measure(String subject, BenchOptions options) throws Exception {
        List<String> subjects = List.of(subject.split(",", -1));
        Optional<WideRun> wide = WideRun.of(subjects, options);
        List<BenchCase> selected = wide.map(WideRun::cases).orElseGet(() -> select(subjects, options));
        Path directory = Path.of(
                        options.text("BENCH_DIR", HOME.resolve("target/bench").toString()))
                .toAbsolutePath();
        String name = subject + "-"
                + DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").format(LocalDateTime.now(ZoneOffset.UTC));
        BenchEnvironment workbench = new BenchEnvironment(HOME, directory, name.replace(',', '+'));
        Runtime.getRuntime().addShutdownHook(new Thread(workbench::close));
        // A missing tool shows now, and not in the middle of the run.
        List<BenchSample> leftOut = wide.isPresent() ? wide.get().findMissingPrograms(workbench) : List.of();
        List<BenchCase> cases = selected.stream()
                .filter(each -> leftOut.stream().noneMatch(row -> row.caseName().equals(each.name())))
                .toList();
        if (!options.has("BASELINE")
                && cases.stream()
                        .flatMap(each -> each.contenders().stream())
                        .anyMatch(BenchmarkedSystem::hasKafkaBrokers)) {
            workbench.kafkaHome();
        }
        if (cases.stream().anyMatch(each -> each.shape().hardware() == BenchClusterSpec.Hardware.CLOUD)) {
            workbench.slowDiskLibrary();
        }
        Path path = directory.resolve(name + ".tsv");
        BenchResultFile results = new BenchResultFile(path);
        results.append(List.of(BenchSample.note(describe(workbench) + (options.isStandard() ? "" : UNFIT))));
        results.append(leftOut);
        System.err.println("The results go to " + path);

        boolean isPublished = subjects.stream().allMatch(PUBLISHED_SUBJECTS::contains);
        Duration trialMax = Duration.ofMinutes(isPublished && options.isStandard() ? (wide.isPresent() ? 6 : 3) : 30);
        new BenchCaseRunner(workbench, options, results, trialMax).run(cases);

        BenchResults all = new BenchResults(results.read());
        String table = wide.isPresent() ? WideTable.of(all) : BenchTableFormatter.table(all, all.cases(""));
        System.out.println(
                options.has("BASELINE") ? table.replaceAll("Kafka( or baseline)? \\|", "baseline |") : table);
        if (subjects.contains(BenchCaseCatalog.DEFAULT) && options.isFullRun()) {
            System.out.println(BenchHeadlineMetric.table(all));
        }
        if (subjects.contains(BenchCaseCatalog.AIMS)) {
            System.out.println(BenchAim.table(all));
        }
        if (isPublished && options.isFullRun() && !subjects.contains(BenchCaseCatalog.AIMS)) {
            // A rate that no system has reached this time must not keep its earlier results, nor a row that is gone.
            BenchResults stored = new BenchResults(new BenchResultFile(HOME.resolve(BenchDocsWriter.RESULTS)).read());
            BenchResults others = stored.without(
                    wide.isPresent()
                            ? stored.cases(WideTable.PREFIX)
                            : cases.stream().map(BenchCase::name).toList());
            BenchDocsWriter.write(HOME, others.updatedBy(all.samples()));
        } else if (isPublished && options.isStandard()) {
            System.err.println("To put these cases into the manual, run: bench/run report " + BenchDocsWriter.RESULTS
                    + " " + path);
        }
        for (String failed : all.failedCases()) {
            System.err.printf(
                    "error: a case has failed; the logs are in %s. To repeat it, run: CASES='^%s$' bench/run %s%n",
                    workbench.logs(), failed.replace(WideTable.PREFIX, "").replace('\'', '.'), subject);
        }
        return all.failedCases().isEmpty();
    }

    private static List<BenchCase> select(List<String> subjects, BenchOptions options) {
        BenchCaseCatalog catalog = new BenchCaseCatalog(options);
        // A case that two subjects have runs once.
        Set<String> names = new HashSet<>();
        return options.select(subjects.stream()
                .flatMap(each -> catalog.of(each).stream())
                .filter(each -> names.add(each.name()))
                .toList());
    }

    private static String describe(BenchEnvironment workbench) throws IOException {
        return "Measured on %s with Lograft %s and Kafka %s, on %d cores with JDK %d. Kafka's client has version %s."
                .formatted(
                        LocalDate.now(ZoneOffset.UTC),
                        Lograft.class.getPackage().getImplementationVersion(),
                        workbench.kafkaVersion(),
                        Runtime.getRuntime().availableProcessors(),
                        Runtime.version().feature(),
                        AppInfoParser.getVersion());
    }
}
