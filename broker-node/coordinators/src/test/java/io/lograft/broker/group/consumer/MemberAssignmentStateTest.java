package io.lograft.broker.group.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The states through which a member exchanges one partition for another. */
class MemberAssignmentStateTest {
    private static final Set<PartitionId> NONE = Set.of();
    private static final Set<PartitionId> OLD = Set.of(new PartitionId(new TopicId(1, 1), 0));
    private static final Set<PartitionId> TARGET = Set.of(new PartitionId(new TopicId(1, 1), 1));

    @Test
    void aMemberRevokesThenWaitsAndThenIsStable() {
        assertThat(MemberAssignmentState.of(OLD, NONE, TARGET)).isEqualTo(MemberAssignmentState.UNREVOKED_PARTITIONS);
        assertThat(MemberAssignmentState.of(NONE, OLD, TARGET)).isEqualTo(MemberAssignmentState.UNREVOKED_PARTITIONS);
        assertThat(MemberAssignmentState.of(NONE, NONE, TARGET)).isEqualTo(MemberAssignmentState.UNRELEASED_PARTITIONS);
        assertThat(MemberAssignmentState.of(TARGET, NONE, TARGET)).isEqualTo(MemberAssignmentState.STABLE);
    }
}
