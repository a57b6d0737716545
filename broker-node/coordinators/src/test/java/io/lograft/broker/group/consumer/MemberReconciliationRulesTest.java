package io.lograft.broker.group.consumer;

import static io.lograft.broker.group.consumer.MemberReconciliationRules.epochChange;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.group.GroupRecord.CurrentAssignment;
import io.lograft.broker.group.GroupRecord.HeldPartition;
import io.lograft.broker.group.consumer.MemberReconciliationRules.EpochChange;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The epoch of a member while it exchanges one partition for another. */
class MemberReconciliationRulesTest {
    private static final CurrentAssignment OWNS_OLD = new CurrentAssignment(held(0), List.of());
    private static final CurrentAssignment REVOKES_OLD = new CurrentAssignment(List.of(), held(0));
    private static final CurrentAssignment EMPTY = new CurrentAssignment(List.of(), List.of());
    private static final CurrentAssignment OWNS_NEW = new CurrentAssignment(held(1), List.of());

    @Test
    void aMemberKeepsItsEpochUntilItHasRevoked() {
        assertThat(epochChange(OWNS_OLD, OWNS_OLD, OWNS_OLD)).isEqualTo(EpochChange.KEEP);
        assertThat(epochChange(OWNS_OLD, OWNS_OLD, REVOKES_OLD)).isEqualTo(EpochChange.KEEP);
        assertThat(epochChange(REVOKES_OLD, REVOKES_OLD, REVOKES_OLD)).isEqualTo(EpochChange.KEEP);
        assertThat(epochChange(REVOKES_OLD, EMPTY, EMPTY)).isEqualTo(EpochChange.CATCH_UP);
    }

    @Test
    void aNewPartitionRaisesTheEpochEvenInTheStepThatEndsARevocation() {
        assertThat(epochChange(EMPTY, EMPTY, OWNS_NEW)).isEqualTo(EpochChange.RAISE);
        assertThat(epochChange(REVOKES_OLD, EMPTY, OWNS_NEW)).isEqualTo(EpochChange.RAISE);
    }

    private static List<HeldPartition> held(int partition) {
        return List.of(new HeldPartition(new PartitionId(new TopicId(1, 1), partition), 0));
    }
}
