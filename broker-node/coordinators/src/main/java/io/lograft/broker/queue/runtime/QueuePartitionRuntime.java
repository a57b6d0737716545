package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.ChosenLetters;
import io.lograft.broker.queue.DeadRecord;
import io.lograft.broker.queue.Letter;
import io.lograft.broker.queue.LettersTaken;
import io.lograft.broker.queue.OffsetSpan;
import io.lograft.broker.queue.QueuePolicy;
import io.lograft.broker.queue.QueueTime;
import io.lograft.broker.queue.Settled;
import io.lograft.broker.queue.Settlement;
import io.lograft.broker.queue.WorkerKind;
import io.lograft.broker.queue.partition.QueuePartition;
import io.lograft.broker.queue.store.LetterPositions;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Does the I/O for a {@link QueuePartition}: reads the log, persists its changes, and writes its dead letters. It
 * exists while the state is loaded.
 *
 * <p>Owned by: the queue's loop.
 */
final class QueuePartitionRuntime {
    /** How long a new leader leases nothing, so that workers can reclaim what they hold. */
    private static final long RECLAIM_MS = 1_000;

    /** Retention repeats its demand, so one that it has dropped ends by itself. */
    private static final long GIVE_UP_FOR_MS = 2_000;

    final QueuePartition core;
    final StateWriter writer;
    private final PartitionRuntime partition;
    private final EventLoop loop;
    private final QueueMemory memory;
    private final CachedLog log;
    private final DeadLetterWriter deadLetters;

    /** Until then a former leader's leases may run, if no worker has come yet. */
    private long formerLeasesEndMs;

    /** Until then a former leader may still lease records. */
    private final long formerProofEndMs;

    private long leasesFromMs;
    private int countedRecords;
    private long giveUpBelow;
    private long giveUpUntilMs = Long.MIN_VALUE;
    private long givenUpCount;

    /** Throws as {@link QueueHead#decode} does. {@code wake} is called when there may be something new to do. */
    QueuePartitionRuntime(LeaderTerm term, StateLoading.Loaded loaded, QueuePolicy policy, Runnable wake) {
        partition = term.partition;
        loop = term.loop;
        memory = term.context.memory();
        log = new CachedLog(term.context, term.partition, term.epoch, term.loop, wake);
        core = new QueuePartition(log, policy, loaded.head(), loaded.pages());
        core.cutAt(loaded.cutOffset());
        core.loadRedriven(LetterPositions.progress(loaded.stored().getRedrivenList()));
        writer = new StateWriter(term, core, loaded.stored(), wake);
        deadLetters = new DeadLetterWriter(term, core, loaded.stored().getIncarnation(), wake);
        formerLeasesEndMs = loaded.isTakenOver() ? term.loop.clock().nowMs() + policy.leaseMs() : Long.MIN_VALUE;
        formerProofEndMs = loop.clock().nowMs() + (loaded.isTakenOver() ? StateWriter.PROOF_MS : 0);
        leasesFromMs = formerProofEndMs;
    }

    /**
     * Returns true while a new leader leases nothing, so that workers can reclaim their records. The first call starts
     * that period, because the state may be loaded before any worker knows the leader.
     */
    boolean awaitsReclaims(QueueTime time) {
        if (time.nowMs() < formerLeasesEndMs) {
            formerLeasesEndMs = Long.MIN_VALUE;
            leasesFromMs = Math.max(formerProofEndMs, time.nowMs() + RECLAIM_MS);
        }
        return time.nowMs() < leasesFromMs;
    }

    /** Applies a worker's settlements, and answers once they are stored. */
    void settle(WorkerSession worker, List<Settlement> settlements, QueueTime time, Consumer<Settled> answer) {
        // If this broker leads again in a new epoch, the worker has had no cause to reclaim.
        if (worker.kind() == WorkerKind.NATIVE && awaitsReclaims(time) && !worker.isClosed()) {
            List<OffsetSpan> spans = settlements.stream()
                    .map(one -> new OffsetSpan(one.first(), one.last()))
                    .toList();
            core.reclaim(worker, spans, time);
        }
        Settled settled = core.settle(worker, settlements, time);
        // A confirmation is final, so it must not leave while a former leader may still deliver the record.
        answerAfterWrite(settled, this::afterFormerLeaders, answer);
    }

    /** See {@link QueuePartition#reclaim}. A worker that has left gets no lease. */
    void reclaim(WorkerSession worker, List<OffsetSpan> offsets, QueueTime time, Consumer<Settled> answer) {
        Settled settled =
                worker.isClosed() ? new Settled(ErrorCode.NONE, "", offsets) : core.reclaim(worker, offsets, time);
        answerAfterWrite(settled, Runnable::run, answer);
    }

    private void answerAfterWrite(Settled settled, Executor timing, Consumer<Settled> answer) {
        if (settled.error() != ErrorCode.NONE) {
            answer.accept(settled);
        } else {
            writer.whenStored((code, message) -> timing.execute(
                    () -> answer.accept(code == ErrorCode.NONE ? settled : Settled.refused(code, message))));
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
    void tick(QueuePolicy policy, QueueTime time) {
        core.configure(policy, memory.countRecords(countedRecords, core.openCount()));
        countedRecords = core.openCount();
        core.tick(time).forEach((holder, offsets) -> ((WorkerSession) holder).lost(partition.id(), offsets));
    }

    /** Starts the writes that are due, and returns in how many milliseconds there is something to do. */
    long flush(QueuePolicy policy, QueueTime time) {
        log.tick(time.nowMs());
        // The workers of a former leader may still reclaim their records.
        if (time.nowMs() < giveUpUntilMs && !awaitsReclaims(time)) {
            givenUpCount += core.giveUpBelow(giveUpBelow, time);
        }
        deadLetters.flush(policy.deadLetterTopic());
        writer.flush(time.nowMs());
        return time.nowMs() < leasesFromMs ? leasesFromMs - time.nowMs() : core.nextEventInMs(time);
    }

    /** Has the next rounds {@link QueuePartition#giveUpBelow give up} records, and answers with the stored progress. */
    void giveUpBelow(long offset, QueueTime time, Consumer<QueueHold.Answer> answer) {
        QueueHold.Answer progress = new QueueHold.Answer(core.startOffset(), givenUpCount);
        if (progress.startOffset() < offset) {
            giveUpBelow = offset;
            giveUpUntilMs = time.nowMs() + GIVE_UP_FOR_MS;
        }
        writer.whenStored(
                (code, message) -> answer.accept(code == ErrorCode.NONE ? progress : QueueHold.Answer.UNKNOWN));
    }

    /** See {@link QueuePartition#redrive}. */
    Optional<LettersTaken> redrive(PartitionId from, List<Letter> letters, QueueTime time) {
        return core.redrive(from, letters, origin(), time);
    }

    /** See {@link QueuePartition#redriveChosen}. */
    Optional<LettersTaken> redriveChosen(ChosenLetters chosen, QueueTime time) {
        return core.redriveChosen(chosen, origin(), time);
    }

    private DeadRecord.Origin origin() {
        return new DeadRecord.Origin(partition.id().topic(), deadLetters.producerId());
    }

    void countSent(int bytes) {
        partition.traffic().fetched(bytes);
    }

    /** Returns true if no write is in flight, so that the state can be unloaded. */
    boolean isIdle() {
        return writer.isIdle() && deadLetters.isIdle();
    }

    String obstacle(QueueTime time) {
        return Stream.of(writer.obstacle(time.nowMs()), log.obstacle(), deadLetters.obstacle())
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("; "));
    }

    void close(ErrorCode code, String message) {
        log.close();
        memory.countRecords(countedRecords, 0);
        writer.abandon(code, message);
    }
}
