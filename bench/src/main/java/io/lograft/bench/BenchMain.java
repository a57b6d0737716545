package io.lograft.bench;

import io.lograft.bench.cases.BenchCaseCatalog;
import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.cluster.BenchEnvironment;
import io.lograft.bench.report.BenchDocsWriter;
import io.lograft.bench.report.BenchResultFile;
import io.lograft.bench.report.BenchResults;
import io.lograft.bench.report.BenchSample;
import io.lograft.bench.report.BenchTableFormatter;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchCaseRunner;
import io.lograft.bench.run.BenchOptions;
import io.lograft.bench.run.BenchmarkedSystem;
import io.lograft.client.Lograft;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/**
 * The benchmark's entry point. It runs a named set of benchmark cases, or regenerates the manual's pages from saved
 * results. {@code bench/run --help} lists the arguments.
 */
public final class BenchMain {
    private static final Path HOME = Path.of(System.getProperty("lograft.home", "."));
    private static final String UNFIT =
            " **This run did not follow the method, so its figures are not fit to publish.**";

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
        BenchCaseCatalog catalog = new BenchCaseCatalog(options);
        List<BenchCase> cases = options.select(Stream.of(subject.split(",", -1))
                .flatMap(each -> catalog.of(each).stream())
                .toList());
        Path directory = Path.of(
                        options.text("BENCH_DIR", HOME.resolve("target/bench").toString()))
                .toAbsolutePath();
        String name = subject + "-"
                + DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").format(LocalDateTime.now(ZoneOffset.UTC));
        BenchEnvironment workbench = new BenchEnvironment(HOME, directory, name.replace(',', '+'));
        Runtime.getRuntime().addShutdownHook(new Thread(workbench::close));
        // A missing tool shows now, and not in the middle of the run.
        if (cases.stream().anyMatch(each -> each.contenders().contains(BenchmarkedSystem.KAFKA))) {
            workbench.kafkaHome();
        }
        if (cases.stream().anyMatch(each -> each.shape().hardware() == BenchClusterSpec.Hardware.CLOUD)) {
            workbench.slowDiskLibrary();
        }
        Path path = directory.resolve(name + ".tsv");
        BenchResultFile results = new BenchResultFile(path);
        results.append(List.of(BenchSample.note(describe(workbench) + (options.isStandard() ? "" : UNFIT))));
        System.err.println("The results go to " + path);

        boolean isDefaultRun = subject.equals(BenchCaseCatalog.DEFAULT) && options.isFullRun();
        new BenchCaseRunner(workbench, options, results).run(cases, isDefaultRun && !options.has("RUNS"));

        List<BenchSample> samples = results.read();
        BenchResults all = new BenchResults(samples);
        System.out.println(BenchTableFormatter.table(all, all.cases("")));
        if (isDefaultRun) {
            BenchDocsWriter.write(HOME, samples);
        } else if (subject.equals(BenchCaseCatalog.DEFAULT) && options.isStandard()) {
            System.err.println("To put these cases into the manual, run: bench/run report " + BenchDocsWriter.RESULTS
                    + " " + path);
        }
        for (String failed : all.failedCases()) {
            System.err.printf(
                    "error: a case has failed; the logs are in %s. To repeat it, run: CASES='^%s$' bench/run %s%n",
                    workbench.logs(), failed, subject);
        }
        return all.failedCases().isEmpty();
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
