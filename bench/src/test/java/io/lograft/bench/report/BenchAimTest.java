package io.lograft.bench.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.bench.cases.BenchCaseCatalog;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BenchAimTest {
    private static final String TLS = "TLS, one writer and three groups";

    private final List<BenchSample> samples = new ArrayList<>();

    @Test
    void eachRoundIsDividedByKafkasSameRound() {
        add(TLS, BenchSample.KAFKA, BenchSample.RATE, 10, 20, 40);
        add(TLS, BenchSample.KAFKA_CLIENT, BenchSample.RATE, 30, 50, 80);
        add(TLS, BenchSample.KAFKA, BenchSample.BROKER_CPU, 10, 10, 10);
        add(TLS, BenchSample.KAFKA_CLIENT, BenchSample.BROKER_CPU, 4, 6, 7);
        add("slow disk, quorum", BenchSample.KAFKA, BenchSample.P99, 10);
        add("slow disk, quorum", BenchSample.KAFKA, BenchSample.COMPILING, 0.2);
        add("slow disk, quorum", BenchSample.KAFKA_CLIENT, BenchSample.P99, 8, 1);

        assertThat(BenchAim.table(new BenchResults(samples)))
                .contains(
                        "| 2.50 (2.00–3.00) | 3 | 2.00 | met |",
                        "| 0.60 (0.40–0.70) | 3 | 0.50 | met in some rounds |",
                        "| 0.80 (Kafka: ‡) | 1 | 0.70 | missed |",
                        "|  | 0 | 1.10 | not measured |");
    }

    @Test
    void theSubjectHasTheCasesOfTheAimsAndNoOthers() {
        assertThat(new BenchCaseCatalog(new BenchOptions(Map.of())).of(BenchCaseCatalog.AIMS))
                .map(BenchCase::name)
                .hasSameElementsAs(BenchAim.ALL.stream().map(BenchAim::caseName).toList());
    }

    private void add(String caseName, String system, String figure, double... values) {
        for (int round = 0; round < values.length; round++) {
            samples.add(new BenchSample(caseName, system, round + 1, figure, values[round]));
        }
    }
}
