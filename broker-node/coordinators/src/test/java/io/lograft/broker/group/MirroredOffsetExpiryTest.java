package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A standby's coordinator has the offset that a mirror has copied for the group "billing". Offsets stay for 7 days. */
final class MirroredOffsetExpiryTest implements GroupCoordinatorTopicView {
    private static final long HOUR_MS = 3_600_000;
    private static final PartitionId ORDERS = new PartitionId(new TopicId(1, 1), 0);

    private final GroupShard shard =
            new GroupShard(GroupCoordinatorSettings.DEFAULT, (id, kind) -> new ClassicGroup(id), this, name -> name);
    private final List<GroupEffect> effects = new ArrayList<>();
    private Optional<String> mirror = Optional.of("east");
    private long nowMs;
    private long requestId;

    @BeforeEach
    void copyAnOffset() {
        shard.loaded(clocks(), effects);
        commit("billing", CommittedOffset.MIRRORED);
    }

    @Test
    void offsetsStayWhileTheMirrorCopiesNoneAndForDaysAfterTheFailover() {
        passDays(365, () -> commit("local reader", -1));
        mirror = Optional.empty();
        passDays(3, () -> {});

        assertThat(groups()).contains("billing");
        passDays(5, () -> {});
        assertThat(groups()).isEmpty();
    }

    @Test
    void offsetsThatARunningMirrorNoLongerCopiesExpire() {
        passDays(8, () -> commit("shipping", CommittedOffset.MIRRORED));

        assertThat(groups()).containsExactly("shipping");
    }

    @Test
    void anOperatorCanDeleteAGroupWhoseOffsetsAreKept() {
        passDays(8, () -> {});
        assertThat(groups()).containsExactly("billing");

        shard.handle(++requestId, new GroupRequest.Delete("billing"), clocks(), effects);
        passDays(4, () -> {});

        assertThat(groups()).isEmpty();
    }

    @Test
    void offsetsOfLocalReadersExpire() {
        commit("local reader", -1);
        passDays(8, () -> {});

        assertThat(groups()).containsExactly("billing");
    }

    private void passDays(int count, Runnable eachHour) {
        for (int hour = 0; hour < count * 24; hour++) {
            nowMs += HOUR_MS;
            effects.clear();
            eachHour.run();
            shard.tick(clocks(), effects);
        }
    }

    private void commit(String group, int leaderEpoch) {
        var offset = new GroupRequest.OffsetCommit(ORDERS, 5, leaderEpoch, "");
        var request = new GroupRequest.CommitOffsets(
                group, GroupRequest.MemberRef.OUTSIDER, List.of(offset), GroupRequest.CommitRules.NATIVE);
        shard.handle(++requestId, request, clocks(), effects);
    }

    private List<String> groups() {
        return shard.offsetsPageForBackup("", Long.MAX_VALUE).groups().stream()
                .filter(group -> !group.offsets().isEmpty())
                .map(GroupOffsetsSummary::groupId)
                .toList();
    }

    private GroupShard.Clocks clocks() {
        return new GroupShard.Clocks(nowMs, 1_700_000_000_000L + nowMs, true);
    }

    @Override
    public Optional<String> mirrorOf(TopicId id) {
        return mirror;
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
