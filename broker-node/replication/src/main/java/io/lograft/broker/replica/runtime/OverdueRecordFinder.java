package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.retention.OverdueRecordSearch;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.broker.log.state.SegmentInfo;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Searches a replica's files, on a disk thread, for expired records that newer records of their segment keep alive. A
 * leader learns how far to advance the log start. Every replica learns when to erase the bytes below it. Owned by:
 * partition loop.
 *
 * <p>A search stops at the first record that stays, so its cost follows the records that have expired.
 */
final class OverdueRecordFinder {
    private static final Logger LOG = LoggerFactory.getLogger(OverdueRecordFinder.class);

    private final ReplicaContext partition;
    private final PartitionLog log;
    private final Runnable onExpired;
    private int runningCount;

    /** Rises when the results of running searches become invalid. */
    private long generation;

    private long expiredBelow;

    /** Why a search of the last check has failed, or empty. Written by disk threads. */
    private volatile String failure = "";

    /** {@code onExpired} runs when {@link #expiredBelow} has risen. */
    OverdueRecordFinder(ReplicaContext partition, Runnable onExpired) {
        this.partition = partition;
        this.log = partition.log();
        this.onExpired = onExpired;
    }

    /** Returns an offset below which all records have expired. */
    long expiredBelow() {
        return expiredBelow;
    }

    /** Returns why the last check has no result, or an empty string. */
    String blockedReason() {
        if (runningCount > 0) {
            return "the search for expired records has not ended";
        }
        return failure.isEmpty() ? "" : "the search for expired records fails: " + failure;
    }

    /** Discards all results, because the settings or the leader have changed. */
    void reset() {
        generation++;
        expiredBelow = 0;
    }

    /** Starts the searches that can find something. The log start is not to pass {@code endOffset}. */
    void check(long retentionMs, long endOffset, long wallMs) {
        if (runningCount > 0) {
            return;
        }
        failure = "";
        long start = log.logStartOffset();
        search(
                new OverdueRecordSearch.Rules(retentionMs, log.segmentMs(), log.appendTimes(), wallMs),
                Math.max(start, expiredBelow),
                endOffset,
                found -> {
                    expiredBelow = found;
                    onExpired.run();
                });

        SegmentInfo first = log.segments().getFirst();
        if (start < first.nextOffset()) {
            long eraseDelayMs = RetentionPolicy.eraseDelayMs(retentionMs, log.segmentMs());
            search(
                    new OverdueRecordSearch.Rules(retentionMs, eraseDelayMs, log.appendTimes(), wallMs),
                    first.baseOffset(),
                    start,
                    found -> {
                        if (log.segments().getFirst().baseOffset() == first.baseOffset()) {
                            log.requestErasure();
                        }
                    });
        }
    }

    private void search(OverdueRecordSearch.Rules rules, long fromOffset, long endOffset, LongConsumer onFound) {
        if (fromOffset >= endOffset || !rules.mayBeOverdue(fromOffset, rules.nowMs())) {
            return;
        }
        long begunIn = generation;
        runningCount++;
        partition.dependencies().threads().catchUpReads().submit(() -> {
            long found = read(rules, fromOffset, endOffset);
            partition.loop().execute(() -> {
                runningCount--;
                if (found > 0 && begunIn == generation) {
                    onFound.accept(found);
                }
            });
        });
    }

    private long read(OverdueRecordSearch.Rules rules, long fromOffset, long endOffset) {
        try {
            return log.findOverdue(rules, fromOffset, endOffset);
        } catch (ClosedChannelException stopped) {
            return 0;
        } catch (IOException failed) {
            failure = DiskFault.describe(failed);
            LOG.warn(
                    "{}: cannot search for expired records; the next check tries again: {}",
                    partition.name(),
                    DiskFault.describe(failed));
            return 0;
        }
    }
}
