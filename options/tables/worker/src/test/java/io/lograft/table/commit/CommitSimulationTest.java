package io.lograft.table.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.testing.TestSeeds;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commits to a table under faults, with the seeds of {@link TestSeeds}. */
@Tag("simulation")
class CommitSimulationTest {
    @Test
    @Tag("seeded")
    void eachCommittedRecordIsOneRow() {
        List<SimTable> runs = run(TestSeeds.of(300), SimTable.Mistake.NONE);

        if (runs.size() > 1) {
            assertThat(runs).anyMatch(run -> run.fencedCount > 0).anyMatch(run -> run.divergenceCount > 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "APPENDS_WITHOUT_THE_FENCE, a record has two rows",
        "TRUSTS_ITS_OWN_COMMIT, the table is wrong about",
        "SEEKS_WITHOUT_THE_EPOCH, the table is wrong about"
    })
    void aPlantedMistakeIsFound(SimTable.Mistake mistake, String finding) {
        assertThatThrownBy(() -> run(new TestSeeds(0, 50), mistake)).hasMessageContaining(finding);
    }

    private static List<SimTable> run(TestSeeds seeds, SimTable.Mistake mistake) {
        return seeds.stream()
                .mapToObj(seed -> {
                    try {
                        return new SimTable(seed, mistake).run();
                    } catch (AssertionError failure) {
                        throw new AssertionError(
                                "replay with -Dtests.seed=" + seed + ": " + failure.getMessage(), failure);
                    }
                })
                .toList();
    }
}
