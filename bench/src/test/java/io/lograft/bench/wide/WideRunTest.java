package io.lograft.bench.wide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.lograft.bench.report.BenchSample;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchOptions;
import io.lograft.bench.run.BenchmarkedSystem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class WideRunTest {
    /** The results file separates names with a semicolon, and the message about a failed row quotes its name as a regular expression. */
    @Test
    void eachRowHasItsOwnPlainName() {
        assertThat(WideRun.all(new BenchOptions(Map.of())))
                .extracting(row -> row.benchCase().name())
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("[^;|()*+?]+"));
    }

    @Test
    void aSubjectSelectsRows() {
        assertThat(cases("keyed", Map.of()))
                .isNotEmpty()
                .allMatch(each -> each.name().startsWith("wide: keyed"));
        assertThat(WideRun.of(List.of("production"), new BenchOptions(Map.of())))
                .isEmpty();
    }

    @Test
    void aBaselineCheckoutTakesThePlaceOfEveryRival() {
        assertThat(cases("wide", Map.of("CASES", "^HTTP, 8 readers")).getFirst().contenders())
                .containsExactly(BenchmarkedSystem.REFERENCE, BenchmarkedSystem.SDK);
        assertThat(cases("wide", Map.of("CASES", "^HTTP, 8 readers", "BASELINE", "../older"))
                        .getFirst()
                        .contenders())
                .containsExactly(BenchmarkedSystem.BASELINE_SDK, BenchmarkedSystem.SDK);
        assertThat(cases("wide", Map.of("CASES", "^one consumer$", "BASELINE", "../older"))
                        .getFirst()
                        .contenders())
                .containsExactly(BenchmarkedSystem.KAFKA, BenchmarkedSystem.KAFKA_CLIENT);
    }

    @Test
    void aRowsFigureFollowsFromTheRateAndComesFirst() {
        assertThat(reduced(WideRow.CALLS, 0.5))
                .containsExactly(entry(WideRow.CALLS, 500.0), entry(BenchSample.BROKER_CPU, 7.0));
        assertThat(reduced(WideRow.MILLIS, 0.5)).containsEntry(WideRow.MILLIS, 2.0);
        assertThat(reduced(WideRow.SECONDS, 0.5)).containsEntry(WideRow.SECONDS, 0.002);
        assertThat(reduced(WideRow.RECORDS, 0.5)).containsEntry(WideRow.RECORDS, 0.5);
        assertThatThrownBy(() -> reduced(WideRow.SECONDS, 0)).hasMessageContaining("measured nothing");
    }

    private static Map<String, Double> reduced(String figure, double perMs) {
        Map<String, Double> figures = new LinkedHashMap<>(
                Map.of(BenchSample.RATE, perMs, BenchSample.BROKER_CPU, 7.0, BenchSample.CLIENT_CPU, 1.0));
        WideRow.own("a row", figure, _ -> {}).reduce(figures);
        return figures;
    }

    private static List<BenchCase> cases(String subject, Map<String, String> variables) {
        return WideRun.of(List.of(subject), new BenchOptions(variables))
                .orElseThrow()
                .cases();
    }
}
