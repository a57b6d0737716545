package io.lograft.bench.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.bench.cases.BenchCaseCatalog;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BenchOptionsTest {
    @Test
    void variablesChooseCasesSystemsAndRounds() {
        BenchOptions options = new BenchOptions(Map.of("CASES", "lz4", "SYSTEMS", "Kafka SDK", "RUNS", "7"));

        assertThat(select(options)).singleElement().satisfies(only -> {
            assertThat(only.name()).isEqualTo("write 1 KiB, lz4");
            assertThat(only.contenders()).containsExactly(BenchmarkedSystem.KAFKA, BenchmarkedSystem.SDK);
            assertThat(only.rounds()).isEqualTo(7);
        });
        assertThat(options.isFullRun()).isFalse();
    }

    @Test
    void aBaselineIsMeasuredWithBothClients() {
        BenchOptions options = new BenchOptions(Map.of("CASES", "lz4", "BASELINE", "../older"));

        assertThat(select(options).getFirst().contenders())
                .containsExactly(
                        BenchmarkedSystem.KAFKA,
                        BenchmarkedSystem.KAFKA_CLIENT,
                        BenchmarkedSystem.SDK,
                        BenchmarkedSystem.BASELINE_SDK);
    }

    @Test
    void aSmokeRunDoesNotWriteTheManual() {
        assertThat(new BenchOptions(Map.of("RUNS", "5")).isFullRun()).isTrue();
        assertThat(new BenchOptions(Map.of("SCALE", "5")).isFullRun()).isFalse();
        assertThat(new BenchOptions(Map.of("RECORDS", "5")).isFullRun()).isFalse();
    }

    @Test
    void aCaseOfTheDefaultRunNeverMeasuresColdBrokersWhenItRunsAlone() {
        assertThat(select(new BenchOptions(Map.of())))
                .allSatisfy(each -> assertThat(each.warmUp()).as(each.name()).isPresent());
    }

    @Test
    void theWarmUpIsANumberOfSecondsOrNo() {
        assertThat(new BenchOptions(Map.of("WARM_UP", "20")).warmUpSecondsMax()).isEqualTo(20);
        assertThat(new BenchOptions(Map.of("WARM_UP", "no")).warmUpSecondsMax()).isZero();
    }

    @Test
    void aBadVariableIsNamed() {
        assertThatThrownBy(() -> select(new BenchOptions(Map.of("RUNS", "many"))))
                .hasMessageContaining("RUNS must be");
        assertThatThrownBy(() -> select(new BenchOptions(Map.of("SYSTEMS", "NATS"))))
                .hasMessageContaining("not NATS");
        assertThatThrownBy(() -> select(new BenchOptions(Map.of("CASES", "nothing"))))
                .hasMessageContaining("slow disk");
    }

    private static List<BenchCase> select(BenchOptions options) {
        return options.select(new BenchCaseCatalog(options).of(BenchCaseCatalog.DEFAULT));
    }
}
