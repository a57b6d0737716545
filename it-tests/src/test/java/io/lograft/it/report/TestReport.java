package io.lograft.it.report;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingDouble;
import static java.util.stream.Collectors.toSet;

import io.lograft.it.report.ClassResult.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Sums up the reports of all modules below the working directory, for {@code bin/test}.
 *
 * <ul>
 *   <li>{@code show [SIZE]} prints what has happened, and writes the flaky classes to {@code target/flaky.txt}. With the size of the
 *       run, it compares the times with those in {@code target/class-times.txt}, and renews them. The exit status is 1 if a test
 *       has failed, and 3 if none has run.
 *   <li>{@code repeatable} prints the failed classes for {@code -Dit.test}, if all of them have real processes.
 * </ul>
 */
public final class TestReport {
    private static final int REASON_LINES_MAX = 12;
    private static final int REASON_LINE_LENGTH_MAX = 400;

    /** For a class that has run twice, only its second attempt. */
    private final List<ClassResult> results;

    private TestReport(List<ClassResult> attempts) {
        Set<String> repeated = attempts.stream()
                .filter(result -> result.isSecondAttempt() && result.has(Outcome.PASSED))
                .map(ClassResult::name)
                .collect(toSet());
        results = attempts.stream()
                .filter(result -> result.isSecondAttempt() == repeated.contains(result.name()))
                .sorted(Comparator.comparing(ClassResult::name))
                .toList();
    }

    public static void main(String[] arguments) throws IOException {
        TestReport report = new TestReport(readReports());
        if (arguments[0].equals("repeatable")) {
            System.out.println(String.join(",", report.repeatableClasses()));
        } else {
            System.exit(report.show(arguments.length > 1 ? arguments[1] : ""));
        }
    }

    private static List<ClassResult> readReports() throws IOException {
        Path root = Path.of("");
        PathMatcher isReport =
                root.getFileSystem().getPathMatcher("glob:{*,*/*,options/*/*}/target/*-reports/TEST-*.xml");
        List<ClassResult> results = new ArrayList<>();
        try (Stream<Path> files = Files.find(root, 6, (file, _) -> isReport.matches(file))) {
            for (Path file : files.toList()) {
                results.add(ClassResult.read(file));
            }
        }
        return results;
    }

    private List<String> repeatableClasses() {
        List<String> failed = results.stream()
                .filter(result -> result.has(Outcome.FAILED))
                .map(ClassResult::name)
                .distinct()
                .toList();
        return failed.stream().allMatch(name -> name.startsWith("io.lograft.it.")) ? failed : List.of();
    }

    private int show(String size) throws IOException {
        showTimes(size);
        section("Skipped tests", testsThat(Outcome.SKIPPED));
        List<String> flaky = results.stream()
                .filter(result ->
                        result.has(Outcome.FLAKY) || (result.isSecondAttempt() && !result.has(Outcome.FAILED)))
                .map(ClassResult::simpleName)
                .distinct()
                .toList();
        Files.write(Path.of("target/flaky.txt"), flaky);
        section("Flaky: these classes failed, and passed when they ran once more", flaky);
        section("Failed tests", testsThat(Outcome.FAILED));

        long passed = count(Outcome.PASSED) + count(Outcome.FLAKY);
        long failed = count(Outcome.FAILED);
        long skipped = count(Outcome.SKIPPED);
        System.out.println(passed + " passed, " + failed + " failed, " + skipped + " skipped");
        if (passed + failed + skipped == 0) {
            System.err.println("error: no test ran");
            return 3;
        }
        return failed > 0 ? 1 : 0;
    }

    private void showTimes(String size) throws IOException {
        Map<String, Double> seconds = results.stream()
                .collect(groupingBy(ClassResult::name, TreeMap::new, summingDouble(ClassResult::seconds)));
        section(
                "The slowest classes",
                seconds.entrySet().stream()
                        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                        .limit(10)
                        .map(entry -> entry.getKey() + ": " + Math.round(entry.getValue()) + " s")
                        .toList());
        if (!size.isEmpty()) {
            Path file = Path.of("target/class-times.txt");
            ClassTimes usual = new ClassTimes(file);
            section("Slower than they were. To accept that: cp " + file + " .ci/", usual.slowerClasses(size, seconds));
            usual.write(file, size, seconds);
        }
    }

    private List<String> testsThat(Outcome outcome) {
        return results.stream()
                .flatMap(result -> result.cases().stream()
                        .filter(test -> test.outcome() == outcome)
                        .map(test -> result.simpleName() + "#" + test.name() + ": " + test.reason()))
                .flatMap(text -> text.lines().limit(REASON_LINES_MAX))
                .map(line -> line.substring(0, Math.min(line.length(), REASON_LINE_LENGTH_MAX)))
                .toList();
    }

    private long count(Outcome outcome) {
        return results.stream()
                .flatMap(result -> result.cases().stream())
                .filter(test -> test.outcome() == outcome)
                .count();
    }

    private static void section(String title, List<String> lines) {
        if (!lines.isEmpty()) {
            System.out.println("== " + title);
            lines.forEach(line -> System.out.println("   " + line));
        }
    }
}
