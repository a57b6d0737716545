package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.move.ReplicaFileCopier;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a copy takes over from its source, and what survives a restart and a move to another directory. */
final class InheritedLogStateTest {
    private static final long DAY_MS = 86_400_000;
    private static final long NOW_MS = 30 * DAY_MS;
    private static final LogConfig CONFIG = Compactions.compacted(LogConfig.DEFAULTS, DAY_MS);

    private LogHarness leader;
    private LogHarness copy;

    @BeforeEach
    void create() throws IOException {
        leader = LogHarness.created(new FaultyFileStore(), CONFIG);
        copy = LogHarness.created(new FaultyFileStore(), CONFIG);
    }

    @Test
    void aCopyHasItsLeadersProducersAndNoOthers() throws IOException {
        write(Batches.ofProducer(1, 0, 0, "expired"), 1_000);
        write(Transactions.batch(2, 0, 0, "k", "aborted"), 1_000);
        write(Transactions.marker(2, 0, TransactionMarker.Outcome.ABORT, 1), 1_000);
        write(Transactions.batch(3, 0, 0, "k", "open"), 1_000);
        write(Batches.ofProducer(4, 0, 0, "recent"), NOW_MS - DAY_MS);
        leader.log.expireProducers(NOW_MS);

        copyUpTo(5);
        assertThat(producers(copy)).containsExactlyInAnyOrder(3L, 4L);
        assertThat(Transactions.readCommitted(copy.log, 1, 3, 1_000)).isEmpty();
        copy.log.expireProducers(NOW_MS + 1);
        assertThat(producers(copy)).containsExactly(3L);
    }

    @Test
    void aReplayDoesNotMakeProducersYounger() throws IOException {
        write(Batches.ofProducer(1, 0, 0, "old"), 1_000);
        write(Batches.ofProducer(2, 0, 0, "recent"), 2 * DAY_MS);
        leader.log.tick(2 * DAY_MS);
        leader.abandon();
        leader.open(2 * DAY_MS);
        leader.log.expireProducers(2 * DAY_MS);
        assertThat(producers(leader)).containsExactly(2L);
    }

    @Test
    void aMoveToAnotherDirectoryKeepsTheAppendTimes() throws IOException {
        write(Batches.of(-1, "without a timestamp"), 1_000);
        leader.closeCleanly(1);
        FaultyFileStore target = new FaultyFileStore();
        target.clock(() -> NOW_MS);
        new ReplicaFileCopier(
                        new ReplicaFileCopier.Route(LogHarness.NAME, LogHarness.ID, leader.store, target),
                        bytes -> true)
                .finish(false);
        target.rename(target.list("").getFirst(), LogHarness.NAME.toString());

        LogHarness moved = new LogHarness(target, CONFIG);
        moved.open(NOW_MS);
        assertThat(moved.log.retained().getFirst().lastAppendMs()).isEqualTo(1_000);
    }

    @Test
    void aCopyIsNotCompactedAgainUntilItsTombstonesExpire() throws IOException {
        writeKeys();
        compactLeader();
        copyUpTo(1);
        assertThat(copy.log.segments())
                .as("an unfinished copy closes no segment for its age")
                .hasSize(1);
        copyUpTo(3);
        copy.closeCleanly(3);
        copy.open(NOW_MS);

        assertThat(copy.log.compactionCheckpoint().cleanedTo()).isEqualTo(3);
        assertThat(Compactions.run(copy.log, 3, NOW_MS, Compactions.MUCH_MEMORY))
                .isZero();
        Compactions.run(copy.log, 3, NOW_MS + DAY_MS, Compactions.MUCH_MEMORY);
        assertThat(Compactions.read(copy.log, 0, 1_000))
                .extracting(Compactions.Seen::key)
                .containsExactly("b");
    }

    @Test
    void recordsThatWereCopiedBeforeTheLeadersCompactionStayDirty() throws IOException {
        writeKeys();
        copyUpTo(1);
        compactLeader();
        copyUpTo(3);
        assertThat(copy.log.compactionCheckpoint().cleanedTo()).isZero();
    }

    @Test
    void recordsFromAnotherSourceStayDirty() throws IOException {
        writeKeys();
        compactLeader();
        copyUpTo(1);
        copy.append(Compactions.batch("c", "1", "c", "2"), 1, NOW_MS);
        copy.flush();
        copy.log.tick(NOW_MS);
        assertThat(copy.log.compactionCheckpoint().cleanedTo()).isOne();
    }

    @Test
    void aCopyThatLeadsBeforeItIsCompleteKeepsItsNewProducers() throws IOException {
        writeKeys();
        copyUpTo(1);
        copy.append(Batches.ofProducer(7, 0, 0, "new"), 1, NOW_MS);
        assertThat(producers(copy)).containsExactly(7L);
    }

    @Test
    void producersThatHaveExpiredAtTheLeaderCauseNoSnapshots() throws IOException {
        for (int id = 1; id <= 200; id++) {
            write(Batches.ofProducer(id, 0, 0, "expired"), 1_000);
        }
        leader.log.expireProducers(NOW_MS);
        copyUpTo(200);
        assertThat(copy.store.list(LogHarness.NAME.toString()))
                .filteredOn(name -> name.endsWith(".snapshot"))
                .isEmpty();
    }

    @Test
    void aTruncationNeitherBringsProducersBackNorMakesThemYounger() throws IOException {
        write(Batches.ofProducer(1, 0, 0, "expired"), 1_000);
        write(Batches.ofProducer(2, 0, 0, "recent"), NOW_MS - DAY_MS);
        write(Batches.ofProducer(3, 0, 0, "truncated"), NOW_MS);
        leader.log.expireProducers(NOW_MS);

        leader.log.truncateTo(2, NOW_MS);

        assertThat(producers(leader)).containsExactly(2L);
        leader.log.expireProducers(NOW_MS + 1);
        assertThat(producers(leader)).isEmpty();
    }

    @Test
    void aClockThatIsBehindForSomeHoursMakesNoRecordOlder() throws IOException {
        write(Batches.of(-1, "before"), NOW_MS);
        write(Batches.of(-1, "by the wrong clock"), 1_000);
        leader.log.tick(1_000);
        leader.log.updateAppendTimes(DAY_MS / 2);
        assertThat(leader.log.appendTimes().timeOf(0, 0, Long.MAX_VALUE)).isEqualTo(NOW_MS);

        leader.log.updateAppendTimes(NOW_MS + 1);
        assertThat(leader.log.appendTimes().timeOf(0, 1, Long.MAX_VALUE)).isEqualTo(NOW_MS + 1);
    }

    @Test
    void theTimesOfAClockThatWasAheadAreReplacedAfterADay() throws IOException {
        write(Batches.of(-1, "by the wrong clock"), 100 * NOW_MS);
        leader.log.updateAppendTimes(NOW_MS);
        leader.log.updateAppendTimes(NOW_MS + DAY_MS);
        assertThat(leader.log.appendTimes().timeOf(0, 0, Long.MAX_VALUE)).isEqualTo(NOW_MS + DAY_MS);
    }

    @Test
    void aLogOpensIfItsAppendTimesCannotBeRead() throws IOException {
        write(Batches.of(1_000, "kept"), 1_000);
        leader.closeCleanly(1);
        ((FaultyFileStore) leader.store).failReads(LogHarness.NAME + "/append-times");
        leader.open(NOW_MS);
        assertThat(leader.log.logEndOffset()).isOne();
    }

    private void writeKeys() throws IOException {
        write(Compactions.batch("a", "1"), 1_000);
        write(Compactions.batch("b", "1"), 2_000);
        write(Compactions.batch("a", null), 3_000);
    }

    private void compactLeader() throws IOException {
        leader.log.tick(NOW_MS);
        leader.flush();
        assertThat(Compactions.run(leader.log, 3, NOW_MS, Compactions.MUCH_MEMORY))
                .isOne();
    }

    private void write(ByteBuffer batch, long nowMs) throws IOException {
        leader.append(batch, 0, nowMs);
        leader.log.updateAppendTimes(nowMs);
    }

    private void copyUpTo(long end) throws IOException {
        copy.log.inherit(leader.log.stateForCopy(copy.log.logEndOffset(), 0));
        while (copy.log.logEndOffset() < end) {
            for (ByteBuffer slice :
                    ((LogReadResult.Batches) leader.log.read(copy.log.logEndOffset(), 1, end)).slices()) {
                assertThat(copy.log.appendAsFollower(slice, NOW_MS)).isInstanceOf(AppendResult.Appended.class);
            }
        }
        copy.flush();
        copy.log.updateAppendTimes(NOW_MS);
        copy.log.tick(NOW_MS);
    }

    private static List<Long> producers(LogHarness harness) {
        return harness.log.producers().stream()
                .map(PartitionProducerStatus::producerId)
                .toList();
    }
}
