package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.RedriveCounts;
import io.lograft.broker.queue.SelectedDeadLetters;
import io.lograft.broker.queue.partition.QueuePartitionCore;
import io.lograft.broker.queue.store.RedriveProgressCodec;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.Problem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Does the I/O for a {@link QueuePartitionCore}, the delivery state of a queue in one partition. It reads the log,
 * persists state changes, and writes failed records to the dead-letter topic. It exists while that state is loaded.
 *
 * <p>Owned by: the queue's loop.
 */
final class QueuePartitionRuntime {
    /** How long a new leader leases nothing, so that workers can reclaim what they hold. */
    private static final long RECLAIM_MS = 1_000;

    /** Retention repeats its demand, so one that it has dropped ends by itself. */
    private static final long GIVE_UP_FOR_MS = 2_000;

    final QueuePartitionCore core;
    final QueueStateWriter writer;
    private final ReplicaRuntime partition;
    private final EventLoop loop;
    private final QueueMemoryBudget memory;
    private final CachingQueueLog log;
    private final DeadLetterWriter deadLetters;
    private final Flow letterFlow;
    private final Flow jobFlow;

    /** Until then a former leader's leases may run, if no worker has come yet. */
    private long formerLeasesEndMs;

    /** Until then a former leader may still lease records. */
    private final long formerProofEndMs;

    private long leasesFromMs;
    private int countedRecords;
    private long giveUpBelow;
    private long giveUpUntilMs = Long.MIN_VALUE;
    private long givenUpCount;

    /** Throws as {@link QueueStateHeader#decode} does. {@code wake} is called when there may be something new to do. */
    QueuePartitionRuntime(
            QueuePartitionLeadership term,
            QueueStateLoader.Loaded loaded,
            QueueDeliverySettings policy,
            Runnable wake) {
        partition = term.partition;
        loop = term.loop;
        memory = term.context.memory();
        log = new CachingQueueLog(term.context, term.partition, term.epoch, term.loop, wake);
        core = new QueuePartitionCore(log, policy, loaded.head(), loaded.pages());
        core.truncateTo(loaded.cutOffset());
        core.loadRedriven(RedriveProgressCodec.progress(loaded.stored().getRedrivenList()));
        writer = new QueueStateWriter(term, core, loaded.stored(), wake);
        deadLetters = new DeadLetterWriter(term, core, loaded.stored().getIncarnation(), wake);
        letterFlow = Flow.withoutOffset(Problem.QUEUES_FAILING, "dead letters of queue '" + term.queue + "'");
        jobFlow = Flow.withoutOffset(Problem.QUEUES_FAILING, "records of queue '" + term.queue + "'");
        formerLeasesEndMs = loaded.isTakenOver() ? term.loop.clock().nowMs() + policy.leaseMs() : Long.MIN_VALUE;
        formerProofEndMs = loop.clock().nowMs() + (loaded.isTakenOver() ? QueueStateWriter.LEADERSHIP_PROOF_MS : 0);
        leasesFromMs = formerProofEndMs;
    }

    /**
     * Returns true while a new leader leases nothing, so that workers can reclaim their records. The first call starts
     * that period, because the state may be loaded before any worker knows the leader.
     */
    boolean awaitsReclaims(QueueClockReading time) {
        if (time.nowMs() < formerLeasesEndMs) {
            formerLeasesEndMs = Long.MIN_VALUE;
            leasesFromMs = Math.max(formerProofEndMs, time.nowMs() + RECLAIM_MS);
        }
        return time.nowMs() < leasesFromMs;
    }

    /** Applies a worker's settlements, and answers once they are stored. */
    void settle(
            WorkerSessionRuntime worker,
            List<QueueSettlement> settlements,
            QueueClockReading time,
            Consumer<QueueSettleResult> respond) {
        // If this broker leads again in a new epoch, the worker has had no cause to reclaim.
        if (worker.kind() == QueueWorkerKind.NATIVE && awaitsReclaims(time) && !worker.isClosed()) {
            List<QueueOffsetRange> spans = settlements.stream()
                    .map(one -> new QueueOffsetRange(one.first(), one.last()))
                    .toList();
            core.reclaim(worker, spans, time);
        }
        QueueSettleResult settled = core.settle(worker, settlements, time);
        // A confirmation is final, so it must not leave while a former leader may still deliver the record.
        respondAfterWrite(settled, this::afterFormerLeaders, respond);
    }

    /** See {@link QueuePartitionCore#reclaim}. A worker that has left gets no lease. */
    void reclaim(
            WorkerSessionRuntime worker,
            List<QueueOffsetRange> offsets,
            QueueClockReading time,
            Consumer<QueueSettleResult> respond) {
        QueueSettleResult settled = worker.isClosed()
                ? new QueueSettleResult(ErrorCode.NONE, "", offsets)
                : core.reclaim(worker, offsets, time);
        respondAfterWrite(settled, Runnable::run, respond);
    }

    private void respondAfterWrite(QueueSettleResult settled, Executor timing, Consumer<QueueSettleResult> respond) {
        if (settled.error() != ErrorCode.NONE) {
            respond.accept(settled);
        } else {
            writer.whenStored((code, message) -> timing.execute(
                    () -> respond.accept(code == ErrorCode.NONE ? settled : QueueSettleResult.refused(code, message))));
        }
    }

    /** Runs the step once no former leader can lease any more, also if this leadership ends before. */
    private void afterFormerLeaders(Runnable step) {
        long inMs = formerProofEndMs - loop.clock().nowMs();
        if (inMs > 0) {
            loop.schedule(inMs, step);
        } else {
            step.run();
        }
    }

    /** Brings the core up to date, before anything is asked of it. */
    void tick(QueueDeliverySettings policy, QueueClockReading time) {
        core.configure(policy, memory.countRecords(countedRecords, core.openCount()));
        countedRecords = core.openCount();
        core.tick(time).forEach((holder, offsets) -> ((WorkerSessionRuntime) holder).lost(partition.id(), offsets));
    }

    /** Starts the writes that are due, and returns in how many milliseconds there is something to do. */
    long flush(QueueDeliverySettings policy, QueueClockReading time) {
        log.tick(time.nowMs());
        // The workers of a former leader may still reclaim their records.
        if (time.nowMs() < giveUpUntilMs && !awaitsReclaims(time)) {
            givenUpCount += core.giveUpBelow(giveUpBelow, time);
        }
        deadLetters.flush(policy.deadLetterTopic());
        writer.flush(time.nowMs());
        report(letterFlow, deadLetters.blockedReason());
        report(jobFlow, core.sparedReason());
        return time.nowMs() < leasesFromMs ? leasesFromMs - time.nowMs() : core.nextEventInMs(time);
    }

    /** Tells the cluster's health why records stay in the queue. An empty reason ends the finding. */
    private void report(Flow flow, String reason) {
        if (reason.isEmpty()) {
            partition.unserved().served(flow);
        } else {
            partition.unserved().failed(flow, reason);
        }
    }

    /**
     * Has the next rounds {@link QueuePartitionCore#giveUpBelow give up} records, and answers with the stored
     * progress.
     */
    void giveUpBelow(long offset, QueueClockReading time, Consumer<QueueRetentionHold.Progress> respond) {
        QueueRetentionHold.Progress progress = new QueueRetentionHold.Progress(core.startOffset(), givenUpCount);
        if (progress.startOffset() < offset) {
            giveUpBelow = offset;
            giveUpUntilMs = time.nowMs() + GIVE_UP_FOR_MS;
        }
        writer.whenStored((code, message) ->
                respond.accept(code == ErrorCode.NONE ? progress : QueueRetentionHold.Progress.UNKNOWN));
    }

    /** See {@link QueuePartitionCore#redrive}. */
    Optional<RedriveCounts> redrive(PartitionId from, List<ParsedDeadLetter> letters, QueueClockReading time) {
        return core.redrive(from, letters, origin(), time);
    }

    /** See {@link QueuePartitionCore#redriveChosen}. */
    Optional<RedriveCounts> redriveChosen(SelectedDeadLetters chosen, QueueClockReading time) {
        return core.redriveChosen(chosen, origin(), time);
    }

    private DeadRecordReference.Origin origin() {
        return new DeadRecordReference.Origin(partition.id().topic(), deadLetters.producerId());
    }

    void countSent(int bytes) {
        partition.traffic().fetched(bytes);
    }

    /** Returns true if no write is in flight and there is nothing to report, so that the state can be unloaded. */
    boolean isIdle() {
        return writer.isIdle()
                && deadLetters.isIdle()
                && deadLetters.blockedReason().isEmpty()
                && core.sparedReason().isEmpty();
    }

    /** See {@link CachingQueueLog#damage}. */
    Optional<Failure> damage() {
        return log.damage();
    }

    String blockedReason(QueueClockReading time) {
        return Stream.of(writer.blockedReason(time.nowMs()), log.blockedReason(), deadLetters.blockedReason())
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    void close(ErrorCode code, String message) {
        log.close();
        memory.countRecords(countedRecords, 0);
        writer.abandon(code, message);
    }
}
