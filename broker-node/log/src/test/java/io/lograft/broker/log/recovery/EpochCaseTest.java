package io.lograft.broker.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.recovery.EpochCase.Stated;
import io.lograft.broker.log.recovery.EpochCase.Successor;
import io.lograft.broker.log.recovery.EpochCase.Verdict;
import io.lograft.broker.log.recovery.EpochCase.Witness;
import io.lograft.broker.log.recovery.RecoveryPlanner.Purpose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class EpochCaseTest {

    @Test
    void eachCombinationMatchesExactlyOneCase() {
        for (Stated stated : Stated.values()) {
            for (Witness witness : Witness.values()) {
                for (Successor successor : Successor.values()) {
                    assertThat(EpochCase.values())
                            .filteredOn(row -> row.matches(stated, witness, successor))
                            .as("%s, %s, %s", stated, witness, successor)
                            .containsExactly(EpochCase.of(stated, witness, successor));
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void anEpochThatFallsIsNeverKept(Purpose purpose) {
        for (Witness witness : Witness.values()) {
            for (Successor successor : Successor.values()) {
                assertThat(EpochCase.of(Stated.LOWER, witness, successor).verdict(purpose))
                        .isNotIn(Verdict.KEEP, Verdict.REWRITE_OR_KEEP);
            }
        }
    }
}
