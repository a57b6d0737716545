package io.lograft.bench.report;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes the sentence that names each kind of case that Kafka wins, in any table of the manual. */
final class KafkaWinSummary {
    /** The words for the cases or the figures whose names match. The sentence has them in this order. */
    private record Kind(String pattern, String words) {}

    private static final List<Kind> CASES = List.of(
            new Kind("write keyed", "keyed writes"),
            new Kind("write .* for 25 s", "sustained writes"),
            new Kind("write .*(lz4|zstd)", "compressed writes"),
            new Kind("write \\d.*", "writes in large batches"),
            new Kind("TLS, write.*", "writes with TLS"),
            new Kind("read .*", "reads"),
            new Kind("one writer.*", "reads at the tail"),
            new Kind("rate .*", "some fixed rates"),
            new Kind("(keyed|cloud) .*", "a light load"),
            new Kind("(slow|stalling) disk", "a faulty disk with `flush.mode=commit`"),
            new Kind("slow disk, quorum", "a slow disk"),
            new Kind("stalling disk, quorum", "a stalling disk"),
            new Kind("first minute after a restart", "the first minute after a restart"));

    private static final List<Kind> FIGURES = List.of(
            new Kind(".*/s", "rate"),
            new Kind(".*CPU.*", "CPU time"),
            new Kind(".*JIT compilers.*", "the time for compiling"),
            new Kind(".*ms", "latency"),
            new Kind(".*MiB", "memory"));

    private KafkaWinSummary() {}

    static String of(BenchResults results) {
        Map<String, Set<String>> wins = new LinkedHashMap<>();
        List<String> cases = results.cases("").stream()
                .sorted(Comparator.comparingLong(name -> CASES.stream()
                        .takeWhile(kind -> !name.matches(kind.pattern()))
                        .count()))
                .toList();
        for (String caseName : cases) {
            for (String figure : results.figures(caseName)) {
                if (BenchVerdict.of(results, caseName, figure).equals(Optional.of(BenchVerdict.KAFKA))) {
                    wins.computeIfAbsent(words(CASES, caseName), kind -> new LinkedHashSet<>())
                            .add(
                                    figure.equals(BenchSample.CLIENT_CPU)
                                            ? "the client's CPU time"
                                            : words(FIGURES, figure));
                }
            }
        }
        if (wins.isEmpty()) {
            return "Kafka is ahead in none of the measured cases.\n";
        }
        return wins.entrySet().stream()
                .map(win -> win.getKey() + " (" + String.join(", ", win.getValue()) + ")")
                .collect(Collectors.joining(", ", "Of all measured cases, Kafka as it comes wins these: ", ".\n"));
    }

    /** A name of no known kind stands for itself, so that no win is left out. */
    private static String words(List<Kind> kinds, String name) {
        return kinds.stream()
                .filter(kind -> name.matches(kind.pattern()))
                .map(Kind::words)
                .findFirst()
                .orElse(name);
    }
}
