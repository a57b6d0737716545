package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.PartitionConfiguration;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the records that a follower has to drop because of an unclean election. They may have been acknowledged, and
 * this may be their last copy. Another thread saves them, while the follower pauses and asks its leader again. Owned by:
 * partition loop.
 */
final class GivenUpRecords {
    private static final Logger LOG = LoggerFactory.getLogger(GivenUpRecords.class);

    /** An offset and an epoch identify the end of a log. */
    private record Dropped(long fromOffset, long endOffset, int lastEpoch) {}

    private final ReplicaContext partition;
    private int lastUncleanEpoch = -1;
    private boolean isSaving;
    private boolean isStopped;
    /** Null until some were saved, or found no room. */
    private Dropped released;

    GivenUpRecords(ReplicaContext partition) {
        this.partition = partition;
    }

    void configure(PartitionConfiguration configuration) {
        lastUncleanEpoch = configuration.lastUncleanEpoch();
    }

    /** True if the log may drop its records from this offset on. Otherwise they are being saved. */
    boolean release(long offset) {
        if (isSaving) {
            return false;
        }
        PartitionLog log = partition.log();
        Dropped dropped = new Dropped(Math.max(offset, log.logStartOffset()), log.logEndOffset(), log.lastEpoch());
        if (dropped.fromOffset() >= dropped.endOffset()
                || dropped.lastEpoch() >= lastUncleanEpoch
                || dropped.equals(released)) {
            return true;
        }
        isSaving = true;
        partition.loop().execute(() -> beginSaving(dropped));
        return false;
    }

    /** The log is lent out, so that neither retention nor compaction changes the files that are being copied. */
    private void beginSaving(Dropped dropped) {
        if (!isStopped) {
            partition.loop().lendLog(() -> save(dropped), mayGo -> {
                isSaving = false;
                released = mayGo ? dropped : null;
            });
        }
    }

    /** Without room the records go unsaved, because the partition may need this replica to take writes again. */
    private boolean save(Dropped dropped) {
        String what = partition.name() + ": an unclean election has given up the offsets " + dropped.fromOffset()
                + " to " + (dropped.endOffset() - 1);
        try {
            String kept = partition.log().keepFrom(dropped.fromOffset());
            LOG.warn("{}; they are kept in the folder {} until you delete it", what, kept);
            return true;
        } catch (DiskFullException full) {
            LOG.error("{}, which cannot be kept: {}", what, full.getMessage());
            return true;
        } catch (IOException failed) {
            partition.loop().execute(() -> {
                if (!isStopped) {
                    partition.report(failed);
                }
            });
            LOG.warn("{}, which cannot be saved now: {}", what, DiskFault.inWords(failed));
            return false;
        }
    }

    /** The files may be closed or deleted from now on, so a failure says nothing about the disk. */
    void stop() {
        isStopped = true;
    }
}
