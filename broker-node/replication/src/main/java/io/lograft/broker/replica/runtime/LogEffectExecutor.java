package io.lograft.broker.replica.runtime;

import com.google.protobuf.ByteString;
import io.lograft.broker.log.AppendResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.broker.log.state.SourceLogState;
import io.lograft.broker.metrics.ReplicaTrafficMeter;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.record.BatchReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the log operations that a replica's state machine requests. Owned by: partition loop, except while
 * {@link ReplicaDiskIoOffloader} runs a blocking operation on another thread.
 */
final class LogEffectExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(LogEffectExecutor.class);
    /** A leader that is alive sends its records again, so an older refusal says nothing about the present. */
    private static final long STALL_MS = 1_000;

    private final ReplicaContext partition;
    private final Optional<InternalTopic> internalTopic;
    private final PartitionLog log;
    private final ReplicaDependencies dependencies;
    private final PendingProduceAndDeleteTracker requests;
    private final PartitionFlushScheduler flushes;
    private final ReplicaTrafficMeter traffic;
    private final TruncatedRecordSaver recordSaver;
    private volatile long stalledUntilMs = Long.MIN_VALUE;

    LogEffectExecutor(
            ReplicaContext partition,
            Optional<InternalTopic> internalTopic,
            PendingProduceAndDeleteTracker requests,
            PartitionFlushScheduler flushes,
            ReplicaTrafficMeter traffic) {
        this.partition = partition;
        this.internalTopic = internalTopic;
        this.log = partition.log();
        this.dependencies = partition.dependencies();
        this.requests = requests;
        this.flushes = flushes;
        this.traffic = traffic;
        this.recordSaver = new TruncatedRecordSaver(partition);
    }

    TruncatedRecordSaver recordSaver() {
        return recordSaver;
    }

    /** Returns the event that reports the effect's failure, or null. */
    ReplicaEvent execute(ReplicaEffect.OnLog effect) {
        return switch (effect) {
            case ReplicaEffect.Append append -> append(append);
            case ReplicaEffect.AppendReplicated append -> noteStall(append(append));
            case ReplicaEffect.TruncateTo truncate ->
                recordSaver.release(truncate.offset())
                        ? onLog(() -> log.truncateTo(truncate.offset(), wallMs()))
                        : stillSaving();
            case ReplicaEffect.StartOverAt start ->
                recordSaver.release(start) ? noteStall(startOver(start)) : stillSaving();
            case ReplicaEffect.AdvanceLogStart start -> onLog(() -> advanceLogStart(start.offset()));
            case ReplicaEffect.InheritLogState inherit -> onLog(() -> log.inherit((SourceLogState) inherit.logState()));
            case ReplicaEffect.RecordFlushMode mode -> recordFlushMode(mode.mode());
        };
    }

    private static ReplicaEvent stillSaving() {
        return new ReplicaEvent.AppendFailed(ErrorCode.BUSY, "the records that are given up are being saved");
    }

    private ReplicaEvent append(ReplicaEffect.Append append) {
        ProduceBatchRequest work = requests.work(append.requestId());
        if (!takeRoom(work.batch().remaining()) && !work.header().isControl()) {
            return noRoom();
        }
        return onLog(() -> {
            long startNs = System.nanoTime();
            AppendResult.Appended result = work.isOfOtherLog()
                    ? log.appendWithItsTimes(work.batch(), work.header(), append.leaderEpoch(), wallMs())
                    : log.appendAsLeader(work.batch(), work.header(), append.leaderEpoch(), wallMs());
            requests.appended(append.requestId(), result.logAppendTimeMs());
            log.noteSequences(work.header(), work.options().sequences());
            dependencies.metrics().appendTook(System.nanoTime() - startNs);
            traffic.produced(work.header().recordCount(), result.sizeBytes());
            dependencies.metrics().produced(work.header().recordCount(), result.sizeBytes());
            if (result.firstOffset() != append.baseOffset()) {
                throw new IllegalStateException(partition.name() + ": the log appended at " + result.firstOffset()
                        + " what the replica put at " + append.baseOffset());
            }
            flushes.requestFlush();
        });
    }

    private ReplicaEvent noteStall(ReplicaEvent outcome) {
        boolean isFull = outcome instanceof ReplicaEvent.AppendFailed failed && failed.code() == ErrorCode.DISK_FULL;
        stalledUntilMs = isFull ? partition.loop().clock().nowMs() + STALL_MS : Long.MIN_VALUE;
        return outcome;
    }

    /** See {@link ReplicaRuntime#isCopyingStalled}. Any thread. */
    boolean isCopyingStalled() {
        return partition.loop().clock().nowMs() < stalledUntilMs;
    }

    /** Clears the stall, because the leader whose records did not fit may be gone. */
    void forgetStall() {
        stalledUntilMs = Long.MIN_VALUE;
    }

    private ReplicaEvent append(ReplicaEffect.AppendReplicated append) {
        ByteBuffer batches = (ByteBuffer) append.payload();
        if (!takeRoom(batches.remaining()) && !areMarkers(batches)) {
            return noRoom();
        }
        try {
            AppendResult result = log.appendAsFollower(batches, wallMs());
            flushes.requestFlush();
            return switch (result) {
                case AppendResult.Appended appended -> {
                    dependencies.metrics().replicated(appended.sizeBytes());
                    if (log.recordedLogStart() < log.logStartOffset()) {
                        // The log started over just before.
                        partition.loopContext().logStartMoved(partition.id());
                    }
                    yield null;
                }
                case AppendResult.Refused refused -> new ReplicaEvent.AppendFailed(refused.failure());
            };
        } catch (DiskFullException full) {
            // The first of the batches may have found room.
            flushes.requestFlush();
            dependencies.diskBudget().markFull();
            return new ReplicaEvent.AppendFailed(ErrorCode.DISK_FULL, String.valueOf(full.getMessage()));
        } catch (IOException failed) {
            return failed(failed);
        }
    }

    /**
     * Reserves disk space for an append. The transaction and offsets topics may use part of the reserve, because a
     * transaction ends only once its decision and its groups' offsets are stored. Groups get less, so that plain
     * commits leave space for decisions. Queues get as much as groups, so that their workers can continue on a full
     * disk.
     */
    private boolean takeRoom(int sizeBytes) {
        DiskSpaceBudget diskBudget = dependencies.diskBudget();
        if (diskBudget.take(sizeBytes)) {
            return true;
        }
        InternalTopic topic = internalTopic.orElse(null);
        return (topic == InternalTopic.TRANSACTIONS && diskBudget.takeFromHalfOfReserve(sizeBytes))
                || ((topic == InternalTopic.OFFSETS || topic == InternalTopic.QUEUES)
                        && diskBudget.takeFromQuarterOfReserve(sizeBytes));
    }

    /**
     * Returns true if all batches are transaction markers. These may use the reserve, because an open transaction
     * blocks readers.
     */
    private static boolean areMarkers(ByteBuffer batches) {
        BatchReader reader = BatchReader.over(batches.duplicate());
        while (reader.advance()) {
            if (!reader.batch().header().isControl()) {
                return false;
            }
        }
        return true;
    }

    private ReplicaEvent startOver(ReplicaEffect.StartOverAt start) {
        Optional<List<ProducerStates.Entry>> producers =
                start.producers() instanceof ByteString bytes && !bytes.isEmpty()
                        ? ProducerSnapshotCodec.decode(bytes.toByteArray())
                        : Optional.of(List.of());
        if (producers.isEmpty()) {
            // Without them this replica could, as leader, append a batch or a marker twice. Its own files are sound,
            // so it keeps them and asks again.
            LOG.warn("{}: cannot start over, because the leader's producer snapshot is invalid", partition.name());
            return new ReplicaEvent.AppendFailed(ErrorCode.CORRUPT_BATCH, "the leader's producer snapshot is invalid");
        }
        return onLog(() -> startOver(start, producers.get()));
    }

    private void startOver(ReplicaEffect.StartOverAt start, List<ProducerStates.Entry> producers) throws IOException {
        boolean dropsRetainedRecords = Math.max(start.offset(), log.logStartOffset()) < log.logEndOffset();
        if (dropsRetainedRecords
                && start.tombstonesGoneBelow() > 0
                && log.damage().setAsideSegments()) {
            dependencies.failures().logSetAside();
        }
        log.startOver(start.offset(), start.tombstonesGoneBelow(), producers);
        LOG.info("{}: the log starts over at {}", partition.name(), start.offset());
        partition.loopContext().logStartMoved(partition.id());
    }

    private void advanceLogStart(long offset) throws IOException {
        long sizeBytes = log.sizeBytes();
        if (!log.advanceLogStart(offset)) {
            return;
        }
        LOG.info(
                "{}: the log starts at {} now, and has {} of {} bytes left",
                partition.name(),
                log.logStartOffset(),
                log.sizeBytes(),
                sizeBytes);
        partition.loopContext().logStartMoved(partition.id());
    }

    private static ReplicaEvent noRoom() {
        return new ReplicaEvent.AppendFailed(ErrorCode.DISK_FULL, "the disk is full, except for the broker's reserve");
    }

    /**
     * Records the flush mode. On a full disk the old mode stays until the partition's next change. That is safe either
     * way: COMMIT counts only flushed records, and an OS log is not trusted after a power failure.
     */
    private ReplicaEvent recordFlushMode(FlushMode mode) {
        return onLog(() -> {
            try {
                log.recordFlushMode(mode);
            } catch (DiskFullException full) {
                LOG.warn("{}: flush mode {} cannot be recorded now: {}", partition.name(), mode, full.getMessage());
            }
        });
    }

    private interface LogAction {
        void run() throws IOException;
    }

    private ReplicaEvent onLog(LogAction action) {
        try {
            action.run();
            return null;
        } catch (DiskFullException full) {
            dependencies.diskBudget().markFull();
            return new ReplicaEvent.AppendFailed(ErrorCode.DISK_FULL, String.valueOf(full.getMessage()));
        } catch (IOException failed) {
            return failed(failed);
        }
    }

    private ReplicaEvent failed(IOException failed) {
        partition.report(failed);
        return new ReplicaEvent.StorageFailed(DiskFault.describe(failed));
    }

    private long wallMs() {
        return partition.loop().clock().wallMs();
    }
}
