package io.lograft.broker.service.read;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Opens a {@link PartitionFetchCursor} for a consumer's fetch: finds the replica, and validates the client's offset and
 * epochs. A client that names a rack may read from a follower; see {@link FollowerFetchPolicy}. Thread-safe.
 */
public final class PartitionFetchCursorFactory {
    private final LocalReplicaRegistry partitions;
    private final PartitionLeaderLookup leaderLookup;
    private final FetchOffsetValidator offsetValidator;
    private final LeaderOffsetLookup offsets;
    private final Supplier<FetchBatchSource> source;
    private final FetchBufferPool buffers;

    public PartitionFetchCursorFactory(
            LocalReplicaRegistry partitions,
            PartitionLeaderLookup leaderLookup,
            FetchOffsetValidator offsetValidator,
            LeaderOffsetLookup offsets,
            Supplier<FetchBatchSource> source,
            FetchBufferPool buffers) {
        this.partitions = partitions;
        this.leaderLookup = leaderLookup;
        this.offsetValidator = offsetValidator;
        this.offsets = offsets;
        this.source = source;
        this.buffers = buffers;
    }

    /**
     * Returns a cursor at once. It may already be refused, or not yet validated. It touches no file on the loop, and
     * never blocks it.
     *
     * @param tenant whose share of the memory for disk reads the cursor uses
     * @param loop the caller's loop, which owns the cursor
     * @param wake runs, on any thread, when the cursor has changed since its last poll
     */
    public PartitionFetchCursor open(
            PartitionId id, FetchStartPosition wanted, Tenant tenant, EventLoop loop, Runnable wake) {
        return open(id, wanted, loop, new FetchCursorDiskReader.NonBlockingReader(loop, tenant), wake);
    }

    /** Returns a cursor like {@link #open}, whose reads wait for the disk. The loop must not run on a network thread. */
    public PartitionFetchCursor openBlocking(PartitionId id, FetchStartPosition wanted, Executor loop, Runnable wake) {
        return open(id, wanted, loop, null, wake);
    }

    private PartitionFetchCursor open(
            PartitionId id,
            FetchStartPosition wanted,
            Executor loop,
            FetchCursorDiskReader.NonBlockingReader reader,
            Runnable wake) {
        ReplicaRuntime partition = partitions.find(id).orElse(null);
        FetchStartPosition start = partition == null
                ? wanted
                : wanted.pastExpiredGap(partition.gaps(), partition.view().logStartOffset());
        PartitionFetchCursor cursor =
                new PartitionFetchCursor(partition, start, leaderLookup, source.get(), loop, reader, wake);
        if (partition == null) {
            PartitionLeaderLookup.NotLeaderError notLeader = leaderLookup.notLeaderError(id);
            cursor.refuse(notLeader.code(), notLeader.message(), notLeader.leader(), notLeader.leaderEpoch());
        } else if (!start.rack().isEmpty() && !partition.view().isLeader()) {
            openAtFollower(cursor, partition, start);
        } else if (start.style() == FetchStartPosition.Style.STREAM) {
            validateOnLoop(
                    cursor,
                    partition,
                    new FetchOffsetValidator.Position(
                            start.offset(), start.clientLeaderEpoch(), start.lastReadEpoch()));
        } else if (LastFetchedEpochCheck.isClearlyValid(start, partition)) {
            validateOffset(cursor, partition, start);
        } else {
            cursor.when(
                    offsets.find(LastFetchedEpochCheck.query(id, start)),
                    end -> epochEndFound(cursor, partition, start, end));
        }
        return cursor;
    }

    /**
     * The follower in the client's rack that should serve it instead of this leader; empty if there is none, or if this
     * broker does not lead the partition.
     */
    public Optional<BrokerId> followerFor(PartitionId id, FetchStartPosition start) {
        return partitions
                .find(id)
                .flatMap(
                        partition -> FollowerFetchPolicy.followerFor(partition, partition.view(), start, leaderLookup));
    }

    /** The memory that the consumers of all protocols share. */
    public FetchBufferPool buffers() {
        return buffers;
    }

    private void openAtFollower(PartitionFetchCursor cursor, ReplicaRuntime partition, FetchStartPosition start) {
        ReplicaReadBounds view = partition.view();
        if (FollowerFetchPolicy.admits(partition, view, start, leaderLookup)) {
            cursor.admitAtFollower(view.leaderEpoch());
        } else {
            cursor.sendToLeader();
        }
    }

    private void epochEndFound(
            PartitionFetchCursor cursor,
            ReplicaRuntime partition,
            FetchStartPosition start,
            OffsetLookupResult finding) {
        switch (finding) {
            case OffsetLookupResult.Refused refused ->
                cursor.refuse(refused.code(), refused.message(), refused.leader(), refused.leaderEpoch());
            case OffsetLookupResult.Found end -> {
                if (end.offset() == OffsetLookupResult.NONE
                        || start.offset() < partition.view().logStartOffset()) {
                    cursor.refuse(
                            ErrorCode.OFFSET_OUT_OF_RANGE,
                            partition.name() + " has no offset " + start.offset() + " after epoch "
                                    + start.lastReadEpoch());
                } else if (LastFetchedEpochCheck.diverges(start, end)) {
                    cursor.diverge(end);
                } else {
                    validateOffset(cursor, partition, start);
                }
            }
        }
    }

    /**
     * Validates the offset. The common case bypasses the partition loop, because every fetch request opens its
     * partitions again.
     */
    private void validateOffset(PartitionFetchCursor cursor, ReplicaRuntime partition, FetchStartPosition start) {
        ReplicaReadBounds view = partition.view();
        boolean isClearlyValid = view.isLeader()
                && (start.clientLeaderEpoch() < 0 || start.clientLeaderEpoch() == view.leaderEpoch())
                && start.offset() >= view.logStartOffset()
                && start.offset() <= view.highWatermark();
        if (isClearlyValid) {
            cursor.admit(view.leaderEpoch());
        } else {
            validateOnLoop(
                    cursor,
                    partition,
                    new FetchOffsetValidator.Position(start.offset(), start.clientLeaderEpoch(), -1));
        }
    }

    private void validateOnLoop(
            PartitionFetchCursor cursor, ReplicaRuntime partition, FetchOffsetValidator.Position position) {
        cursor.when(offsetValidator.validate(partition, position), verdict -> {
            switch (verdict) {
                case FetchDecision.Committed committed -> cursor.admit(committed.leaderEpoch());
                case FetchDecision.Refused refused -> cursor.refuse(refused);
            }
        });
    }
}
