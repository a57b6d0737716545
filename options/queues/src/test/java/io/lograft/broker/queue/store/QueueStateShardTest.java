package io.lograft.broker.queue.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.coordinator.CoordinatorEffectCollector;
import io.lograft.broker.coordinator.CoordinatorRecord;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueueLoad;
import io.lograft.proto.v1.QueueLogKey;
import io.lograft.proto.v1.QueuePage;
import io.lograft.proto.v1.QueuePagesRead;
import io.lograft.proto.v1.QueueReset;
import io.lograft.proto.v1.QueueWrite;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

final class QueueStateShardTest {
    private static final ByteString STATE = ByteString.copyFromUtf8("state");

    private final List<CoordinatorRecord> log = new ArrayList<>();
    private final Turn turn = new Turn();
    private final OneLeader leaders = new OneLeader();
    private long nowMs;
    private boolean isTopicDeleted;
    private QueueStateShard shard = new QueueStateShard((topic, index) -> isTopicDeleted, leaders);

    private static final class OneLeader implements QueueStateShard.PartitionLeaders {
        int epoch;
        int reminderCount;

        @Override
        public int epochOf(QueueLogKey key) {
            return epoch;
        }

        @Override
        public void remind(QueueLogKey key) {
            reminderCount++;
        }

        @Override
        public void remindOfTopic(String queue, String topic) {
            reminderCount++;
        }

        @Override
        public long stampOf(String topic) {
            return epoch;
        }
    }

    private final class Turn implements CoordinatorEffectCollector<AskAboutQueueResponse> {
        AskAboutQueueResponse answer;

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public long wallMs() {
            return 1;
        }

        @Override
        public boolean isWallSound() {
            return true;
        }

        @Override
        public void append(List<CoordinatorRecord> records) {
            log.addAll(records);
        }

        @Override
        public void appendAtomically(List<CoordinatorRecord> records) {
            log.addAll(records);
        }

        @Override
        public void reply(long requestId, AskAboutQueueResponse reply) {
            answer = reply;
        }

        @Override
        public void whenCommitted(Runnable action) {
            action.run();
        }
    }

    private AskAboutQueueResponse ask(AskAboutQueueRequest.Builder request) {
        shard.handle(
                1,
                request.setQueue("q")
                        .setTopicId(ByteString.copyFrom(new byte[16]))
                        .build(),
                turn);
        return turn.answer;
    }

    private AskAboutQueueResponse load(int epoch) {
        return ask(AskAboutQueueRequest.newBuilder()
                .setLoad(QueueLoad.newBuilder().setLeaderEpoch(epoch).setCreates(true)));
    }

    private AskAboutQueueResponse write(AskAboutQueueResponse loaded, long number, long page, ByteString content) {
        return ask(AskAboutQueueRequest.newBuilder()
                .setWrite(QueueWrite.newBuilder()
                        .setFence(loaded.getHead().getFence())
                        .setNumber(number)
                        .setState(STATE)
                        .addPages(QueuePage.newBuilder().setNumber(page).setContent(content))));
    }

    private void reset(int epoch, ByteString state) {
        ask(AskAboutQueueRequest.newBuilder()
                .setReset(QueueReset.newBuilder().setLeaderEpoch(epoch).setState(state)));
    }

    private void failOver() throws IOException {
        shard = new QueueStateShard((topic, index) -> isTopicDeleted, leaders);
        for (CoordinatorRecord record : log) {
            shard.replay(record);
        }
        shard.loaded(turn);
    }

    private long liveKeyCount() {
        Map<ByteString, Boolean> isLive = new HashMap<>();
        log.forEach(record -> isLive.put(record.key(), record.value().isPresent()));
        return isLive.values().stream().filter(live -> live).count();
    }

    @Test
    void aBackupStartsARecreatedTopicAtItsBeginning() {
        TopicId former = new TopicId(1, 1);
        TopicId recreated = new TopicId(2, 2);
        AskAboutQueueRequest.Builder enrol = AskAboutQueueRequest.newBuilder().setQueue("jobs");
        enrol.getEnrolBuilder().setName("orders").getTopicBuilder().setTopicId(ByteString.copyFrom(former.toBytes()));
        shard.handle(1, enrol.build(), turn);

        assertThat(shard.starts(name -> Optional.of(former))).isEmpty();
        assertThat(shard.starts(name -> Optional.of(recreated)))
                .containsExactly(new QueueStateShard.Start(
                        "jobs",
                        new PartitionId(recreated, 0),
                        UnfinishedQueueRecords.allFrom(0),
                        OptionalInt.empty(),
                        -1));
    }

    @Test
    void partitionsThatWereAddedStillCountAsAddedAfterARestoreUnderAnotherName() {
        AskAboutQueueRequest.Builder enrol = AskAboutQueueRequest.newBuilder().setQueue("jobs");
        enrol.getEnrolBuilder()
                .setName("orders")
                .getTopicBuilder()
                .setTopicId(ByteString.copyFrom(new TopicId(1, 1).toBytes()))
                .setPartitionCount(1);
        shard.handle(1, enrol.build(), turn);

        enrol.getEnrolBuilder().setName("before").getTopicBuilder().setPartitionCount(3);
        shard.handle(2, enrol.build(), turn);

        assertThat(turn.answer.getFirstSeen().getPartitionCount()).isEqualTo(1);
    }

    @Test
    void aLeaderThatRepeatsItsLoadStillLearnsThatItHasTakenOver() {
        write(load(1), 1, 0, STATE);
        load(2);

        AskAboutQueueResponse repeated = load(2);

        assertThat(repeated.getFormerLeaderEpoch()).isNotEqualTo(2);
        write(repeated, 1, 0, STATE);
        assertThat(load(2).getFormerLeaderEpoch()).isEqualTo(2);
    }

    @Test
    void aDeposedLeaderNeitherWritesNorLoadsNorResets() throws IOException {
        AskAboutQueueResponse deposed = load(1);
        assertThat(load(2).getFormerLeaderEpoch()).isEqualTo(1);
        failOver();
        int size = log.size();

        assertThat(write(deposed, 1, 0, STATE).hasFailure()).isTrue();
        assertThat(load(1).hasFailure()).isTrue();
        reset(1, STATE);
        assertThat(log).hasSize(size);
    }

    @Test
    void aWriteAfterAResetOrDeletionBringsNothingBack() {
        for (ByteString state : List.of(STATE, ByteString.EMPTY)) {
            AskAboutQueueResponse loaded = load(1);
            write(loaded, 1, 0, STATE);
            reset(1, state);

            assertThat(write(loaded, 2, 1, STATE).hasFailure()).isTrue();
            assertThat(liveKeyCount()).isEqualTo(state.isEmpty() ? 0 : 1);
        }
    }

    @Test
    void aLateCopyOfAWriteUndoesNoLaterOne() throws IOException {
        AskAboutQueueResponse loaded = load(1);
        write(loaded, 1, 0, STATE);
        write(loaded, 2, 0, ByteString.EMPTY);
        failOver();

        assertThat(write(loaded, 1, 0, STATE).hasFailure()).isFalse();
        assertThat(load(2).getPagesList()).isEmpty();
    }

    @Test
    void pagesThatACrashDuringAResetLeavesAreIgnoredAndRemoved() throws IOException {
        write(load(1), 1, 0, STATE);
        reset(1, STATE);
        log.removeLast();

        failOver();

        assertThat(load(1).getPagesList()).isEmpty();
        assertThat(liveKeyCount()).isEqualTo(1);
    }

    @Test
    void aLargeStateIsReadInParts() {
        AskAboutQueueResponse loaded = load(1);
        write(loaded, 1, 0, ByteString.copyFrom(new byte[1 << 20]));
        write(loaded, 2, 5, STATE);

        AskAboutQueueResponse first = load(2);
        AskAboutQueueResponse rest = ask(AskAboutQueueRequest.newBuilder()
                .setReadPages(QueuePagesRead.newBuilder()
                        .setFence(first.getHead().getFence())
                        .setFromPage(1)));

        assertThat(List.of(first.getHasMorePages(), rest.getHasMorePages())).containsExactly(true, false);
        assertThat(rest.getPages(0).getNumber()).isEqualTo(5);
    }

    @Test
    void theStateOfADeletedTopicIsRemoved() {
        write(load(1), 1, 0, STATE);
        isTopicDeleted = true;

        shard.sweep(turn);

        assertThat(liveKeyCount()).isZero();
    }

    @Test
    void formerLeadersFinishedPagesAndDeletedTopicsLeaveNothing() {
        Growth.assertNone(
                10,
                step -> {
                    shard.handle(
                            1,
                            AskAboutQueueRequest.newBuilder()
                                    .setQueue("guest-" + step)
                                    .setTopicId(ByteString.copyFrom(new TopicId(1, step).toBytes()))
                                    .setLoad(QueueLoad.newBuilder().setCreates(true))
                                    .build(),
                            turn);
                    isTopicDeleted = true;
                    shard.sweep(turn);
                    isTopicDeleted = false;
                    for (int epoch = 0; epoch < step; epoch++) {
                        AskAboutQueueResponse loaded = load(epoch);
                        write(loaded, 1, epoch, STATE);
                        write(loaded, 2, epoch, ByteString.EMPTY);
                    }
                    shard.tick(turn);
                },
                () -> Map.of("objects", ReachableObjects.count(shard, this), "stored keys", liveKeyCount()));
    }

    private int remindersWithin(long ms) {
        leaders.reminderCount = 0;
        for (long untilMs = nowMs + ms; shard.nextDeadlineMs() <= untilMs; shard.tick(turn)) {
            nowMs = shard.nextDeadlineMs();
        }
        return leaders.reminderCount;
    }

    @Test
    void aNewLeaderIsRemindedUntilItLoadsAndAnyOtherOnceAMinute() throws IOException {
        write(load(0), 1, 0, STATE);
        failOver();
        assertThat(remindersWithin(65_000)).isEqualTo(2);

        leaders.epoch = 1;
        assertThat(remindersWithin(10_000)).isEqualTo(2);
        load(1);
        assertThat(remindersWithin(10_000)).isZero();
    }
}
