package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.group.GroupReply.CommitResult;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.broker.group.GroupRequest.Delete;
import io.lograft.broker.group.GroupRequest.DeleteOffsets;
import io.lograft.broker.group.GroupRequest.Describe;
import io.lograft.broker.group.GroupRequest.FetchOffsets;
import io.lograft.broker.group.GroupRequest.Join;
import io.lograft.broker.group.GroupRequest.Leave;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.GroupRequest.OffsetCommit;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupShardTest {
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final TopicId RETURNS = new TopicId(2, 2);
    private static final long RETENTION_MS = 3_600_000;
    private static final GroupCoordinatorSettings SETTINGS =
            GroupCoordinatorSettings.withDefaults(1_000, 60_000, 10_000, 30_000, 50, 4, 10, RETENTION_MS);

    /** Topics that exist. */
    private record Catalog(Set<TopicId> topics, Set<TopicId> restorable) implements GroupCoordinatorTopicView {

        Catalog(Set<TopicId> topics) {
            this(topics, Set.of());
        }

        @Override
        public OptionalLong restorableEnd(PartitionId partition) {
            return restorable.contains(partition.topic()) ? OptionalLong.of(Long.MAX_VALUE) : OptionalLong.empty();
        }

        @Override
        public List<String> names() {
            return List.of();
        }

        @Override
        public Optional<Topic> find(String name) {
            return Optional.of(new Topic(ORDERS, name, 12, 0)).filter(orders -> name.equals("orders"));
        }

        @Override
        public boolean exists(TopicId id) {
            return topics.contains(id);
        }

        @Override
        public boolean exists(PartitionId partition) {
            return exists(partition.topic()) && partition.partition() < 12;
        }
    }

    private final List<GroupRecord> log = new ArrayList<>();
    private final List<GroupEffect> effects = new ArrayList<>();
    private final List<PlainConsumerGroup> consumerGroups = new ArrayList<>();
    private Catalog catalog = new Catalog(Set.of(ORDERS, RETURNS));
    private GroupShard shard;
    private long nowMs = 1_000;
    private long wallShiftMs;
    private boolean isWallSound = true;
    private long requests;

    @BeforeEach
    void load() {
        shard = new GroupShard(SETTINGS, this::create, catalog, name -> name + "-id");
        log.forEach(shard::replay);
        shard.loaded(clocks(), effects);
        assertThat(effects).isEmpty();
    }

    private Group create(String groupId, GroupKind kind) {
        if (kind == GroupKind.CLASSIC) {
            return new ClassicGroup(groupId);
        }
        PlainConsumerGroup group = new PlainConsumerGroup(groupId);
        consumerGroups.add(group);
        return group;
    }

    private GroupShard.Clocks clocks() {
        return new GroupShard.Clocks(nowMs, 1_000_000 + nowMs + wallShiftMs, isWallSound);
    }

    /** All of them answer at once, after what they append. */
    private GroupReply ask(GroupRequest request) {
        shard.handle(++requests, request, clocks(), effects);
        GroupEffect last = effects.removeLast();
        takeEffects();
        assertThat(last).isInstanceOf(GroupEffect.Reply.class);
        assertThat(((GroupEffect.Reply) last).requestId()).isEqualTo(requests);
        return ((GroupEffect.Reply) last).reply();
    }

    private void takeEffects() {
        for (GroupEffect effect : effects) {
            log.addAll(((GroupEffect.Append) effect).records());
        }
        effects.clear();
    }

    private static void assertRefused(GroupReply reply, ErrorCode code, String... values) {
        assertThat(reply).isInstanceOf(Refused.class);
        assertThat(((Refused) reply).code()).isEqualTo(code);
        for (String value : values) {
            assertThat(((Refused) reply).message()).contains(value);
        }
    }

    private static OffsetCommit orders(int partition, long offset) {
        return new OffsetCommit(new PartitionId(ORDERS, partition), offset, 5, "text");
    }

    private GroupReply commitFromOutside(String groupId, OffsetCommit... offsets) {
        return ask(new CommitOffsets(groupId, MemberRef.OUTSIDER, List.of(offsets), GroupRequest.CommitRules.NATIVE));
    }

    private GroupReply heartbeat(String groupId, String memberId, int epoch) {
        return ask(new ConsumerHeartbeat(
                groupId,
                new GroupMemberIdentity(memberId, "", "client", "10.0.0.1"),
                epoch,
                new GroupMemberTimeouts(10_000, 30_000),
                new GroupMemberSubscription("", List.of("orders"), "", ""),
                Set.of(),
                0,
                Set.of()));
    }

    private void join(String groupId, String client) {
        join(groupId, client, OpaqueBytes.EMPTY);
    }

    private void join(String groupId, String client, OpaqueBytes metadata) {
        shard.handle(
                ++requests,
                new Join(
                        groupId,
                        new GroupMemberIdentity("", "", client, "10.0.0.1"),
                        new GroupMemberTimeouts(10_000, 30_000),
                        "consumer",
                        List.of(new Protocol("range", metadata)),
                        ""),
                clocks(),
                effects);
        assertThat(effects).as("it waits for more members").isEmpty();
    }

    private void leave(String groupId, String memberId) {
        shard.handle(++requests, new Leave(groupId, new MemberRef(memberId, "", 0)), clocks(), effects);
        effects.removeIf(effect -> effect instanceof GroupEffect.Reply);
        takeEffects();
    }

    private List<String> listed() {
        return shard.list().stream()
                .map(group -> group.groupId() + " " + group.kind() + " " + group.state())
                .toList();
    }

    private void passAndTick(long ms) {
        nowMs += ms;
        shard.tick(clocks(), effects);
        takeEffects();
    }

    // ---- group ids

    @Test
    void groupIdsHaveAtMost249Characters() {
        assertRefused(
                ask(new GroupRequest.Leave("", GroupRequest.MemberRef.OUTSIDER)),
                ErrorCode.INVALID_GROUP_ID,
                "249",
                "0");
        assertRefused(ask(new Describe("x".repeat(250))), ErrorCode.INVALID_GROUP_ID, "249", "250");
        assertThat(ask(new FetchOffsets("x".repeat(249), MemberRef.OUTSIDER))).isInstanceOf(GroupReply.Offsets.class);
    }

    // ---- commits and fetches

    @Test
    void aNonMemberMayCommitOffsetsToAGroupWithoutMembers() {
        assertThat(commitFromOutside("g", orders(0, 7), orders(1, 8)))
                .isEqualTo(new GroupReply.Committed(List.of(
                        new CommitResult(new PartitionId(ORDERS, 0), ErrorCode.NONE, "", Optional.empty()),
                        new CommitResult(new PartitionId(ORDERS, 1), ErrorCode.NONE, "", Optional.empty()))));
        GroupReply fetched = ask(new FetchOffsets("g", MemberRef.OUTSIDER));
        assertThat(((GroupReply.Offsets) fetched).offsets())
                .containsEntry(new PartitionId(ORDERS, 0), new CommittedOffset(7, 5, "text", 1_001_000, 0, -1))
                .containsEntry(new PartitionId(ORDERS, 1), new CommittedOffset(8, 5, "text", 1_001_000, 0, -1));

        load();
        assertThat(ask(new FetchOffsets("g", MemberRef.OUTSIDER)))
                .as("at another coordinator")
                .isEqualTo(fetched);
        assertThat(ask(new FetchOffsets("other", MemberRef.OUTSIDER)).toString())
                .contains("offsets={}");
        assertThat(listed()).containsExactly("g consumer Empty");
    }

    @Test
    void aGroupWithMembersTakesNoCommitsFromOutside() {
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        assertRefused(commitFromOutside("g", orders(0, 7)), ErrorCode.GROUP_NOT_EMPTY, "'g'");
        heartbeat("g", "m", ConsumerHeartbeat.LEAVING);
        assertThat(commitFromOutside("g", orders(0, 7))).isInstanceOf(GroupReply.Committed.class);
        join("classic", "c");
        assertRefused(commitFromOutside("classic", orders(0, 7)), ErrorCode.GROUP_NOT_EMPTY);
    }

    @Test
    void onlyMembersCommitUnderAMemberId() {
        assertRefused(
                ask(new CommitOffsets(
                        "g", new MemberRef("m", "", 1), List.of(orders(0, 7)), GroupRequest.CommitRules.NATIVE)),
                ErrorCode.UNKNOWN_MEMBER,
                "'g'",
                "'m'");
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        assertRefused(
                ask(new CommitOffsets(
                        "g", new MemberRef("n", "", 1), List.of(orders(0, 7)), GroupRequest.CommitRules.NATIVE)),
                ErrorCode.UNKNOWN_MEMBER);
        assertThat(log).noneMatch(record -> record instanceof GroupRecord.Offset);
    }

    @Test
    void eachOffsetIsJudgedByItself() {
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        GroupReply reply = ask(new CommitOffsets(
                "g",
                new MemberRef("m", "", 1),
                List.of(
                        orders(0, 7),
                        orders(1, 7),
                        orders(2, -1),
                        new OffsetCommit(new PartitionId(new TopicId(9, 9), 4), 1, -1, ""),
                        new OffsetCommit(new PartitionId(ORDERS, 6), 1, -1, "12345678901"),
                        new OffsetCommit(new PartitionId(ORDERS, 8), 1, -1, "äöüäöü"),
                        new OffsetCommit(new PartitionId(ORDERS, 10), 0, -1, "äöüäö")),
                GroupRequest.CommitRules.NATIVE));
        assertThat(((GroupReply.Committed) reply).results())
                .extracting(CommitResult::code)
                .containsExactly(
                        ErrorCode.NONE,
                        ErrorCode.ILLEGAL_GENERATION,
                        ErrorCode.INVALID_REQUEST,
                        ErrorCode.UNKNOWN_TOPIC,
                        ErrorCode.INVALID_REQUEST,
                        ErrorCode.INVALID_REQUEST,
                        ErrorCode.NONE);
        assertThat(((GroupReply.Committed) reply).results().get(2).message()).contains("-1");
        assertThat(((GroupReply.Committed) reply).results().get(5).message()).contains("12 bytes", "10");
        assertThat(((GroupReply.Offsets) ask(new FetchOffsets("g", MemberRef.OUTSIDER)))
                        .offsets()
                        .keySet())
                .containsExactly(new PartitionId(ORDERS, 0), new PartitionId(ORDERS, 10));
    }

    private GroupReply commitAsKafkaClient(MemberRef member, long retentionMs, OffsetCommit... offsets) {
        return ask(new CommitOffsets("g", member, List.of(offsets), GroupRequest.CommitRules.ofKafka(retentionMs)));
    }

    @Test
    void aNegativeOffsetOfKafkasClientsIsStoredButIsNoPosition() {
        commitFromOutside("g", orders(0, 7), orders(1, 8));
        commitAsKafkaClient(MemberRef.OUTSIDER, -1, orders(0, -2));
        load();

        assertThat(((GroupReply.Offsets) ask(new FetchOffsets("g", MemberRef.OUTSIDER)))
                        .offsets()
                        .values())
                .extracting(CommittedOffset::offset)
                .containsExactly(-2L, 8L);
        assertThat(shard.offsetSummaries(0))
                .singleElement()
                .satisfies(group -> assertThat(group.offsets()).containsOnlyKeys(new PartitionId(ORDERS, 1)));
    }

    @Test
    void aKafkaClientThatNeverJoinedCommitsWhateverIdsItHas() {
        for (MemberRef member : List.of(new MemberRef("made-up", "", -1), new MemberRef("", "host-1", -1))) {
            assertThat(commitAsKafkaClient(member, -1, orders(0, 7))).isInstanceOf(GroupReply.Committed.class);
            assertRefused(
                    ask(new CommitOffsets("g", member, List.of(orders(0, 8)), GroupRequest.CommitRules.NATIVE)),
                    ErrorCode.UNKNOWN_MEMBER);
        }
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        assertRefused(
                commitAsKafkaClient(new MemberRef("made-up", "", -1), -1, orders(0, 9)), ErrorCode.UNKNOWN_MEMBER);
    }

    @Test
    void anOffsetWithARetentionTimeOfItsOwnExpiresByThat() {
        commitAsKafkaClient(MemberRef.OUTSIDER, RETENTION_MS / 2, orders(0, 7));
        commitAsKafkaClient(MemberRef.OUTSIDER, -1, orders(1, 7));
        commitAsKafkaClient(MemberRef.OUTSIDER, 2 * RETENTION_MS, orders(2, 7));
        load();

        passAndTick(RETENTION_MS / 2);
        assertThat(committed("g")).extracting(PartitionId::partition).containsExactly(1, 2);
        passAndTick(RETENTION_MS / 2);
        assertThat(committed("g")).extracting(PartitionId::partition).containsExactly(2);
        passAndTick(RETENTION_MS);
        assertThat(committed("g")).isEmpty();
    }

    @Test
    void aLiveGroupLosesTheOffsetsOfTopicsThatItNoLongerSubscribesTo() {
        PartitionId returned = new PartitionId(RETURNS, 2);
        commitFromOutside("g", orders(1, 7), new OffsetCommit(returned, 8, 5, ""));
        passAndTick(RETENTION_MS - 60_000);
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);

        passAndTick(120_000);
        assertThat(committed("g")).as("more members may be starting").contains(returned);
        passAndTick(600_000);
        assertThat(committed("g")).containsExactly(new PartitionId(ORDERS, 1));
    }

    @Test
    void anOldOffsetStaysWhileItsDeletedTopicCanBeRestored() {
        PartitionId returned = new PartitionId(RETURNS, 2);
        commitFromOutside("g", new OffsetCommit(returned, 8, 5, ""));
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        shard.topicsChanged(new Catalog(Set.of(ORDERS), Set.of(RETURNS)), clocks(), effects);

        passAndTick(RETENTION_MS + 600_000);
        shard.topicsChanged(catalog, clocks(), effects);

        assertThat(committed("g")).containsExactly(returned);
    }

    // ---- describe, list, delete

    @Test
    void describingOrDeletingAnUnknownGroupFailsWithUnknownGroup() {
        assertRefused(ask(new Describe("g")), ErrorCode.UNKNOWN_GROUP, "'g'");
        assertRefused(ask(new Delete("g")), ErrorCode.UNKNOWN_GROUP, "'g'");
        assertThat(shard.list()).isEmpty();
    }

    @Test
    void groupsAreListedInTheOrderOfTheirIds() {
        commitFromOutside("b", orders(0, 7));
        heartbeat("c", "m", ConsumerHeartbeat.JOINING);
        join("a", "client");
        assertThat(listed()).containsExactly("a classic PreparingRebalance", "b consumer Empty", "c consumer Stable");
        assertThat(((GroupReply.Described) ask(new Describe("c"))).description().members())
                .hasSize(1);
    }

    @Test
    void aGroupWithMembersIsNotDeleted() {
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        assertRefused(ask(new Delete("g")), ErrorCode.GROUP_NOT_EMPTY, "'g'", "1");
        join("h", "client");
        assertRefused(ask(new Delete("h")), ErrorCode.GROUP_NOT_EMPTY, "'h'", "1");
    }

    @Test
    void offsetsOfATopicThatMembersReadAreNotDeleted() {
        PartitionId order = new PartitionId(ORDERS, 1);
        PartitionId returned = new PartitionId(RETURNS, 2);
        byte[] ordersAsConsumersSayIt = {0, 3, 0, 0, 0, 1, 0, 6, 'o', 'r', 'd', 'e', 'r', 's', 0, 0, 0, 0};
        for (String group : List.of("assigned", "classic", "unreadable", "empty")) {
            commitFromOutside(group, orders(1, 7), new OffsetCommit(returned, 8, 5, ""));
        }
        takeEffects();
        heartbeat("assigned", "reader", 0);
        takeEffects();
        join("classic", "reader", OpaqueBytes.of(ordersAsConsumersSayIt));
        join("unreadable", "worker", OpaqueBytes.of(new byte[] {0, 0, 1}));

        assertThat(codesOfDeletion("assigned", order, returned))
                .containsExactly(ErrorCode.GROUP_NOT_EMPTY, ErrorCode.NONE);
        assertThat(codesOfDeletion("classic", order, returned))
                .containsExactly(ErrorCode.GROUP_NOT_EMPTY, ErrorCode.NONE);
        assertThat(codesOfDeletion("unreadable", order, returned))
                .containsExactly(ErrorCode.GROUP_NOT_EMPTY, ErrorCode.GROUP_NOT_EMPTY);
        assertThat(codesOfDeletion("empty", order)).containsExactly(ErrorCode.NONE);
        assertRefused(ask(new DeleteOffsets("none", List.of(order))), ErrorCode.UNKNOWN_GROUP, "none");

        assertThat(committed("assigned")).containsExactly(order);
        assertThat(committed("classic")).containsExactly(order);
        assertThat(committed("unreadable")).containsExactly(order, returned);
        assertThat(committed("empty")).containsExactly(returned);
    }

    private List<ErrorCode> codesOfDeletion(String groupId, PartitionId... partitions) {
        GroupReply reply = ask(new DeleteOffsets(groupId, List.of(partitions)));
        takeEffects();
        return ((GroupReply.Committed) reply)
                .results().stream().map(CommitResult::code).toList();
    }

    private Set<PartitionId> committed(String groupId) {
        return ((GroupReply.Offsets) ask(new FetchOffsets(groupId, MemberRef.OUTSIDER)))
                .offsets()
                .keySet();
    }

    @Test
    void aDeletedGroupIsGoneWithItsOffsetsHereAndAtAnotherCoordinator() {
        commitFromOutside("g", orders(0, 7));
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        heartbeat("g", "m", ConsumerHeartbeat.LEAVING);
        commitFromOutside("only-offsets", orders(0, 7));
        assertThat(ask(new Delete("g"))).isEqualTo(GroupReply.Done.INSTANCE);
        assertThat(ask(new Delete("only-offsets"))).isEqualTo(GroupReply.Done.INSTANCE);
        assertThat(shard.list()).isEmpty();
        assertThat(ask(new FetchOffsets("g", MemberRef.OUTSIDER)).toString()).contains("offsets={}");
        load();
        assertThat(shard.list()).isEmpty();
    }

    // ---- groups of the other kind

    @Test
    void aRefusedRequestOfTheOtherKindChangesNothing() {
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        heartbeat("g", "m", ConsumerHeartbeat.LEAVING);
        assertRefused(ask(new Leave("g", new MemberRef("x", "", 0))), ErrorCode.UNKNOWN_MEMBER);
        assertThat(listed()).containsExactly("g consumer Empty");
        assertRefused(ask(new Leave("new", new MemberRef("x", "", 0))), ErrorCode.UNKNOWN_MEMBER);
        assertThat(listed()).containsExactly("g consumer Empty");
    }

    @Test
    void anEmptyGroupBecomesOneOfTheOtherKindAndKeepsItsOffsets() {
        commitFromOutside("g", orders(0, 7));
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        heartbeat("g", "m", ConsumerHeartbeat.LEAVING);
        join("g", "client");
        assertThat(listed()).containsExactly("g classic PreparingRebalance");
        leave("g", "client-id");
        assertThat(listed()).containsExactly("g classic Empty");
        load();
        assertThat(listed()).containsExactly("g classic Empty");
        assertThat(ask(new FetchOffsets("g", MemberRef.OUTSIDER)).toString()).contains("offset=7");

        assertThat(ask(new Delete("g"))).isEqualTo(GroupReply.Done.INSTANCE);
        load();
        assertThat(shard.list()).as("not even as what it was before").isEmpty();
    }

    // ---- time and topics

    @Test
    void offsetsOfGroupsWithoutMembersExpire() {
        commitFromOutside("old", orders(0, 7));
        commitFromOutside("used", orders(0, 7));
        heartbeat("used", "m", ConsumerHeartbeat.JOINING);
        heartbeat("left", "m", ConsumerHeartbeat.JOINING);
        commitFromOutside("left-with-offsets", orders(0, 7));
        heartbeat("left-with-offsets", "m", ConsumerHeartbeat.JOINING);
        passAndTick(RETENTION_MS / 2);
        heartbeat("left", "m", ConsumerHeartbeat.LEAVING);
        heartbeat("left-with-offsets", "m", ConsumerHeartbeat.LEAVING);
        commitFromOutside("young", orders(0, 7));

        passAndTick(RETENTION_MS / 2 - 1);
        assertThat(listed())
                .containsExactly(
                        "left consumer Empty",
                        "left-with-offsets consumer Empty",
                        "old consumer Empty",
                        "used consumer Stable",
                        "young consumer Empty");
        passAndTick(60_000);
        assertThat(listed())
                .containsExactly(
                        "left consumer Empty",
                        "left-with-offsets consumer Empty",
                        "used consumer Stable",
                        "young consumer Empty");
        assertThat(ask(new FetchOffsets("left-with-offsets", MemberRef.OUTSIDER))
                        .toString())
                .as("the time counts from when the last member left")
                .contains("offset=7");
        passAndTick(RETENTION_MS / 2);
        assertThat(listed()).containsExactly("used consumer Stable");
        assertThat(ask(new FetchOffsets("used", MemberRef.OUTSIDER)).toString()).contains("offset=7");
        load();
        assertThat(listed()).containsExactly("used consumer Stable");
    }

    @Test
    void aClockThatIsNotToBeTrustedForgetsNothing() {
        commitFromOutside("g", orders(0, 7));
        load();
        passAndTick(600_000);
        isWallSound = false;
        wallShiftMs = 10 * RETENTION_MS;
        passAndTick(60_000);
        passAndTick(60_000);
        assertThat(listed()).containsExactly("g consumer Empty");
        isWallSound = true;
        passAndTick(60_000);
        assertThat(listed()).as("trusted, it is believed").isEmpty();
    }

    /** Records of a coordinator whose clock was behind say that they are old. */
    @Test
    void offsetsWrittenUnderAWrongClockDoNotExpireEarlyOnceItIsCorrected() {
        wallShiftMs = -10 * RETENTION_MS;
        commitFromOutside("g", orders(0, 7));
        heartbeat("left", "m", ConsumerHeartbeat.JOINING);
        heartbeat("left", "m", ConsumerHeartbeat.LEAVING);
        wallShiftMs = 0;
        passAndTick(600_000);
        passAndTick(RETENTION_MS - 600_001);
        assertThat(listed()).containsExactly("g consumer Empty", "left consumer Empty");
        passAndTick(60_000);
        assertThat(listed()).isEmpty();
    }

    /** A cluster that was off for long finds all its groups without members, as their readers are about to start. */
    @Test
    void readersHaveTimeToComeBackAfterALongOutage() {
        commitFromOutside("g", orders(0, 7));
        nowMs += 10 * RETENTION_MS;
        load();
        passAndTick(599_999);
        assertThat(listed()).containsExactly("g consumer Empty");
        passAndTick(1);
        assertThat(listed()).isEmpty();
    }

    @Test
    void expiryIsNamedAsTheCauseUntilTheGroupIsUsedAgain() {
        commitFromOutside("outside", orders(0, 7));
        commitFromOutside("left", orders(0, 7));
        for (String group : List.of("left", "never-committed")) {
            heartbeat(group, "m", ConsumerHeartbeat.JOINING);
            heartbeat(group, "m", ConsumerHeartbeat.LEAVING);
        }
        passAndTick(RETENTION_MS);
        passAndTick(300_000);
        for (String group : List.of("outside", "left")) {
            assertRefused(
                    ask(new Describe(group)),
                    ErrorCode.UNKNOWN_GROUP,
                    "its offsets expired 5 minutes ago, after 60 minutes");
        }
        assertUnknownWithoutCause("never-committed");

        commitFromOutside("left", orders(0, 8));
        ask(new Delete("left"));
        assertUnknownWithoutCause("left");
    }

    @Test
    void onlyTheLatestExpiriesAreRemembered() {
        commitFromOutside("oldest", orders(0, 7));
        passAndTick(RETENTION_MS);
        for (int i = 0; i < ExpiredGroups.COUNT_MAX; i++) {
            commitFromOutside("g" + i, orders(0, 7));
        }
        passAndTick(RETENTION_MS);
        assertUnknownWithoutCause("oldest");
        assertRefused(ask(new Describe("g0")), ErrorCode.UNKNOWN_GROUP, "expired");
    }

    private void assertUnknownWithoutCause(String group) {
        assertThat(ask(new Describe(group)))
                .isEqualTo(new Refused(ErrorCode.UNKNOWN_GROUP, "no group '" + group + "'"));
    }

    @Test
    void expiryIsDueEveryMinute() {
        assertThat(shard.nextDeadlineMs()).isEqualTo(nowMs + 600_000);
        passAndTick(599_999);
        assertThat(shard.nextDeadlineMs()).isEqualTo(nowMs + 1);
        passAndTick(1);
        assertThat(shard.nextDeadlineMs()).isEqualTo(nowMs + 60_000);
    }

    @Test
    void theNextDeadlineIsTheEarliestOfAllGroupsAndOnlyDueGroupsAreTicked() {
        heartbeat("a", "m", ConsumerHeartbeat.JOINING);
        heartbeat("b", "m", ConsumerHeartbeat.JOINING);
        PlainConsumerGroup first = consumerGroups.get(0);
        PlainConsumerGroup second = consumerGroups.get(1);
        first.deadlineMs = nowMs + 10;
        second.deadlineMs = nowMs + 20;
        assertThat(shard.nextDeadlineMs()).isEqualTo(nowMs + 10);
        assertThat(shard.nextDeadlineMs("b")).isEqualTo(nowMs + 20);
        assertThat(shard.nextDeadlineMs("nobody")).isEqualTo(Long.MAX_VALUE);
        passAndTick(10);
        assertThat(first.ticks).isEqualTo(1);
        assertThat(second.ticks).isZero();
        assertThat(shard.nextDeadlineMs()).isEqualTo(nowMs + 10);
    }

    @Test
    void offsetsOfDeletedTopicsAreRemovedAndGroupsAreNotified() {
        heartbeat("g", "m", ConsumerHeartbeat.JOINING);
        commitFromOutside("h", orders(0, 7), new OffsetCommit(new PartitionId(RETURNS, 1), 3, -1, ""));
        catalog = new Catalog(Set.of(RETURNS));
        shard.topicsChanged(catalog, clocks(), effects);
        takeEffects();
        assertThat(consumerGroups.getFirst().topicChanges).isEqualTo(1);
        assertThat(((GroupReply.Offsets) ask(new FetchOffsets("h", MemberRef.OUTSIDER)))
                        .offsets()
                        .keySet())
                .containsExactly(new PartitionId(RETURNS, 1));
        assertThat(commitFromOutside("h", orders(0, 8)).toString()).contains("UNKNOWN_TOPIC");
        OffsetCommit beyond = new OffsetCommit(new PartitionId(RETURNS, 12), 8, -1, "");
        assertThat(commitFromOutside("h", beyond).toString()).contains("UNKNOWN_PARTITION");
        load();
        assertThat(((GroupReply.Offsets) ask(new FetchOffsets("h", MemberRef.OUTSIDER))).offsets())
                .hasSize(1);
    }

    @Test
    void onlyNewMembersAndOffsetsAddToTheSize() {
        commitFromOutside("other", orders(0, 1));
        long before = shard.sizeBytes();
        heartbeat("third", "m", 0);
        assertThat(shard.sizeBytes()).isGreaterThan(before);
        assertThat(shard.growthBy(new CommitOffsets(
                        "other", MemberRef.OUTSIDER, List.of(orders(0, 2)), GroupRequest.CommitRules.NATIVE)))
                .isEqualTo(GroupMemoryGrowth.NONE);
        assertThat(shard.growthBy(new CommitOffsets(
                        "other", MemberRef.OUTSIDER, List.of(orders(1, 2)), GroupRequest.CommitRules.NATIVE)))
                .isEqualTo(GroupMemoryGrowth.MEMBER_OR_OFFSET);
    }

    @Test
    void aLargeShardPausesBetweenItsTicks() {
        for (int number = 0; number < 1_000; number++) {
            heartbeat("g" + number, "m", ConsumerHeartbeat.JOINING);
            consumerGroups.getLast().deadlineMs = nowMs + number;
        }
        passAndTick(1);
        assertThat(shard.nextDeadlineMs()).isEqualTo(nowMs + 10);
        assertThat(shard.nextDeadlineMs("g2")).isEqualTo(nowMs + 10);
    }
}
