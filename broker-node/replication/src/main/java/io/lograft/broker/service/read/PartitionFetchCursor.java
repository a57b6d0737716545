package io.lograft.broker.service.read;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.runtime.LogReadFailures;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.FutureErrors;
import io.lograft.model.Isolation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * One consumer's read position in one partition, on the broker. The reader, such as a Kafka or gRPC fetch handler or a
 * queue, calls {@link #poll}, then {@link #read} if there are records, and otherwise checks {@link #state}. No call waits.
 * Instead, the cursor wakes the reader when the fetch offset is validated, when the disk or a slow
 * {@link FetchBatchSource} has the batches, or, after {@link #watch}, when new records arrive. The exception is a cursor
 * from {@link PartitionFetchCursorFactory#openBlocking}, whose reads wait for the disk.
 *
 * <p>A fetch runs on a network thread, and never touches a file there. Its loan of the read cache forbids that, so a
 * batch that leaves the memory just before the read is read by a disk's thread too. A fetch has one such read at a
 * time, so its limits on bytes need no reservations.
 *
 * <p>Owned by: the loop that it was opened for.
 */
public final class PartitionFetchCursor implements AutoCloseable {
    private static final ReplicaReadBounds UNSEEN = ReplicaReadBounds.leaderOnly(false, -1, -1, -1);

    /** Null if this broker has no replica, and then the cursor is refused from the start. */
    private final ReplicaRuntime partition;

    /** Null if {@code partition} is. */
    private final FetchOutcomeReporter outcomes;

    private final FetchStartPosition.Style style;
    private final Isolation isolation;
    private final PartitionLeaderLookup leaderLookup;
    private FetchBatchSource source;
    private final Executor loop;
    private final FetchCursorDiskReader disk;

    private final Runnable wake;
    private final Runnable watcher = this::partitionChanged;
    private Phase phase = Phase.JUDGING;
    private long offset;
    private int admittedEpoch;
    private boolean isWatching;
    /** Whether the cursor reads from a follower, which counts it as a consumer until it ends. */
    private boolean isAtFollower;

    /** The replica's state at the last poll. */
    private ReplicaReadBounds view = UNSEEN;

    /** Collected during one read, which may span segments. */
    private AbortedBatches aborted = AbortedBatches.NONE;

    /** Null unless the cursor is refused. */
    private FetchCursorState.Refused refused;

    private Optional<OffsetLookupResult.Found> divergence = Optional.empty();

    private enum Phase {
        JUDGING,
        READING,
        /** The source prepares the batches at the offset, or the disk reads them. */
        PREPARING,
        ENDED
    }

    PartitionFetchCursor(
            ReplicaRuntime partition,
            FetchStartPosition start,
            PartitionLeaderLookup leaderLookup,
            FetchBatchSource source,
            Executor loop,
            FetchCursorDiskReader.NonBlockingReader reader,
            Runnable wake) {
        this.partition = partition;
        this.outcomes = partition == null ? null : new FetchOutcomeReporter(partition.unserved());
        this.style = start.style();
        this.isolation = start.isolation();
        this.offset = start.offset();
        this.leaderLookup = leaderLookup;
        this.source = source;
        this.loop = loop;
        this.disk = new FetchCursorDiskReader(partition, loop, reader);
        this.wake = wake;
    }

    /** Says that the reader may need only the record at its offset. See {@link FetchBatchSource#scattered}. */
    public void expectScatteredReads() {
        source = source.scattered();
    }

    /** Returns true once the fetch offset has been checked, whether it was accepted or refused. */
    public boolean isValidated() {
        return phase != Phase.JUDGING;
    }

    /** Checks the replica's role and renews the bounds. True if there are records to {@link #read} now. */
    public boolean poll() {
        if (phase == Phase.JUDGING || phase == Phase.ENDED) {
            return false;
        }
        ReplicaReadBounds now = partition.view();
        if (!isStillServed(now)) {
            sendToLeader();
            return false;
        }
        view = now;
        return phase == Phase.READING && isBehind();
    }

    private boolean isStillServed(ReplicaReadBounds now) {
        return isAtFollower
                ? now.role() == ReplicaReadBounds.Role.FOLLOWER && now.leaderEpoch() == admittedEpoch
                : now.isLeader() && (style != FetchStartPosition.Style.STREAM || now.leaderEpoch() == admittedEpoch);
    }

    /** Returns true if the last poll showed unread records. */
    public boolean isBehind() {
        return offset < limit();
    }

    /** Returns true if the cursor has read all records, and the replica has not changed since the last poll. */
    public boolean isUpToDate() {
        return phase == Phase.READING && !isBehind() && view.equals(partition.view());
    }

    /** Returns the end offset for this reader, as of the last poll. */
    public long limit() {
        return isolation == Isolation.COMMITTED ? view.lastStableOffset() : view.highWatermark();
    }

    /**
     * Reads within the bounds of the last poll, and advances.
     *
     * @param bytesMax the limit for all batches together, which only the first may exceed
     * @param hardBytesMax the limit that even the first batch must not exceed
     */
    public FetchReadResult read(int bytesMax, int hardBytesMax, FetchBufferPool.Loan loan) {
        SegmentReadCache.Loan memory = loan.ofCache;
        LogReadSizeLimit size = new LogReadSizeLimit(bytesMax, hardBytesMax);
        aborted = AbortedBatches.NONE;
        try {
            LogReadResult read = style == FetchStartPosition.Style.STREAM
                    ? readSegment(offset, size, memory)
                    : new EmptyBatchSkipper(style).read(from -> readSegment(from, size, memory), offset, limit());
            if (isAtFollower && (read instanceof LogReadResult.OutOfRange || !isStillServed(partition.view()))) {
                // The leader may still have the offset. Also, a new leader may have caused a truncation since the poll.
                sendToLeader();
                return state();
            }
            return switch (read) {
                case LogReadResult.Batches batches -> advance(batches, hardBytesMax);
                case LogReadResult.OutOfRange outside -> {
                    // Retention has overtaken the reader.
                    refuseBelow(outside.logStartOffset());
                    yield state();
                }
            };
        } catch (IOException failed) {
            readFailed(failed);
            return state();
        }
    }

    /** Moves the cursor behind the batches that were read, unless they exceed the hard limit. */
    private FetchReadResult advance(LogReadResult.Batches batches, int hardBytesMax) {
        if (batches.sizeBytes() > hardBytesMax) {
            return FetchReadResult.TooLarge.INSTANCE;
        }
        if (batches.sizeBytes() == 0 && batches.nextOffset() == offset) {
            // If there are records and nothing to wait for, the source has left out a batch because of the limit.
            boolean isLeftOut = isBehind() && phase == Phase.READING && !disk.isWaiting();
            return isLeftOut ? FetchReadResult.TooLarge.INSTANCE : state();
        }
        offset = batches.nextOffset();
        return new FetchReadResult.Batches(batches.slices(), batches.sizeBytes(), aborted);
    }

    private void readFailed(IOException failed) {
        partition.readFailed(failed);
        if (isAtFollower) {
            sendToLeader();
        } else {
            Failure failure = LogReadFailures.of(partition.topicPartition(), failed);
            outcomes.refused(FetchOutcomeReporter.reading(offset), failure);
            refuse(new FetchDecision.Refused(failure, Optional.empty(), -1, -1, -1, -1));
        }
    }

    private LogReadResult readSegment(long from, LogReadSizeLimit size, SegmentReadCache.Loan memory)
            throws IOException {
        if (disk.hasResultFor(from, size, view.logStartOffset())) {
            if (disk.isEmptyResultOutdated(limit())) {
                wake.run();
            }
            return served(from, disk.take(memory));
        }
        disk.drop();
        // A follower sends its readers to the leader for what it does not have itself.
        FetchBatchSource origin = isAtFollower ? source.local() : source;
        Optional<CompletableFuture<Void>> preparation = origin.prepare(partition, from, size.bytesMax());
        if (preparation.isPresent()) {
            return await(preparation.get(), origin, from);
        }
        try (SegmentReadCache.Loan inMemory = memory.memoryOnlyBranch()) {
            ReadCommittedResult read = readFrom(origin, from, size, limit(), inMemory);
            // If the cache has most of what was asked for, the rest is not worth waking a thread.
            boolean needsDisk = inMemory.hasSkippedFile()
                    && read.read() instanceof LogReadResult.Batches batches
                    && 2L * batches.sizeBytes() < size.bytesMax();
            if (!needsDisk) {
                memory.adopt(inMemory);
                return served(from, read);
            }
        }
        return readDisk(origin, from, size, memory);
    }

    /** Stops the cursor until the future is complete. */
    private LogReadResult await(CompletableFuture<Void> preparation, FetchBatchSource origin, long from) {
        phase = Phase.PREPARING;
        CompletableFuture<Throwable> outcome = preparation.handle((done, failure) -> {
            if (failure != null) {
                Throwable cause = FutureErrors.unwrap(failure);
                outcomes.preparationFailed(from, cause, origin.isLoss(cause));
            }
            return failure;
        });
        when(FetchOutcomeReporter.reading(from), outcome, this::prepared);
        return nothingAt(from);
    }

    private static LogReadResult nothingAt(long from) {
        return new LogReadResult.Batches(List.of(), from, 0);
    }

    /** Reads on a thread of the disk. Returns no batches unless that read has ended already. */
    private LogReadResult readDisk(
            FetchBatchSource origin, long from, LogReadSizeLimit size, SegmentReadCache.Loan memory)
            throws IOException {
        if (disk.isSilent()) {
            return pauseForDisk(from);
        }
        long end = limit();
        ConsumerDiskRead read =
                new ConsumerDiskRead(from, size, own -> readFrom(origin, from, size, end, own), memory.branch());
        outcomes.beginWait(FetchOutcomeReporter.reading(from));
        if (disk.start(read, end)) {
            outcomes.endWait();
            return served(from, disk.take(memory));
        }
        if (disk.isBlocking()) {
            return pauseForDisk(from);
        }
        phase = Phase.PREPARING;
        disk.await(this::diskReadEnded, this::diskFellSilent);
        return nothingAt(from);
    }

    private void diskReadEnded() {
        outcomes.endWait();
        phase = Phase.READING;
        wake.run();
    }

    private void diskFellSilent() {
        pauseForDisk(disk.offset());
        wake.run();
    }

    /** Returns true if the disk has ended a read, whose batches take memory until {@link #read} or {@link #dropDiskRead}. */
    public boolean hasDiskResult() {
        return disk.hasResult();
    }

    /** Gives back the memory of a disk read whose batches the reader cannot take now. */
    public void dropDiskRead() {
        disk.drop();
    }

    /** Returns the time that the disk's threads have worked for this cursor since the last call, for the request quota. */
    public long takeDiskTimeNs() {
        return disk.takeTimeNs();
    }

    /** Reads from the source at this cursor's isolation level. Any thread. */
    private ReadCommittedResult readFrom(
            FetchBatchSource origin, long from, LogReadSizeLimit size, long end, SegmentReadCache.Loan memory)
            throws IOException {
        return isolation == Isolation.COMMITTED
                ? origin.readCommitted(partition, from, size, end, memory)
                : new ReadCommittedResult(origin.read(partition, from, size, end, memory), List.of());
    }

    private LogReadResult pauseForDisk(long from) {
        disk.drop();
        outcomes.diskIsSilent(from);
        CompletableFuture<Void> over = new CompletableFuture<>();
        partition.loop().schedule(FetchCursorDiskReader.CHECK_INTERVAL_MS, () -> over.complete(null));
        return await(over, source, from);
    }

    private LogReadResult served(long from, ReadCommittedResult committed) {
        outcomes.read(from);
        aborted = aborted.and(AbortedBatches.of(committed));
        return committed.read();
    }

    /**
     * Resumes or refuses the cursor after the source's preparation; {@code failure} is null on success. A failure is
     * not the local disk's, so the replica is not notified.
     */
    private void prepared(Throwable failure) {
        if (failure == null) {
            phase = Phase.READING;
        } else {
            Throwable cause = FutureErrors.unwrap(failure);
            FetchDecision.Refused why = new FetchDecision.Refused(
                    ErrorCode.REMOTE_STORAGE_UNAVAILABLE,
                    name() + ": " + cause.getMessage(),
                    Optional.empty(),
                    -1,
                    -1,
                    -1,
                    -1);
            closeAs(new FetchCursorState.Refused(why, source.isLoss(cause)));
        }
    }

    /** Returns whether the cursor is refused, waits for the disk, or neither. */
    public FetchCursorState state() {
        if (refused != null) {
            return refused;
        }
        return disk.isWaiting() ? FetchCursorState.WaitingForDisk.INSTANCE : FetchCursorState.Clear.INSTANCE;
    }

    /** The end of the last epoch that the log shares with a request's client, if that has read what the log lacks. */
    public Optional<OffsetLookupResult.Found> divergence() {
        return divergence;
    }

    /** Returns the high watermark as of the last poll, like the other bounds, or -1 before the first. */
    public long highWatermark() {
        return view.highWatermark();
    }

    public long lastStableOffset() {
        return view.lastStableOffset();
    }

    public long logStartOffset() {
        return view.logStartOffset();
    }

    public int leaderEpoch() {
        return view.leaderEpoch();
    }

    /** The partition's name for messages. Not for a cursor that was refused when it was opened. */
    public String name() {
        return partition.name();
    }

    /** Counts bytes that were read and are really sent for the partition's metrics. */
    public void countSent(int bytes) {
        partition.traffic().fetched(bytes);
        if (isAtFollower) {
            partition.followerReaders().countSent(bytes);
        }
    }

    /**
     * Wakes the front whenever the bounds or the leadership change. The caller must poll again to see earlier changes.
     */
    public void watch() {
        if (phase != Phase.ENDED && !isWatching) {
            isWatching = true;
            partition.watch(watcher);
        }
    }

    private void partitionChanged() {
        disk.partitionChanged();
        wake.run();
    }

    @Override
    public void close() {
        // The client of a request comes back for the next records, but that of a stream does not.
        if (style == FetchStartPosition.Style.STREAM && partition != null && phase != Phase.ENDED) {
            source.leave(partition, offset);
        }
        end();
    }

    private void end() {
        if (isAtFollower && phase != Phase.ENDED) {
            partition.followerReaders().leave();
        }
        phase = Phase.ENDED;
        disk.drop();
        if (outcomes != null) {
            outcomes.closed();
        }
        if (isWatching) {
            isWatching = false;
            partition.unwatch(watcher);
        }
    }

    /** Waits for a step of the validation of the fetch offset. */
    <T> void when(CompletableFuture<T> future, Consumer<T> step) {
        when(FetchOutcomeReporter.validation(offset), future, step);
    }

    /** Handles a future's result on the loop and wakes the front, unless the cursor has ended by then. */
    private <T> void when(Flow flow, CompletableFuture<T> future, Consumer<T> step) {
        outcomes.beginWait(flow);
        future.thenAccept(value -> loop.execute(() -> {
            if (phase != Phase.ENDED) {
                outcomes.endWait();
                step.accept(value);
                wake.run();
            }
        }));
    }

    void admit(int leaderEpoch) {
        outcomes.validated(offset);
        admittedEpoch = leaderEpoch;
        phase = Phase.READING;
    }

    void admitAtFollower(int leaderEpoch) {
        isAtFollower = true;
        partition.followerReaders().enter();
        admit(leaderEpoch);
    }

    void sendToLeader() {
        PartitionLeaderLookup.NotLeaderError known = leaderLookup.notLeaderError(partition.id());
        refuse(ErrorCode.NOT_LEADER, name() + " is not led here", known.leader(), known.leaderEpoch());
    }

    void diverge(OffsetLookupResult.Found end) {
        view = partition.view();
        divergence = Optional.of(end);
        close();
    }

    private void refuseBelow(long logStartOffset) {
        refuse(new FetchDecision.Refused(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                name() + ": offset " + offset + " is outside of " + logStartOffset + " to " + view.highWatermark(),
                Optional.empty(),
                view.leaderEpoch(),
                logStartOffset,
                view.highWatermark(),
                -1));
    }

    void refuse(ErrorCode code, String message) {
        refuse(code, message, Optional.empty(), -1);
    }

    void refuse(ErrorCode code, String message, Optional<BrokerId> leader, int leaderEpoch) {
        refuse(new FetchDecision.Refused(code, message, leader, leaderEpoch, -1, -1, -1));
    }

    void refuse(FetchDecision.Refused why) {
        closeAs(new FetchCursorState.Refused(why, false));
    }

    private void closeAs(FetchCursorState.Refused state) {
        if (phase == Phase.JUDGING && outcomes != null) {
            outcomes.refused(
                    FetchOutcomeReporter.validation(offset), state.why().failure());
        }
        refused = state;
        close();
    }
}
