package io.lograft.table.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code -Dsim.first=N} begins with another seed, and {@code -Dsim.seeds=N} tries more. */
@Tag("simulation")
class CommitSimulationTest {
    private static final long FIRST = Long.getLong("sim.first", 0);
    private static final long SEEDS = Long.getLong("sim.seeds", 300);

    @Test
    void eachCommittedRecordIsOneRow() {
        List<SimTable> runs = run(FIRST, SEEDS, SimTable.Mistake.NONE);

        assertThat(runs).anyMatch(run -> run.fencedCount > 0).anyMatch(run -> run.divergenceCount > 0);
    }

    @ParameterizedTest
    @CsvSource({
        "APPENDS_WITHOUT_THE_FENCE, a record has two rows",
        "TRUSTS_ITS_OWN_COMMIT, the table is wrong about",
        "SEEKS_WITHOUT_THE_EPOCH, the table is wrong about"
    })
    void aPlantedMistakeIsFound(SimTable.Mistake mistake, String finding) {
        assertThatThrownBy(() -> run(0, 50, mistake)).hasMessageContaining(finding);
    }

    private static List<SimTable> run(long first, long count, SimTable.Mistake mistake) {
        return LongStream.range(first, first + count)
                .mapToObj(seed -> {
                    try {
                        return new SimTable(seed, mistake).run();
                    } catch (AssertionError failure) {
                        throw new AssertionError(
                                "replay with -Dsim.first=" + seed + ": " + failure.getMessage(), failure);
                    }
                })
                .toList();
    }
}
