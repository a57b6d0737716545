package io.lograft.client.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.core.group.InitialOffsetCommitCore.Effect;
import io.lograft.client.core.group.InitialOffsetCommitCore.Effect.Commit;
import io.lograft.client.core.group.InitialOffsetCommitCore.Effect.Proceed;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InitialOffsetCommitCoreTest {
    private static final PartitionId A = new PartitionId(new TopicId(1, 2), 0);
    private static final PartitionId B = new PartitionId(new TopicId(1, 2), 1);
    private static final Failure LOST = new Failure(ErrorCode.UNAVAILABLE, "lost");

    private final InitialOffsetCommitCore starts = new InitialOffsetCommitCore();
    private final List<Effect> effects = new ArrayList<>();

    @Test
    void aRevocationWaitsUntilTheStartOffsetIsCommitted() {
        starts.await(A, 1);
        starts.hold(1, List.of(A), 0, effects);
        assertThat(take()).isEmpty();

        starts.found(A, 1, 7, effects);
        assertThat(take()).containsExactly(new Commit(Map.of(A, at(7))));
        starts.committed(Map.of(A, at(7)), null, 10, effects);

        assertThat(take()).containsExactly(new Proceed(1));
        assertThat(starts.open()).isEmpty();
        assertThat(starts.dueMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aLookupFromBeforeThePartitionCameBackIsNotItsStart() {
        starts.await(A, 1);
        starts.forget(List.of(A), effects);
        starts.await(A, 2);

        starts.found(A, 1, 200, effects);
        starts.found(A, 2, 156, effects);

        assertThat(take()).containsExactly(new Commit(Map.of(A, at(156))));
    }

    @Test
    void theWaitEndsWhereNothingCanBeCommitted() {
        starts.await(A, 1);
        starts.found(A, 1, 7, effects);
        take();
        starts.hold(1, List.of(A), 0, effects);
        starts.committed(Map.of(A, at(7)), LOST, 10, effects);
        assertThat(take()).isEmpty();

        starts.tick(1_010, effects);
        assertThat(take()).containsExactly(new Commit(Map.of(A, at(7))));
        starts.tick(InitialOffsetCommitCore.WAIT_MS_MAX, effects);

        assertThat(take()).containsExactly(new Proceed(1));
        assertThat(starts.open()).isEmpty();
    }

    @Test
    void aCommitOfTheApplicationTakesTheStartsPlace() {
        found(A, 7);
        starts.applicationCommits(Map.of(A, at(9)));

        starts.applicationCommitted(Set.of(A), true, effects);

        assertThat(take()).isEmpty();
        assertThat(starts.open()).isEmpty();
    }

    @Test
    void theApplicationsLatestOffsetIsCommittedIfItsOwnCommitsFail() {
        found(A, 7);
        starts.applicationCommits(Map.of(A, at(9)));
        starts.applicationCommits(Map.of(A, at(12), B, at(1)));

        starts.applicationCommitted(Set.of(A), false, effects);
        assertThat(take()).as("the second one is on its way").isEmpty();
        starts.applicationCommitted(Set.of(A, B), false, effects);

        assertThat(take()).containsExactly(new Commit(Map.of(A, at(12))));
    }

    @Test
    void nothingIsCommittedOfWhatOthersRead() {
        found(A, 7);
        starts.applicationCommits(Map.of(A, at(9)));
        starts.await(B, 1);

        starts.forget(starts.open(), effects);
        starts.applicationCommitted(Set.of(A), false, effects);
        starts.found(B, 1, 3, effects);

        assertThat(take()).isEmpty();
    }

    /** Its commit is on its way, and fails. */
    private void found(PartitionId partition, long offset) {
        starts.await(partition, 1);
        starts.found(partition, 1, offset, effects);
        starts.committed(Map.of(partition, at(offset)), LOST, 0, effects);
        take();
    }

    private List<Effect> take() {
        List<Effect> taken = List.copyOf(effects);
        effects.clear();
        return taken;
    }

    private static OffsetCommitEntry at(long offset) {
        return new OffsetCommitEntry(offset, -1, "", false);
    }
}
