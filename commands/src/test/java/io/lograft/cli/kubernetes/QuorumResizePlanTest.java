package io.lograft.cli.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuorumResizePlanTest {
    private static final int BROKERS = 7;

    @Test
    void theLowestBrokersGetTheMissingVotes() {
        assertThat(QuorumResizePlan.toGrow(List.of(0, 1, 2), 5))
                .isEqualTo(new QuorumResizePlan(List.of(3, 4), List.of()));
        assertThat(QuorumResizePlan.toGrow(List.of(0, 2, 3, 6), 5))
                .isEqualTo(new QuorumResizePlan(List.of(1), List.of()));
    }

    @Test
    void anOperatorsChoiceOfVotersStaysWhileTheirPodsDo() {
        QuorumResizePlan nothing = new QuorumResizePlan(List.of(), List.of());

        assertThat(QuorumResizePlan.toGrow(List.of(0, 1, 2, 5, 6), 5)).isEqualTo(nothing);
        assertThat(QuorumResizePlan.toGrow(List.of(0, 1, 2, 3, 4), 3)).isEqualTo(nothing);
        assertThat(QuorumResizePlan.toShrink(List.of(0, 1, 2, 3, 4), List.of(5), 3))
                .isEqualTo(nothing);
    }

    @Test
    void aLeavingVoterHandsItsVoteOver() {
        assertThat(QuorumResizePlan.toShrink(List.of(0, 2, 3), List.of(3), 3))
                .isEqualTo(new QuorumResizePlan(List.of(1), List.of(3)));
    }

    @Test
    void fiveVotersBecomeThreeThoughOnlyOneOfThemLeaves() {
        assertThat(QuorumResizePlan.toShrink(List.of(0, 1, 2, 3, 4), List.of(4), 3))
                .isEqualTo(new QuorumResizePlan(List.of(), List.of(3, 4)));
    }

    @Test
    void shrinkingAnyQuorumEndsWithTheWantedVotersThoughItIsInterruptedAfterEachStep() {
        for (int members = 1; members < 1 << BROKERS; members++) {
            for (int wanted : List.of(3, 5)) {
                for (int staying = wanted; staying < BROKERS; staying++) {
                    if (members >> staying != 0) {
                        shrinkStepByStep(members, staying, wanted);
                    }
                }
            }
        }
    }

    /** Each bit of {@code members} is a voter. */
    private static void shrinkStepByStep(int members, int staying, int wanted) {
        List<Integer> leaving = IntStream.range(staying, BROKERS).boxed().toList();
        List<Integer> voters = new ArrayList<>(IntStream.range(0, BROKERS)
                .filter(id -> (members >> id & 1) == 1)
                .boxed()
                .toList());
        for (int step = 0; step < 2 * BROKERS; step++) {
            QuorumResizePlan plan = QuorumResizePlan.toShrink(voters, leaving, wanted);
            if (!plan.added().isEmpty()) {
                voters.add(plan.added().getFirst());
            } else if (!plan.removed().isEmpty()) {
                voters.remove(/* element */ plan.removed().getFirst());
                assertThat(voters).hasSizeGreaterThanOrEqualTo(wanted);
            }
        }
        assertThat(voters).doesNotHaveDuplicates().hasSize(wanted).doesNotContainAnyElementsOf(leaving);
    }
}
