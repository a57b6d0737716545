package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.coordinator.CoordinatorRecord;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.consumer.ConsumerGroup;
import io.lograft.broker.group.runtime.GroupRecordCodec;
import io.lograft.broker.group.share.ShareGroup;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a shard keeps, and what its successor loads, after members and groups of all kinds have come and gone. */
final class GroupShardGrowthTest implements GroupCoordinatorTopicView {
    private static final GroupCoordinatorSettings SETTINGS = GroupCoordinatorSettings.DEFAULT;
    private static final GroupMemberTimeouts TIMEOUTS = new GroupMemberTimeouts(10_000, 10_000);

    /** The log after compaction, and after its tombstones have expired. */
    private final Set<ByteString> storedKeys = new HashSet<>();

    private long nowMs;
    private long requestId;
    private Topic topic = new Topic(new TopicId(1, 0), "orders", 1, 0);
    private final GroupShard shard =
            new GroupShard(SETTINGS, GroupShardGrowthTest::create, this, name -> name + requestId);

    @Test
    void expiredMembersOffsetsAndGroupsLeaveNothing() {
        run(effects -> shard.loaded(clocks(), effects));
        // The list of expired groups grows up to its limit.
        for (int i = 0; i < ExpiredGroups.COUNT_MAX; i++) {
            send(commit("early-" + i));
        }

        Growth.assertNone(
                10,
                this::age,
                () -> Map.of(
                        "objects", ReachableObjects.count(shard, this),
                        "estimated bytes", shard.sizeBytes(),
                        "stored keys", (long) storedKeys.size()));
    }

    @Test
    void aBackupReadsEachGroupOnceInPagesAndTheFirstHasAllPendingTransactions() {
        run(effects -> shard.loaded(clocks(), effects));
        List.of("c", "a", "b").forEach(group -> send(commit(group)));
        send(new GroupRequest.CommitInTransaction(commit("z"), new OffsetCommitTransactionId(1, 0, 1)));

        GroupOffsetsPage first = shard.offsetsPageForBackup("", 200);
        GroupOffsetsPage last = shard.offsetsPageForBackup(first.nextGroup().orElseThrow(), 200);

        assertThat(first.groups()).extracting(GroupOffsetsSummary::groupId).containsExactly("a", "b", "z");
        assertThat(first.groups().getLast().pending()).hasSize(1);
        assertThat(last.groups()).extracting(GroupOffsetsSummary::groupId).containsExactly("c");
        assertThat(last.groups().getFirst().offsets()).hasSize(1);
        assertThat(last.nextGroup()).isEmpty();
    }

    private void age(int step) {
        topic = new Topic(new TopicId(1, step), "orders", 1, 0);
        run(effects -> shard.topicsChanged(this, clocks(), effects));
        var member = new GroupMemberIdentity("member-" + step, "instance-" + step, "client", "host");
        for (String group : List.of("lasting", "guest-" + step)) {
            send(commit(group));
            var transaction = new OffsetCommitTransactionId(step, 0, group.length());
            send(new GroupRequest.CommitInTransaction(commit(group), transaction));
            send(new GroupRequest.EndTransaction(group, transaction, true));
            send(new GroupRequest.ConsumerHeartbeat(
                    group,
                    member,
                    0,
                    TIMEOUTS,
                    new GroupMemberSubscription("", List.of("orders"), "", ""),
                    Set.of(),
                    0,
                    Set.of()));
        }
        send(new GroupRequest.Join(
                "classic-" + step,
                new GroupMemberIdentity("", "instance-" + step, "client", "host"),
                TIMEOUTS,
                "consumer",
                List.of(new GroupRequest.Protocol("range", OpaqueBytes.EMPTY)),
                ""));
        send(new GroupRequest.ChangeShareGroup("queue", GroupRequest.ChangeShareGroup.Step.CREATE));
        send(new GroupRequest.ShareHeartbeat(
                "queue",
                member,
                0,
                Optional.of(List.of("orders")),
                false,
                new GroupRequest.ShareLimits(10_000, 1_000, 10)));

        for (int quarter = 0; quarter < 8; quarter++) {
            nowMs += SETTINGS.offsetsRetentionMs() / 4;
            run(effects -> shard.tick(clocks(), effects));
            send(commit("lasting"));
        }
    }

    private GroupRequest.CommitOffsets commit(String group) {
        var offset = new GroupRequest.OffsetCommit(new PartitionId(topic.id(), 0), nowMs, -1, "");
        return new GroupRequest.CommitOffsets(
                group, GroupRequest.MemberRef.OUTSIDER, List.of(offset), GroupRequest.CommitRules.NATIVE);
    }

    private void send(GroupRequest request) {
        run(effects -> shard.handle(++requestId, request, clocks(), effects));
    }

    private void run(Consumer<List<GroupEffect>> call) {
        List<GroupEffect> effects = new ArrayList<>();
        call.accept(effects);
        for (GroupEffect effect : effects) {
            switch (effect) {
                case GroupEffect.Append append -> append.records().forEach(this::store);
                case GroupEffect.Reply reply -> assertThat(reply.reply()).isNotInstanceOf(GroupReply.Refused.class);
                case GroupEffect.Resolve question -> throw new AssertionError("no transaction is open: " + question);
            }
        }
    }

    private void store(GroupRecord record) {
        CoordinatorRecord encoded = GroupRecordCodec.encode(record);
        encoded.value().ifPresentOrElse(value -> storedKeys.add(encoded.key()), () -> storedKeys.remove(encoded.key()));
    }

    private GroupShard.Clocks clocks() {
        return new GroupShard.Clocks(nowMs, 1_700_000_000_000L + nowMs, true);
    }

    private static Group create(String groupId, GroupKind kind) {
        return switch (kind) {
            case CLASSIC -> new ClassicGroup(groupId);
            case CONSUMER -> new ConsumerGroup(groupId);
            case SHARE -> new ShareGroup(groupId);
        };
    }

    @Override
    public List<String> names() {
        return List.of(topic.name());
    }

    @Override
    public Optional<Topic> find(String name) {
        return Optional.of(topic).filter(only -> only.name().equals(name));
    }

    @Override
    public boolean exists(TopicId id) {
        return id.equals(topic.id());
    }

    @Override
    public boolean exists(PartitionId partition) {
        return exists(partition.topic());
    }
}
