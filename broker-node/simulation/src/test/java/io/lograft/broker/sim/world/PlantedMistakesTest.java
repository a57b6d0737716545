package io.lograft.broker.sim.world;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Only the invariant that a mistake names counts as finding it. */
class PlantedMistakesTest {
    private enum Example {
        MISTAKE
    }

    @Test
    void anotherInvariantDoesNotCount() {
        assertThatThrownBy(() -> PlantedMistakes.assertFound(Example.MISTAKE, Invariant.R1, 2, seed -> {
                    throw Invariant.R2.broken("R1 is only mentioned");
                }))
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("Example.MISTAKE did not break R1", "seed 2: R2 broken");
    }

    @Test
    void anExceptionOfTheSimulatorFailsTheTest() {
        IllegalStateException bug = new IllegalStateException("R1 broken: not by a check");

        assertThatThrownBy(() -> PlantedMistakes.assertFound(Example.MISTAKE, Invariant.R1, 2, seed -> {
                    throw bug;
                }))
                .isSameAs(bug);
    }

    @Test
    void aFailureMayBreakSeveralInvariants() {
        SimulationFailure failure = new SimulationFailure("P1, R8 broken: a replica lacks records");

        assertThat(Invariant.values()).filteredOn(failure::breaks).containsExactly(Invariant.R8, Invariant.P1);
    }
}
