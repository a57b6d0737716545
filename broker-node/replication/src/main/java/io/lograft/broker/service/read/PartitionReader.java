package io.lograft.broker.service.read;

import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.ReadView;
import io.lograft.broker.service.Leaderships;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.offset.OffsetFinding;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Opens a {@link ReadCursor} for a consumer's fetch: finds the replica, and validates the client's offset and epochs. A
 * client that names a rack may read from a follower; see {@link RackReads}. Thread-safe.
 */
public final class PartitionReader {
    private final PartitionRegistry partitions;
    private final Leaderships leaderships;
    private final ReadJudge judge;
    private final LeaderOffsets offsets;
    private final ReadSource source;
    private final ReadBuffers buffers;

    public PartitionReader(
            PartitionRegistry partitions,
            Leaderships leaderships,
            ReadJudge judge,
            LeaderOffsets offsets,
            ReadSource source,
            ReadBuffers buffers) {
        this.partitions = partitions;
        this.leaderships = leaderships;
        this.judge = judge;
        this.offsets = offsets;
        this.source = source;
        this.buffers = buffers;
    }

    /**
     * Returns a cursor at once. It may already be refused, or not yet validated.
     *
     * @param loop the caller's loop, which owns the cursor
     * @param wake runs, on any thread, when the cursor has changed since its last poll
     */
    public ReadCursor open(PartitionId id, ReadStart wanted, Executor loop, Runnable wake) {
        PartitionRuntime partition = partitions.find(id).orElse(null);
        ReadStart start = partition == null
                ? wanted
                : wanted.pastExpiredGap(partition.gaps(), partition.view().logStartOffset());
        ReadCursor cursor = new ReadCursor(partition, start, leaderships, source, loop, wake);
        if (partition == null) {
            Leaderships.Absence absence = leaderships.absence(id);
            cursor.refuse(absence.code(), absence.message(), absence.leader(), absence.leaderEpoch());
        } else if (!start.rack().isEmpty() && !partition.view().isLeader()) {
            openAtFollower(cursor, partition, start);
        } else if (start.style() == ReadStart.Style.STREAM) {
            ask(
                    cursor,
                    partition,
                    new ReadJudge.Place(start.offset(), start.clientLeaderEpoch(), start.lastReadEpoch()));
        } else if (LastFetchedEpoch.isPlain(start, partition)) {
            judgeOffset(cursor, partition, start);
        } else {
            cursor.when(
                    offsets.find(LastFetchedEpoch.question(id, start)),
                    end -> epochEndFound(cursor, partition, start, end));
        }
        return cursor;
    }

    /**
     * The follower in the client's rack that should serve it instead of this leader; empty if there is none, or if this
     * broker does not lead the partition.
     */
    public Optional<BrokerId> followerFor(PartitionId id, ReadStart start) {
        return partitions
                .find(id)
                .flatMap(partition -> RackReads.followerFor(partition, partition.view(), start, leaderships));
    }

    /** The memory that the consumers of all protocols share. */
    public ReadBuffers buffers() {
        return buffers;
    }

    /** Returns the batch source, for readers that have a dedicated thread and need no cursor. */
    public ReadSource source() {
        return source;
    }

    private void openAtFollower(ReadCursor cursor, PartitionRuntime partition, ReadStart start) {
        ReadView view = partition.view();
        if (RackReads.admits(partition, view, start, leaderships)) {
            cursor.admitAtFollower(view.leaderEpoch());
        } else {
            cursor.sendToLeader();
        }
    }

    private void epochEndFound(ReadCursor cursor, PartitionRuntime partition, ReadStart start, OffsetFinding finding) {
        switch (finding) {
            case OffsetFinding.Refused refused ->
                cursor.refuse(refused.code(), refused.message(), refused.leader(), refused.leaderEpoch());
            case OffsetFinding.Found end -> {
                if (end.offset() == OffsetFinding.NONE
                        || start.offset() < partition.view().logStartOffset()) {
                    cursor.refuse(
                            ErrorCode.OFFSET_OUT_OF_RANGE,
                            partition.name() + " has no offset " + start.offset() + " after epoch "
                                    + start.lastReadEpoch());
                } else if (LastFetchedEpoch.diverges(start, end)) {
                    cursor.diverge(end);
                } else {
                    judgeOffset(cursor, partition, start);
                }
            }
        }
    }

    /**
     * Validates the offset. The common case bypasses the partition loop, because every fetch request opens its
     * partitions again.
     */
    private void judgeOffset(ReadCursor cursor, PartitionRuntime partition, ReadStart start) {
        ReadView view = partition.view();
        boolean isPlain = view.isLeader()
                && (start.clientLeaderEpoch() < 0 || start.clientLeaderEpoch() == view.leaderEpoch())
                && start.offset() >= view.logStartOffset()
                && start.offset() <= view.highWatermark();
        if (isPlain) {
            cursor.admit(view.leaderEpoch());
        } else {
            ask(cursor, partition, new ReadJudge.Place(start.offset(), start.clientLeaderEpoch(), -1));
        }
    }

    private void ask(ReadCursor cursor, PartitionRuntime partition, ReadJudge.Place place) {
        cursor.when(judge.judge(partition, place), verdict -> {
            switch (verdict) {
                case FetchVerdict.Committed committed -> cursor.admit(committed.leaderEpoch());
                case FetchVerdict.Refused refused -> cursor.refuse(refused);
            }
        });
    }
}
