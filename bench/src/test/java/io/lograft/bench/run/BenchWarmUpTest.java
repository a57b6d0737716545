package io.lograft.bench.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.report.BenchSample;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class BenchWarmUpTest {
    private static final BenchCase WRITE = BenchCase.of("write", BenchClusterSpec.THREE, trial -> {});
    private static final BenchCase READ = BenchCase.of("read", BenchClusterSpec.THREE, trial -> {});

    @Test
    void aLoadRepeatsWhileItGetsFasterEvenIfTheCompilersAreQuiet() {
        assertThat(trialsUntilWarm(BenchSample.RATE, 30, 40, 39, 50, 51, 49, 99))
                .isEqualTo(6);
        assertThat(trialsUntilWarm(BenchSample.BROKER_CPU, 50, 40, 40, 41, 1)).isEqualTo(4);
    }

    @Test
    void smallGainsAddUp() {
        assertThat(trialsUntilWarm(BenchSample.RATE, 100, 104, 108, 112, 116, 116, 116, 116))
                .isEqualTo(7);
    }

    @Test
    void aLoadRepeatsWhileTheCompilersAreBusyButNotAfterAFailure() {
        assertThat(trialsUntilWarm(BenchSample.COMPILING, 0.5, 0.3, 0.2, 0.05, 0))
                .isEqualTo(4);
        assertThat(trialsUntilWarm(BenchSample.FAILED, 1, 1)).isEqualTo(1);
    }

    @Test
    void aPassHasEachLoadOnceForEachColdSystem() {
        BenchWarmUp warmUp = new BenchWarmUp(
                List.of(WRITE.withKafkaFsync(), READ.warmedBy(WRITE.load()), READ.withKafkaFsync()),
                List.of(BenchmarkedSystem.KAFKA, BenchmarkedSystem.KAFKA_FSYNC));

        assertThat(warmUp.nextPass().stream().flatMap(List::stream))
                .map(trial -> trial.load.name() + " " + trial.system)
                .containsExactly("write KAFKA", "write KAFKA_FSYNC", "read KAFKA");
    }

    private static int trialsUntilWarm(String figure, double... values) {
        BenchWarmUp warmUp = new BenchWarmUp(List.of(WRITE), List.of(BenchmarkedSystem.KAFKA));
        int count = 0;
        while (!warmUp.nextPass().isEmpty()) {
            warmUp.nextPass().getFirst().getFirst().ended(Map.of(figure, values[count++]));
        }
        return count;
    }
}
