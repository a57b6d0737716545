package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.coordinator.CoordinatorRecord;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.classic.ClassicGroup;
import io.lograft.broker.group.consumer.ConsumerGroup;
import io.lograft.broker.group.runtime.GroupRecordCodec;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Offsets that are committed inside transactions, at a shard that can be compacted and loaded again at any point. */
final class PendingTransactionalOffsetsTest {
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final PartitionId FIRST = new PartitionId(ORDERS, 0);
    private static final PartitionId SECOND = new PartitionId(ORDERS, 1);
    private static final OffsetCommitTransactionId ONE = new OffsetCommitTransactionId(7, 0, 1);
    private static final OffsetCommitTransactionId TWO = new OffsetCommitTransactionId(7, 1, 2);
    private static final OffsetCommitTransactionId OTHERS = new OffsetCommitTransactionId(8, 0, 1);
    private static final long RETENTION_MS = 3_600_000;
    private static final GroupMemberTimeouts TIMEOUTS = new GroupMemberTimeouts(30_000, 30_000);

    private record Orders(boolean isPresent) implements GroupCoordinatorTopicView {

        @Override
        public List<String> names() {
            return List.of("orders");
        }

        @Override
        public Optional<Topic> find(String name) {
            return Optional.of(new Topic(ORDERS, name, 2, 0));
        }

        @Override
        public boolean exists(TopicId id) {
            return isPresent;
        }

        @Override
        public boolean exists(PartitionId partition) {
            return isPresent;
        }
    }

    private final List<GroupRecord> log = new ArrayList<>();
    private final Map<Long, GroupReply> replies = new HashMap<>();
    private final List<OffsetCommitTransactionId> questions = new ArrayList<>();
    private final Orders topics = new Orders(true);
    private GroupShard shard;
    private long nowMs = 1_000;
    private long lastRequest;

    @Test
    void offsetsCountWhenTheirTransactionCommitsAndNotBefore() {
        commit(FIRST, 5);
        commitIn(ONE, FIRST, 10);
        assertThat(offsets()).isEqualTo(Map.of(FIRST, 5L));

        load();
        end(ONE, true);

        assertThat(offsets()).isEqualTo(Map.of(FIRST, 10L));
        assertThat(pending()).isEmpty();
    }

    @Test
    void anAbortLeavesTheOffsetBefore() {
        commit(FIRST, 5);
        commitIn(ONE, FIRST, 10);

        end(ONE, false);

        assertThat(offsets()).isEqualTo(Map.of(FIRST, 5L));
        assertThat(pending()).isEmpty();
    }

    @Test
    void aLaterPlainCommitWinsAlsoAfterCompactionAndLoading() {
        commitIn(ONE, FIRST, 10);
        commitIn(ONE, SECOND, 11);
        commit(FIRST, 20);

        load();
        end(ONE, true);
        load();

        assertThat(offsets()).isEqualTo(Map.of(FIRST, 20L, SECOND, 11L));
    }

    @Test
    void ofTwoTransactionsTheLaterOffsetWinsWhicheverEndsFirst() {
        commitIn(ONE, FIRST, 10);
        commitIn(OTHERS, FIRST, 20);
        commitIn(OTHERS, SECOND, 21);
        commitIn(ONE, SECOND, 11);

        load();
        end(OTHERS, true);
        end(ONE, true);

        assertThat(offsets()).isEqualTo(Map.of(FIRST, 20L, SECOND, 11L));
    }

    @Test
    void aRepeatedMarkerWritesNothingAndSparesTheNextTransaction() {
        commitIn(ONE, FIRST, 10);
        end(ONE, true);
        commitIn(TWO, FIRST, 20);
        int written = log.size();

        end(ONE, true);
        end(ONE, false);

        assertThat(log).hasSize(written);
        assertThat(offsets()).isEqualTo(Map.of(FIRST, 10L));
        assertThat(pending()).extracting(GroupOverview.Pending::transaction).containsExactly(TWO);
    }

    @Test
    void aMarkerThatTheLogKeptOnlyInPartIsCompletedByItsRepeat() {
        commitIn(OTHERS, FIRST, 5);
        commitIn(ONE, FIRST, 10);
        commitIn(ONE, SECOND, 11);
        int before = log.size();
        end(ONE, true);
        List<GroupRecord> whole = List.copyOf(log);

        for (int kept = before; kept <= whole.size(); kept++) {
            log.clear();
            log.addAll(whole.subList(0, kept));
            load();
            end(ONE, true);

            assertThat(offsets()).as("%d records kept", kept).isEqualTo(Map.of(FIRST, 10L, SECOND, 11L));
            assertThat(pending()).as("%d records kept", kept).isEmpty();
        }
    }

    @Test
    void aCommitBehindItsMarkerIsRefusedAlsoByTheNextCoordinator() {
        end(ONE, false);
        load();

        Refused refused = (Refused) commitIn(ONE, FIRST, 10);

        assertThat(refused.reason()).contains(GroupErrorReason.TRANSACTION_ENDED);
        assertThat(shard.list()).isEmpty();
        assertThat(commitIn(TWO, FIRST, 20)).isInstanceOf(GroupReply.Committed.class);
    }

    @Test
    void aCommitThatComesAfterItsMarkerWasForgottenIsResolved() {
        end(ONE, false);
        pass(1_000_000);
        load();
        assertThat(log).as("the marker is not kept for ever").isEmpty();
        commitIn(ONE, FIRST, 10);

        pass(9_000);
        assertThat(questions).isEmpty();
        pass(21_000);
        assertThat(questions).hasSizeGreaterThan(1).containsOnly(ONE);

        run((now, effects) -> shard.resolved(new GroupRequest.EndTransaction("g", ONE, false), now, effects));
        assertThat(shard.list()).isEmpty();
    }

    @Test
    void aMarkerAbortsWhatAnEarlierTransactionOfItsProducerLeftBehind() {
        commitIn(ONE, FIRST, 10);
        commitIn(TWO, SECOND, 21);
        assertThat(commitIn(ONE, SECOND, 11)).isInstanceOf(Refused.class);

        end(TWO, true);

        assertThat(offsets()).isEqualTo(Map.of(SECOND, 21L));
        assertThat(pending()).isEmpty();
    }

    @Test
    void aFetchWaitsForTheMarkerButNotForTheNextTransaction() {
        commitIn(ONE, FIRST, 10);
        long fetch = send(new GroupRequest.FetchOffsets("g", MemberRef.OUTSIDER));
        commitIn(OTHERS, SECOND, 21);
        assertThat(replies).doesNotContainKey(fetch);

        end(ONE, true);

        assertThat(((GroupReply.Offsets) replies.get(fetch))
                        .offsets()
                        .get(FIRST)
                        .offset())
                .isEqualTo(10);
    }

    @Test
    void aFetchOfStableOffsetsNamesThePartitionsThatStayPending() {
        commitIn(ONE, FIRST, 10);
        long ofOthers = send(new GroupRequest.FetchStableOffsets("g", Set.of(SECOND), MemberRef.OUTSIDER));
        long ofAll = send(new GroupRequest.FetchStableOffsets("g", Set.of(), MemberRef.OUTSIDER));
        assertThat(((GroupReply.Offsets) replies.get(ofOthers)).unstable()).isEmpty();
        assertThat(shard.nextDeadlineMs("g")).isEqualTo(nowMs + 500);

        pass(500);

        assertThat(((GroupReply.Offsets) replies.get(ofAll)).unstable()).containsExactly(FIRST);
    }

    @Test
    void expirySparesAnOffsetThatATransactionMayFallBackTo() {
        commit(FIRST, 5);
        commit(SECOND, 6);
        commitIn(ONE, FIRST, 10);

        pass(2 * RETENTION_MS);

        assertThat(offsets()).isEqualTo(Map.of(FIRST, 5L));
        assertThat(pending()).hasSize(1);
    }

    @Test
    void deletionIsRefusedWhileOffsetsStayPending() {
        commit(FIRST, 5);
        commit(SECOND, 6);
        commitIn(ONE, FIRST, 10);

        Refused refused = (Refused) ask(new GroupRequest.Delete("g"));
        GroupReply each = ask(new GroupRequest.DeleteOffsets("g", List.of(FIRST, SECOND)));

        assertThat(refused.message()).contains("producer 7");
        assertThat(codes(each)).containsExactly(ErrorCode.GROUP_NOT_EMPTY, ErrorCode.NONE);
        end(ONE, true);
        assertThat(offsets()).isEqualTo(Map.of(FIRST, 10L));
    }

    @Test
    void aDeletionThatOvertakesTheMarkerWaitsForIt() {
        commitIn(ONE, FIRST, 10);
        long deletion = send(new GroupRequest.Delete("g"));

        end(ONE, true);

        assertThat(replies.get(deletion)).isEqualTo(GroupReply.Done.INSTANCE);
        assertThat(shard.list()).isEmpty();
    }

    @Test
    void aDeletedTopicTakesItsPendingOffsets() {
        commitIn(ONE, FIRST, 10);

        run((now, effects) -> shard.topicsChanged(new Orders(false), now, effects));
        end(ONE, true);

        assertThat(shard.list()).isEmpty();
    }

    @Test
    void theDescriptionNamesTheProducerAndSinceWhen() {
        long sinceMs = nowMs;
        commitIn(ONE, SECOND, 11);
        pass(300);
        commitIn(ONE, FIRST, 10);
        load();

        assertThat(pending()).containsExactly(new GroupOverview.Pending(ONE, sinceMs, List.of(FIRST, SECOND)));
    }

    @Test
    void aClassicGroupFencesOtherGenerationsButAcceptsACommitDuringItsSyncAndOneWithoutAMember() {
        long join = send(new GroupRequest.Join(
                "g",
                new GroupMemberIdentity("", "", "a", "10.0.0.1"),
                TIMEOUTS,
                "consumer",
                List.of(new GroupRequest.Protocol("range", OpaqueBytes.EMPTY)),
                ""));
        pass(5_000);
        GroupReply.Joined joined = (GroupReply.Joined) replies.get(join);
        MemberRef member = new MemberRef(joined.memberId(), "", joined.generationId());
        assertThat(codes(ask(offset(member, FIRST, 1)))).containsExactly(ErrorCode.REBALANCE_IN_PROGRESS);

        assertThat(codes(commitAs(member))).containsExactly(ErrorCode.NONE);
        assertThat(codes(commitAs(MemberRef.OUTSIDER))).containsExactly(ErrorCode.NONE);
        assertThat(codes(commitAs(new MemberRef(joined.memberId(), "", joined.generationId() - 1))))
                .containsExactly(ErrorCode.ILLEGAL_GENERATION);
        assertThat(codes(commitAs(new MemberRef("gone", "", joined.generationId()))))
                .containsExactly(ErrorCode.UNKNOWN_MEMBER);
    }

    @Test
    void aStaleMemberEpochIsAnIllegalGenerationToAProducer() {
        GroupReply.Assigned assigned = (GroupReply.Assigned) ask(new GroupRequest.ConsumerHeartbeat(
                "g",
                new GroupMemberIdentity("a", "", "client", "10.0.0.1"),
                0,
                TIMEOUTS,
                new GroupMemberSubscription("", List.of("orders"), "", ""),
                Set.of(),
                0,
                Set.of()));

        Refused ahead = (Refused) commitAs(new MemberRef("a", "", assigned.memberEpoch() + 1));
        GroupReply.CommitResult behind = ((GroupReply.Committed) commitAs(new MemberRef("a", "", 0)))
                .results()
                .getFirst();

        assertThat(List.of(ahead.code(), behind.code())).containsOnly(ErrorCode.ILLEGAL_GENERATION);
        assertThat(ahead.reason()).isEmpty();
        assertThat(behind.reason()).isEmpty();
        assertThat(pending()).isEmpty();
    }

    /** A new coordinator reads the compacted log. */
    @BeforeEach
    void load() {
        Map<Object, GroupRecord> compacted = new LinkedHashMap<>();
        for (GroupRecord record : log) {
            CoordinatorRecord stored = GroupRecordCodec.encode(record);
            compacted.remove(stored.key());
            stored.value().ifPresent(value -> compacted.put(stored.key(), record));
        }
        log.clear();
        log.addAll(compacted.values());
        shard = new GroupShard(
                GroupCoordinatorSettings.withDefaults(1_000, 60_000, 10_000, 30_000, 50, 4, 10, RETENTION_MS),
                (groupId, kind) -> kind == GroupKind.CLASSIC ? new ClassicGroup(groupId) : new ConsumerGroup(groupId),
                topics,
                name -> name + "-id");
        log.forEach(shard::replay);
        run(shard::loaded);
    }

    private void run(BiConsumer<GroupShard.Clocks, List<GroupEffect>> call) {
        List<GroupEffect> effects = new ArrayList<>();
        call.accept(new GroupShard.Clocks(nowMs, nowMs, true), effects);
        for (GroupEffect effect : effects) {
            switch (effect) {
                case GroupEffect.Append append -> log.addAll(append.records());
                case GroupEffect.Reply reply ->
                    assertThat(replies.put(reply.requestId(), reply.reply())).isNull();
                case GroupEffect.Resolve question -> questions.add(question.transaction());
            }
        }
    }

    private void pass(long ms) {
        long endMs = nowMs + ms;
        while (shard.nextDeadlineMs() <= endMs) {
            nowMs = Math.max(nowMs, shard.nextDeadlineMs());
            run(shard::tick);
            assertThat(shard.nextDeadlineMs()).isGreaterThan(nowMs);
        }
        nowMs = endMs;
    }

    private long send(GroupRequest request) {
        run((now, effects) -> shard.handle(++lastRequest, request, now, effects));
        return lastRequest;
    }

    private GroupReply ask(GroupRequest request) {
        long id = send(request);
        if (!replies.containsKey(id)) {
            pass(500);
        }
        return replies.get(id);
    }

    private static CommitOffsets offset(MemberRef member, PartitionId partition, long offset) {
        return new CommitOffsets(
                "g",
                member,
                List.of(new GroupRequest.OffsetCommit(partition, offset, 0, "")),
                GroupRequest.CommitRules.ofKafka(0));
    }

    private void commit(PartitionId partition, long offset) {
        assertThat(codes(ask(offset(MemberRef.OUTSIDER, partition, offset)))).containsExactly(ErrorCode.NONE);
    }

    private GroupReply commitIn(OffsetCommitTransactionId transaction, PartitionId partition, long offset) {
        return ask(new GroupRequest.CommitInTransaction(offset(MemberRef.OUTSIDER, partition, offset), transaction));
    }

    private GroupReply commitAs(MemberRef member) {
        return ask(new GroupRequest.CommitInTransaction(offset(member, FIRST, 10), ONE));
    }

    private void end(OffsetCommitTransactionId transaction, boolean isCommit) {
        assertThat(ask(new GroupRequest.EndTransaction("g", transaction, isCommit)))
                .isEqualTo(GroupReply.Done.INSTANCE);
    }

    private Map<PartitionId, Long> offsets() {
        Map<PartitionId, Long> offsets = new HashMap<>();
        ((GroupReply.Offsets) ask(new GroupRequest.FetchOffsets("g", MemberRef.OUTSIDER)))
                .offsets()
                .forEach((partition, committed) -> offsets.put(partition, committed.offset()));
        return offsets;
    }

    private List<GroupOverview.Pending> pending() {
        return ((GroupReply.Described) ask(new GroupRequest.Describe("g")))
                .description()
                .pending();
    }

    private static List<ErrorCode> codes(GroupReply reply) {
        return reply instanceof Refused refused
                ? List.of(refused.code())
                : ((GroupReply.Committed) reply)
                        .results().stream().map(GroupReply.CommitResult::code).toList();
    }
}
