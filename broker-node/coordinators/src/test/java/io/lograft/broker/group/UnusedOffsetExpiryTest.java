package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the offsets of groups without members go. The retention time is 7 days. */
final class UnusedOffsetExpiryTest implements GroupCoordinatorTopicView {
    private static final long DAY_MS = 86_400_000;
    private static final PartitionId ORDERS = new PartitionId(new TopicId(1, 1), 0);

    private final GroupShard shard =
            new GroupShard(GroupCoordinatorSettings.DEFAULT, (id, kind) -> new ClassicGroup(id), this, name -> name);
    private final List<GroupEffect> effects = new ArrayList<>();
    private long logStart;
    private long nowMs;
    private long requestId;

    @BeforeEach
    void load() {
        shard.loaded(clocks(), effects);
    }

    @Test
    void anOffsetStaysUntilItsRecordIsDeleted() {
        commit("billing", 50);
        logStart = 50;
        passDays(100);
        assertThat(groups()).containsExactly("billing");

        logStart = 51;
        passDays(1);

        assertThat(groups()).isEmpty();
    }

    @Test
    void anOffsetWhoseRecordIsDeletedStaysForItsRetentionTime() {
        commit("billing", 50);
        logStart = 51;

        passDays(6);

        assertThat(groups()).containsExactly("billing");
    }

    @Test
    void aLackOfMemoryRemovesTheOldestUnusedOffsetsAndNoMore() {
        for (String group : List.of("c", "a", "d", "b")) {
            commit(group, 50);
            passDays(1);
        }
        passDays(7);
        GroupCoordinatorMemoryBudget budget = new GroupCoordinatorMemoryBudget(shard.sizeBytes(), HeapAccount.NONE);
        budget.add(shard.sizeBytes());

        shard.wantToFree(budget.excessOf(shard.sizeBytes()));
        passDays(1);

        assertThat(groups()).containsExactly("a", "b", "d");
    }

    @Test
    void aLackOfMemoryRemovesNoOffsetWithinItsRetentionTime() {
        commit("old", 50);
        passDays(8);
        commit("recent", 50);

        shard.wantToFree(shard.sizeBytes());
        passDays(6);

        assertThat(groups()).containsExactly("recent");
    }

    @Test
    void aGroupHasNoMetricsWhileItIsUnusedBeyondTheRetentionTime() {
        commit("old", 50);
        passDays(2);
        commit("recent", 50);
        passDays(6);
        assertThat(groups()).containsExactly("old", "recent");
        assertThat(groupsInMetrics()).containsExactly("recent");

        commit("old", 51);

        assertThat(groupsInMetrics()).containsExactly("old", "recent");
    }

    private void passDays(int count) {
        for (int day = 0; day < count; day++) {
            nowMs += DAY_MS;
            shard.tick(clocks(), effects);
        }
    }

    private void commit(String group, long offset) {
        var commit = new GroupRequest.OffsetCommit(ORDERS, offset, -1, "");
        var request = new GroupRequest.CommitOffsets(
                group, GroupRequest.MemberRef.OUTSIDER, List.of(commit), GroupRequest.CommitRules.NATIVE);
        shard.handle(++requestId, request, clocks(), effects);
    }

    private List<String> groups() {
        return shard.list().stream().map(GroupOverview::groupId).toList();
    }

    private List<String> groupsInMetrics() {
        return shard.offsetSummaries(clocks().wallMs()).stream()
                .map(GroupOffsetsSummary::groupId)
                .toList();
    }

    private GroupShard.Clocks clocks() {
        return new GroupShard.Clocks(nowMs, 1_700_000_000_000L + nowMs, true);
    }

    @Override
    public boolean isDeleted(PartitionId partition, long offset) {
        return offset < logStart;
    }

    @Override
    public List<String> names() {
        return List.of();
    }

    @Override
    public Optional<Topic> find(String name) {
        return Optional.empty();
    }

    @Override
    public boolean exists(TopicId id) {
        return true;
    }

    @Override
    public boolean exists(PartitionId partition) {
        return true;
    }
}
