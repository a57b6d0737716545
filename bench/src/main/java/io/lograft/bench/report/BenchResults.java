package io.lograft.bench.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Queries and aggregates the samples of a benchmark run. Cases and metrics keep the order in which they were measured.
 */
public record BenchResults(List<BenchSample> samples) {
    /** A JVM counts as warm if its compilers take less than this share of the CPU time. */
    public static final double QUIET_SHARE = 0.05;

    private static final Set<String> MARKS = Set.of(BenchSample.BEHIND, BenchSample.COMPILING, BenchSample.FAILED);

    /** Returns the names of the cases with this prefix. */
    public List<String> cases(String prefix) {
        return samples.stream()
                .map(BenchSample::caseName)
                .filter(name -> name.startsWith(prefix) && !name.equals(BenchSample.NOTE))
                .distinct()
                .toList();
    }

    public List<String> failedCases() {
        return samples.stream()
                .filter(sample -> sample.figure().equals(BenchSample.FAILED))
                .map(BenchSample::caseName)
                .distinct()
                .toList();
    }

    /** Whether the system did not keep up in at least half of the rounds. */
    public boolean isBehind(String caseName, String system) {
        return of(caseName, system, BenchSample.BEHIND)
                .filter(range -> range.median() > 0)
                .isPresent();
    }

    /** Merges in later samples. A case that was measured again keeps its position, with only its later results. */
    public List<BenchSample> updatedBy(List<BenchSample> later) {
        Map<String, List<BenchSample>> byCase = byCase(samples);
        byCase.putAll(byCase(later));
        return byCase.values().stream().flatMap(List::stream).toList();
    }

    private static Map<String, List<BenchSample>> byCase(List<BenchSample> samples) {
        return samples.stream()
                .collect(Collectors.groupingBy(BenchSample::caseName, LinkedHashMap::new, Collectors.toList()));
    }

    boolean wasCompiling(String caseName, String system) {
        return of(caseName, system, BenchSample.COMPILING)
                .filter(range -> range.median() >= 2 * QUIET_SHARE)
                .isPresent();
    }

    boolean hasFailed(String caseName, String system) {
        return of(caseName, system, BenchSample.FAILED).isPresent();
    }

    List<String> figures(String caseName) {
        return samples.stream()
                .filter(sample -> sample.caseName().equals(caseName))
                .map(BenchSample::figure)
                .filter(figure -> !MARKS.contains(figure))
                .distinct()
                .toList();
    }

    Optional<BenchMedianMinMax> of(String caseName, String system, String figure) {
        return BenchMedianMinMax.of(samples.stream()
                .filter(sample -> sample.caseName().equals(caseName)
                        && sample.system().equals(system)
                        && sample.figure().equals(figure))
                .mapToDouble(BenchSample::value)
                .toArray());
    }
}
