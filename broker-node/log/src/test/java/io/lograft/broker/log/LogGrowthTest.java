package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileDeletionTask;
import io.lograft.broker.log.io.ForwardingStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.log.retention.OverdueRecordSearch;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Counts what the recurring steps of a log read and keep, with one and with ten times the history. */
final class LogGrowthTest {
    private static final LogConfig CONFIG = LogHarness.SMALL.withSegmentBytes(16 << 10);
    private static final byte[] VALUE = new byte[900];
    private static final int BATCHES = 96;
    private static final int BATCHES_PER_EPOCH = 8;
    private static final long BATCH_INTERVAL_MS = 3_600_000;

    @Test
    void aStartAfterACleanStopReadsNoMoreRecordsOfALongerLog() throws IOException {
        assertDoesNotGrow(aged -> {
            aged.harness.closeCleanly(aged.log().logEndOffset());
            return aged.recordBytesReadBy(() -> aged.harness.open(aged.nowMs));
        });
    }

    @Test
    void aStartAfterAKillReadsOnlyTheRecordsSinceTheLastSnapshot() throws IOException {
        assertDoesNotGrow(aged -> {
            aged.append(5);
            long endOffset = aged.log().logEndOffset();
            aged.harness.abandon();
            long bytes = aged.recordBytesReadBy(() -> aged.harness.open(aged.nowMs));
            assertThat(aged.log().logEndOffset()).isEqualTo(endOffset);
            assertThat(bytes).isGreaterThan(5L * VALUE.length);
            return bytes;
        });
    }

    @Test
    void aRetentionCheckReadsOnlyWhatHasExpired() throws IOException {
        assertDoesNotGrow(aged -> aged.recordBytesReadBy(() -> {
            PartitionLog log = aged.log();
            long retentionMs = aged.nowMs - 3 * BATCH_INTERVAL_MS - 1;
            long end = log.logEndOffset();
            var retention = new RetentionConfig(retentionMs, -1);
            assertThat(RetentionPolicy.logStart(log.retained(), retention, end, OptionalLong.of(aged.nowMs)))
                    .isZero();
            var rules = new OverdueRecordSearch.Rules(retentionMs, 0, log.appendTimes(), aged.nowMs);
            assertThat(log.findOverdue(rules, 0, end)).isBetween(1L, 3L);
        }));
    }

    @Test
    void aStepOfTheScrubReadsNoMoreOfALongerLog() throws IOException {
        assertDoesNotGrow(aged -> aged.recordBytesReadBy(() -> {
            long offset = aged.log().logEndOffset() - 2 * 16;
            assertThat(aged.log().damage().verify(offset, 4 << 10).nextOffset()).isGreaterThan(offset);
        }));
    }

    @Test
    void expiredRecordsLeaveNoFilesEpochsOrProducersForTheNextStart() throws IOException {
        assertDoesNotGrow(aged -> {
            PartitionLog log = aged.log();
            log.advanceLogStart(log.logEndOffset() - 2 * 16);
            for (FileDeletionTask segment : log.takeDiscarded()) {
                segment.run();
            }
            aged.harness.closeCleanly(log.logEndOffset());
            long bytes = 0;
            for (String name : aged.store.list(LogHarness.NAME.toString())) {
                // The records would hide the growth of the small files.
                if (!name.endsWith(PartitionFiles.LOG_SUFFIX)) {
                    bytes += aged.store.sizeBytes(LogHarness.NAME + "/" + name);
                }
            }
            return bytes;
        });
    }

    @Test
    void aFollowerThatCatchesUpIsSentOnlyWhatItHasMissed() throws IOException {
        assertDoesNotGrow(aged -> {
            long end = aged.log().logEndOffset();
            aged.harness.closeCleanly(end);
            aged.harness.open(aged.nowMs);
            return aged.recordBytesReadBy(() -> aged.log().read(end - 3, 1 << 20, end));
        });
    }

    @Test
    void aTruncationReplaysOnlyTheRecordsSinceTheLastSnapshot() throws IOException {
        assertDoesNotGrow(aged -> {
            aged.append(5);
            return aged.recordBytesReadBy(() -> aged.log().truncateTo(aged.log().logEndOffset() - 2, aged.nowMs));
        });
    }

    @Test
    void anErasureReadsOnlyTheFirstSegment() throws IOException {
        assertDoesNotGrow(aged -> {
            long end = aged.log().logEndOffset();
            aged.log().advanceLogStart(1);
            aged.log().requestErasure();
            aged.harness.checkpoint(end);
            return aged.recordBytesReadBy(() -> assertThat(
                            Compactions.begin(aged.log(), end, aged.nowMs).run().isErasure())
                    .isTrue());
        });
    }

    @Test
    void aRepairReadsOnlyTheDamagedSegmentAndTheMissingBatch() throws IOException {
        assertDoesNotGrow(aged -> {
            AgedLog peer = new AgedLog((int) aged.log().logEndOffset());
            long offset = aged.log().segments().reversed().get(2).baseOffset();
            aged.store.disk.flipBit(
                    new PartitionFiles(aged.store, LogHarness.NAME.toString()).path(offset, PartitionFiles.LOG_SUFFIX),
                    500,
                    1);
            aged.log().damage().record(aged.log().damage().verify(offset, 4 << 10));
            assertThat(aged.log().damage().ranges()).hasSize(1);

            peer.store.recordBytes = 0;
            long ownBytes = aged.recordBytesReadBy(() -> Repairs.fillFrom(aged.log(), peer.log()));

            assertThat(aged.log().damage().known().isEmpty()).isTrue();
            assertThat(ownBytes).isGreaterThan(VALUE.length);
            return ownBytes + peer.store.recordBytes;
        });
    }

    @Test
    void aReplayReadsNoMoreOfAJournalThatWasReusedMoreOften() throws IOException {
        long young = mostBytesReadByReplay(BATCHES);

        assertThat(mostBytesReadByReplay(10 * BATCHES)).isLessThanOrEqualTo(young + young / 2);
    }

    /** A replay depends on how full the journal is, so the power fails at several points of its last round. */
    private static long mostBytesReadByReplay(int batches) throws IOException {
        CountingStore store = new CountingStore(new FaultyFileStore());
        LogHarness harness = LogHarness.created(store, CONFIG);
        WriteAheadJournal journal = harness.directory.journals().begin(64 << 10).orElseThrow();
        long mostBytes = 0;
        int journaledCount = 0;
        for (int count = 1; count <= batches; count++) {
            harness.append(Batches.of(1_000, "x".repeat(VALUE.length)), 1, 1_000);
            journaledCount += JournalFlushes.flush(Optional.of(journal), List.of(harness.log));
            JournalFlushes.release(journal);
            if (count % 16 == 0) {
                harness.checkpoint(count);
            }
            if (count > batches - 64 && count % 8 == 7) {
                CountingStore crashed = new CountingStore(store.disk.copy());
                crashed.disk.crash(FaultyFileStore.Loss.ALL, 0);
                try (LogDirectory directory = LogDirectory.open(crashed, "boot-2")) {
                    directory.beginWriting();
                    assertThat(directory
                                    .opener()
                                    .openPartition(LogHarness.NAME, CONFIG, 1_000)
                                    .logEndOffset())
                            .isEqualTo(count);
                }
                assertThat(crashed.journalBytes).isPositive();
                mostBytes = Math.max(mostBytes, crashed.journalBytes + crashed.recordBytes);
            }
        }
        assertThat(journaledCount).isGreaterThan(batches / 2);
        return mostBytes;
    }

    private interface Cost {
        long of(AgedLog aged) throws IOException;
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void assertDoesNotGrow(Cost cost) throws IOException {
        long young = cost.of(new AgedLog(BATCHES));
        long old = cost.of(new AgedLog(10 * BATCHES));

        assertThat(old).as("the cost with ten times the history").isLessThanOrEqualTo(young + young / 2);
    }

    /** A log with a batch an hour, each of a new producer, and three leaders a day. */
    private static final class AgedLog {
        private final CountingStore store = new CountingStore(new FaultyFileStore());
        private final LogHarness harness = LogHarness.created(store, CONFIG);
        private long nowMs;

        AgedLog(int batches) throws IOException {
            for (int done = 0; done < batches; done += BATCHES_PER_EPOCH) {
                append(BATCHES_PER_EPOCH);
                harness.flush();
                harness.checkpoint(log().logEndOffset());
            }
        }

        PartitionLog log() {
            return harness.log;
        }

        void append(int batches) throws IOException {
            for (int i = 0; i < batches; i++) {
                nowMs += BATCH_INTERVAL_MS;
                long offset = log().logEndOffset();
                BatchBuilder batch = new BatchBuilder(1 << 10);
                batch.append(nowMs, null, VALUE);
                byte[] bytes = batch.build(BatchOptions.idempotent(Compression.NONE, offset, (short) 0, 0));
                harness.append(ByteBuffer.wrap(bytes), (int) (offset / BATCHES_PER_EPOCH), nowMs);
                log().updateAppendTimes(nowMs);
                log().expireProducers(nowMs);
                log().tick(nowMs);
            }
        }

        long recordBytesReadBy(Step step) throws IOException {
            store.recordBytes = 0;
            step.run();
            return store.recordBytes;
        }
    }

    private static final class CountingStore extends ForwardingStore {
        private final FaultyFileStore disk;
        private long recordBytes;
        private long journalBytes;

        CountingStore(FaultyFileStore disk) {
            super(disk);
            this.disk = disk;
        }

        @Override
        public LogFile open(String path, OpenMode mode) throws IOException {
            return new ForwardingFile(super.open(path, mode)) {
                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    int bytes = super.read(target, position);
                    recordBytes += path.endsWith(PartitionFiles.LOG_SUFFIX) ? Math.max(0, bytes) : 0;
                    journalBytes += path.endsWith(".journal") ? Math.max(0, bytes) : 0;
                    return bytes;
                }
            };
        }
    }
}
