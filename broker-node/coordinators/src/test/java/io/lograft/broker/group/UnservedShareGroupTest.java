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

/** A coordinator without queues, whose log has a share group with a member, and one without. */
final class UnservedShareGroupTest implements GroupCoordinatorTopicView {
    private static final GroupMemberIdentity WORKER = new GroupMemberIdentity("worker", "", "client", "host");

    private final List<GroupEffect> effects = new ArrayList<>();
    private final GroupShard shard = new GroupShard(
            GroupCoordinatorSettings.DEFAULT,
            (id, kind) -> kind == GroupKind.SHARE ? new UnservedShareGroup(id) : new ClassicGroup(id),
            this,
            name -> name);
    private long nowMs;

    @BeforeEach
    void load() {
        var member = new GroupRecord.ShareMemberState(WORKER, List.of("orders"), true, 10_000, 5);
        shard.replay(new GroupRecord.ShareMember("busy", "worker", Optional.of(member)));
        shard.replay(new GroupRecord.ShareEpoch("busy", 3));
        shard.replay(new GroupRecord.ShareEpoch("idle", 1));
        shard.loaded(clocks(), effects);
    }

    @Test
    void theStoredGroupsAreListedAndNeverExpire() {
        for (int round = 0; round < 4; round++) {
            nowMs += GroupCoordinatorSettings.DEFAULT.offsetsRetentionMs();
            shard.tick(clocks(), effects);
            shard.topicsChanged(this, clocks(), effects);
        }

        assertThat(effects).isEmpty();
        GroupOverview busy = ((GroupReply.Described) ask(new GroupRequest.Describe("busy"))).description();
        assertThat(busy.kind()).isEqualTo(GroupKind.SHARE);
        assertThat(busy.members()).extracting(GroupOverview.Member::identity).containsExactly(WORKER);
        assertThat(ask(new GroupRequest.Describe("idle"))).isInstanceOf(GroupReply.Described.class);
    }

    @Test
    void noRequestChangesDeletesOrCreatesOne() {
        var limits = new GroupRequest.ShareLimits(10_000, 1_000, 10);

        assertThat(List.of(
                        ask(new GroupRequest.ShareHeartbeat("busy", WORKER, -1, Optional.empty(), true, limits)),
                        ask(new GroupRequest.ChangeShareGroup("idle", GroupRequest.ChangeShareGroup.Step.DELETE)),
                        ask(new GroupRequest.ChangeShareGroup("new", GroupRequest.ChangeShareGroup.Step.CREATE))))
                .allMatch(reply -> reply instanceof GroupReply.Refused refused
                        && refused.message().contains("this broker has no queues"));
        assertThat(ask(new GroupRequest.Delete("idle"))).isInstanceOf(GroupReply.Refused.class);
        assertThat(ask(new GroupRequest.Describe("new"))).isInstanceOf(GroupReply.Refused.class);
    }

    /** Returns the reply, and fails if the shard writes a record. */
    private GroupReply ask(GroupRequest request) {
        shard.handle(1, request, clocks(), effects);
        assertThat(effects).hasSize(1);
        return ((GroupEffect.Reply) effects.removeFirst()).reply();
    }

    private GroupShard.Clocks clocks() {
        return new GroupShard.Clocks(nowMs, 1_700_000_000_000L + nowMs, true);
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
        return false;
    }

    @Override
    public boolean exists(PartitionId partition) {
        return false;
    }
}
