package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.ReplicationStreamKind;
import io.lograft.broker.replica.transport.ReplicationStreamToFollower;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Reads batches for a leader's followers on a disk thread, when they are no longer in memory. The replica keeps running
 * meanwhile, so the batches are sent only if the leader's decision to send them is still valid when the read ends.
 * Owned by: partition loop.
 */
final class ReplicationDiskReader {
    private static final long RETRY_MS = 1_000;

    private final ReplicaContext partition;
    private final PartitionLog log;
    private final IntPredicate leadsIn;
    /**
     * The newest push of each follower with a read in flight. It is newer than the read if the follower has sent Follow
     * again.
     */
    private final Map<BrokerId, ReplicaEffect.AppendTo> newest = new HashMap<>();
    /** The followers that wait for a retry, each with its last push. */
    private final Map<BrokerId, ReplicaEffect.AppendTo> failedPushes = new HashMap<>();

    /** A push, with how far the log was compacted when the replica decided on it. */
    private record Push(ReplicaEffect.AppendTo append, CompactionCheckpoint compaction, long markersGoneBelow) {
        /** A log that is merely compacted further does not outdate the decision, or a busy one would never be sent. */
        boolean isValidAt(Push now) {
            return append.equals(now.append)
                    && markersGoneBelow == now.markersGoneBelow
                    && compaction.tombstonesGoneBelow() == now.compaction.tombstonesGoneBelow()
                    && compaction.cleanedTo() <= now.compaction.cleanedTo();
        }
    }

    ReplicationDiskReader(ReplicaContext partition, IntPredicate leadsIn) {
        this.partition = partition;
        this.log = partition.log();
        this.leadsIn = leadsIn;
    }

    /**
     * Starts a read. Later passes the batches to {@code send} on the loop, or notifies the replica that nothing was
     * sent.
     */
    void begin(
            ReplicaEffect.AppendTo append,
            ReplicationStreamToFollower stream,
            int bytesMax,
            Consumer<LogReadResult.Batches> send) {
        if (newest.put(append.follower(), append) != null) {
            return;
        }
        DiskThreads threads = partition.dependencies().threads();
        ReplicationReadQueue queue =
                stream.kind() == ReplicationStreamKind.IN_SYNC ? threads.inSyncReads() : threads.catchUpReads();
        Push push = asOfNow(append);
        queue.submit(() -> {
            try {
                // Other partitions may have filled the stream, and retention may have taken the offset.
                if (stream.isReadyFor(partition.id())
                        && log.read(append.fromOffset(), bytesMax, Long.MAX_VALUE)
                                instanceof LogReadResult.Batches batches) {
                    queue.hold(batches.sizeBytes());
                    partition.loop().execute(() -> {
                        end(push, () -> send.accept(batches));
                        queue.release(batches.sizeBytes());
                    });
                } else {
                    partition.loop().execute(() -> end(push, () -> decideAgain(append)));
                }
            } catch (IOException failed) {
                partition.loop().execute(() -> end(push, () -> failed(append, failed)));
            }
        });
    }

    private Push asOfNow(ReplicaEffect.AppendTo append) {
        return new Push(append, log.compactionCheckpoint(), log.markersGoneBelow());
    }

    private void end(Push push, Runnable outcome) {
        ReplicaEffect.AppendTo awaited = newest.remove(push.append().follower());
        if (!leadsIn.test(awaited.leaderEpoch())) {
            // The log may have been truncated or closed under the read.
            return;
        }
        if (push.isValidAt(asOfNow(awaited))) {
            outcome.run();
        } else {
            decideAgain(awaited);
        }
    }

    private void failed(ReplicaEffect.AppendTo append, IOException failed) {
        if (ReplicaDependencies.StorageFailures.isOfOneReplica(failed) || DiskFault.of(failed) == DiskFault.SHORTAGE) {
            partition.readFailed(failed);
            notSent(append);
            // By the retry, the damage may be repaired, or there may be a placeholder for it.
            if (failedPushes.put(append.follower(), append) == null) {
                partition.loop().schedule(RETRY_MS, () -> retry(failedPushes.remove(append.follower())));
            }
        } else {
            partition.storageFailed(failed);
        }
    }

    private void retry(ReplicaEffect.AppendTo append) {
        if (leadsIn.test(append.leaderEpoch())) {
            resume(append);
        }
    }

    private void decideAgain(ReplicaEffect.AppendTo append) {
        notSent(append);
        resume(append);
    }

    private void resume(ReplicaEffect.AppendTo append) {
        partition.on(new ReplicaEvent.FollowerStreamReady(append.follower(), append.streamId()));
    }

    /** Reports that nothing was sent, which suspends pushes to this follower until its stream is ready. */
    void notSent(ReplicaEffect.AppendTo append) {
        partition.on(new ReplicaEvent.Sent(
                append.follower(), append.streamId(), append.number(), append.fromOffset(), 0, false, false));
    }
}
