package io.lograft.broker.group.sim;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.group.sim.SlowApplicationRun.Mistake;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The SDK's cores and the coordinator under slow applications, in virtual time. See {@link SlowApplicationRun}. */
@Tag("simulation")
class SlowApplicationSimulationTest {
    @Test
    @Tag("seeded")
    void noSeedBreaksAPromise() {
        TestSeeds.of(TestSize.of(40, 400)).stream()
                .forEach(seed -> assertThatCode(() -> new SlowApplicationRun(seed, Mistake.NONE).run())
                        .as("seed %d", seed)
                        .doesNotThrowAnyException());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("slow")
    @Tag("seeded")
    void aMistakeIsNoticed(Mistake mistake) {
        assertThatThrownBy(() ->
                        TestSeeds.atLeast(100).stream().forEach(seed -> new SlowApplicationRun(seed, mistake).run()))
                .hasMessageMatching("broken: (the work does not go on|too many repeats).*");
    }
}
