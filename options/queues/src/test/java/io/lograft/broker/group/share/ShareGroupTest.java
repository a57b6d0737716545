package io.lograft.broker.group.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupEffect;
import io.lograft.broker.group.GroupErrorReason;
import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupMemberSubscription;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupReply.Assigned;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.ChangeShareGroup.Step;
import io.lograft.broker.group.GroupRequest.ShareHeartbeat;
import io.lograft.broker.group.GroupRequest.ShareLimits;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.consumer.ConsumerGroup;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ShareGroupTest {
    private static final String QUEUE = "billing";
    private static final ShareLimits LIMITS = new ShareLimits(45_000, 5_000, 5);

    private final List<GroupRecord> log = new ArrayList<>();
    private final List<GroupEffect> effects = new ArrayList<>();
    private final Catalog catalog = new Catalog(Map.of("a", 1, "b", 1, "orders", 3));
    private GroupShard shard;
    private long nowMs;

    private record Catalog(Map<String, Integer> partitionCounts) implements GroupCoordinatorTopicView {

        @Override
        public List<String> names() {
            return partitionCounts.keySet().stream().sorted().toList();
        }

        @Override
        public Optional<Topic> find(String name) {
            return Optional.ofNullable(partitionCounts.get(name)).map(count -> new Topic(id(name), name, count, 0));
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

    @BeforeEach
    void load() {
        shard = new GroupShard(
                GroupCoordinatorSettings.DEFAULT,
                (id, kind) -> kind == GroupKind.SHARE ? new ShareGroup(id) : new ConsumerGroup(id),
                catalog,
                name -> name);
        log.forEach(shard::replay);
        shard.loaded(clocks(), effects);
    }

    @Test
    void partitionsAreSpreadOverFewerMembersAndSharedByMore() {
        join("m1", "orders");
        join("m2", "orders");
        assertThat(partitions()).containsExactly(List.of(0, 2), List.of(1));

        List.of("m3", "m4", "m5").forEach(member -> join(member, "orders"));
        assertThat(partitions()).containsExactly(List.of(0), List.of(1), List.of(2), List.of(0), List.of(1));
        assertThat(((Refused) join("m6", "orders")).reason()).contains(GroupErrorReason.GROUP_FULL);
    }

    @Test
    void smallTopicsOfTheSameReadersGoToDifferentMembers() {
        join("m1", "a", "b", "missing");

        assertThat(((Assigned) join("m2", "a", "b", "missing")).assignment())
                .containsExactly(new PartitionId(id("b"), 0));
    }

    @Test
    void aNativeWorkerReadsAllPartitionsAndTakesNoneFromOthers() {
        join("m1", "orders");
        ask(new ShareHeartbeat(QUEUE, identity("m2"), 0, Optional.of(List.of("orders")), true, LIMITS));

        assertThat(partitions()).containsExactly(List.of(0, 1, 2), List.of(0, 1, 2));
    }

    @Test
    void theNextCoordinatorGivesTheSameAnswerAndAHeartbeatWritesNothing() {
        join("m2", "orders");
        Assigned before = (Assigned) join("m1", "orders");
        int written = log.size();

        load();

        assertThat(heartbeat("m1", before.memberEpoch())).isEqualTo(before);
        assertThat(join("m1", "orders")).isEqualTo(before);
        assertThat(log).hasSize(written);
    }

    @Test
    void aNewPartitionComesWithANewEpoch() {
        int epoch = ((Assigned) join("m1", "a")).memberEpoch();

        shard.topicsChanged(new Catalog(Map.of("a", 2)), clocks(), effects);

        Assigned after = (Assigned) heartbeat("m1", epoch);
        assertThat(after.memberEpoch()).isGreaterThan(epoch);
        assertThat(after.assignment()).hasSize(2);
        assertThat(code(heartbeat("m1", after.memberEpoch() + 1))).isEqualTo(ErrorCode.ILLEGAL_GENERATION);
    }

    @Test
    void aSilentMemberIsRemovedAndTheEmptyGroupNeverExpires() {
        join("m1", "orders");
        assertThat(shard.nextDeadlineMs(QUEUE)).isEqualTo(nowMs + LIMITS.sessionMs());

        for (int year = 0; year < 2; year++) {
            nowMs += 365 * 86_400_000L;
            shard.tick(clocks(), effects);
        }

        assertThat(code(heartbeat("m1", 1))).isEqualTo(ErrorCode.UNKNOWN_MEMBER);
        assertThat(shard.list()).extracting(GroupOverview::state).containsExactly("Empty");
    }

    @Test
    void aRefusedRequestCreatesNoGroup() {
        assertThat(code(join("m1"))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(code(join("", "orders"))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(code(heartbeat("m1", 4))).isEqualTo(ErrorCode.UNKNOWN_MEMBER);
        assertThat(code(change(Step.LOCK))).isEqualTo(ErrorCode.UNKNOWN_GROUP);
        assertThat(heartbeat("m1", -1)).isEqualTo(GroupReply.Done.INSTANCE);

        assertThat(shard.list()).isEmpty();
        assertThat(log).isEmpty();
    }

    @Test
    void aQueueAndAConsumerGroupCannotHaveOneName() {
        GroupRequest commit = new GroupRequest.CommitOffsets(
                QUEUE,
                GroupRequest.MemberRef.OUTSIDER,
                List.of(new GroupRequest.OffsetCommit(new PartitionId(id("a"), 0), 1, 0, "")),
                GroupRequest.CommitRules.NATIVE);
        GroupRequest consume = new GroupRequest.ConsumerHeartbeat(
                QUEUE,
                identity("c"),
                0,
                new GroupMemberTimeouts(0, 0),
                new GroupMemberSubscription("", List.of("a"), "", ""),
                Set.of(),
                0,
                Set.of());
        change(Step.CREATE);

        for (GroupRequest request : List.of(commit, consume, new GroupRequest.Delete(QUEUE))) {
            assertThat(code(ask(request))).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        }

        change(Step.DELETE);
        load();
        assertThat(ask(commit)).isInstanceOf(GroupReply.Committed.class);
        assertThat(code(join("m1", "a"))).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(code(change(Step.CREATE))).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    }

    @Test
    void onlyAnEmptyGroupIsLockedAndNoMemberJoinsUntilTheLockEnds() {
        join("m1", "a");
        assertThat(code(change(Step.LOCK))).isEqualTo(ErrorCode.GROUP_NOT_EMPTY);
        assertThat(code(change(Step.DELETE))).isEqualTo(ErrorCode.GROUP_NOT_EMPTY);
        heartbeat("m1", -1);

        change(Step.LOCK);
        assertThat(code(join("m1", "a"))).isEqualTo(ErrorCode.BUSY);
        assertThat(code(change(Step.LOCK))).isEqualTo(ErrorCode.BUSY);
        change(Step.UNLOCK);
        assertThat(change(Step.LOCK)).isInstanceOf(GroupReply.Described.class);

        nowMs += ShareGroup.LOCK_MS;
        assertThat(join("m1", "a")).isInstanceOf(Assigned.class);
    }

    private static TopicId id(String topic) {
        return new TopicId(1, topic.hashCode());
    }

    private static GroupMemberIdentity identity(String member) {
        return new GroupMemberIdentity(member, "", "client", "host");
    }

    private static ErrorCode code(GroupReply reply) {
        return ((Refused) reply).code();
    }

    private List<List<Integer>> partitions() {
        return shard.list().iterator().next().members().stream()
                .map(member ->
                        member.target().stream().map(PartitionId::partition).toList())
                .toList();
    }

    private GroupReply join(String member, String... topics) {
        nowMs++;
        return ask(new ShareHeartbeat(QUEUE, identity(member), 0, Optional.of(List.of(topics)), false, LIMITS));
    }

    private GroupReply heartbeat(String member, int epoch) {
        return ask(new ShareHeartbeat(QUEUE, identity(member), epoch, Optional.empty(), false, LIMITS));
    }

    private GroupReply change(Step step) {
        return ask(new GroupRequest.ChangeShareGroup(QUEUE, step));
    }

    private GroupReply ask(GroupRequest request) {
        shard.handle(1, request, clocks(), effects);
        GroupReply reply = ((GroupEffect.Reply) effects.removeLast()).reply();
        effects.forEach(effect -> log.addAll(((GroupEffect.Append) effect).records()));
        effects.clear();
        return reply;
    }

    private GroupShard.Clocks clocks() {
        return new GroupShard.Clocks(nowMs, nowMs, true);
    }
}
