package io.lograft.bench.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries and aggregates the samples of a benchmark run. Cases and metrics keep the order in which they were measured.
 */
public record BenchResults(List<BenchSample> samples) {
    /** A round is cold if the JIT compilers took this share of the CPU time or more. */
    private static final double COLD_SHARE = 0.1;

    private static final String CASE_SEPARATOR = "; ";
    private static final Set<String> MARKS = Set.of(
            BenchSample.BEHIND,
            BenchSample.COMPILING,
            BenchSample.DISTURBED,
            BenchSample.WARM_UP_UNFINISHED,
            BenchSample.LEFT_OUT,
            BenchSample.FAILED);

    /** Returns whether the figures are those of a cold round. */
    public static boolean isCold(Map<String, Double> figures) {
        return figures.getOrDefault(BenchSample.COMPILING, 0.0) >= COLD_SHARE;
    }

    /** Returns whether the figure describes the conditions of a round, and not its result. */
    public static boolean isMark(String figure) {
        return MARKS.contains(figure);
    }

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

    /**
     * Merges in later samples. A case that was measured again keeps its position, with only its later results. The note
     * of a run stays as long as one of its cases does.
     */
    public List<BenchSample> updatedBy(List<BenchSample> later) {
        BenchResults laterResults = new BenchResults(later);
        Map<String, List<BenchSample>> byCase = byCase(samples);
        byCase.putAll(byCase(later));
        byCase.remove(BenchSample.NOTE);
        Stream<BenchSample> notes =
                Stream.concat(notesExcept(laterResults.cases("")), laterResults.notesExcept(List.of()));
        return Stream.concat(notes, byCase.values().stream().flatMap(List::stream))
                .toList();
    }

    /** Returns the notes that still describe a case, each with the list of those cases. */
    private Stream<BenchSample> notesExcept(List<String> replacedCases) {
        return samples.stream()
                .filter(BenchSample::isNote)
                .map(note -> {
                    List<String> listed = List.of(note.system().split(CASE_SEPARATOR, -1));
                    String kept = cases("").stream()
                            .filter(name -> note.system().isEmpty() || listed.contains(name))
                            .filter(name -> !replacedCases.contains(name))
                            .collect(Collectors.joining(CASE_SEPARATOR));
                    return new BenchSample(BenchSample.NOTE, kept, 0, note.figure(), 0);
                })
                .filter(note -> !note.system().isEmpty());
    }

    public BenchResults without(List<String> caseNames) {
        return new BenchResults(samples.stream()
                .filter(sample -> !caseNames.contains(sample.caseName()))
                .toList());
    }

    /** Returns the cases with such names, and the notes that describe them. */
    BenchResults only(Predicate<String> names) {
        List<String> others = cases("").stream().filter(names.negate()).toList();
        Stream<BenchSample> own = without(others).samples.stream().filter(sample -> !sample.isNote());
        return new BenchResults(Stream.concat(notesExcept(others), own).toList());
    }

    private static Map<String, List<BenchSample>> byCase(List<BenchSample> samples) {
        return samples.stream()
                .collect(Collectors.groupingBy(BenchSample::caseName, LinkedHashMap::new, Collectors.toList()));
    }

    /** Whether any round was cold. */
    boolean wasCompiling(String caseName, String system) {
        return of(caseName, system, BenchSample.COMPILING)
                .filter(range -> range.max() >= COLD_SHARE)
                .isPresent();
    }

    /** Returns the ratios of a system's figure to a rival's, each of one round in which both were measured. */
    double[] ratios(String caseName, String system, String rival, String figure) {
        Map<Integer, Double> divisors = samplesOf(caseName, rival, figure)
                .filter(sample -> sample.value() > 0)
                .collect(Collectors.toMap(BenchSample::round, BenchSample::value));
        return samplesOf(caseName, system, figure)
                .filter(sample -> divisors.containsKey(sample.round()))
                .mapToDouble(sample -> sample.value() / divisors.get(sample.round()))
                .toArray();
    }

    boolean hasRun(String caseName, String system) {
        return samples.stream()
                .anyMatch(sample ->
                        sample.caseName().equals(caseName) && sample.system().equals(system));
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
        return BenchMedianMinMax.of(samplesOf(caseName, system, figure)
                .mapToDouble(BenchSample::value)
                .toArray());
    }

    private Stream<BenchSample> samplesOf(String caseName, String system, String figure) {
        return samples.stream()
                .filter(sample -> sample.caseName().equals(caseName)
                        && sample.system().equals(system)
                        && sample.figure().equals(figure));
    }
}
