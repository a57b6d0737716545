package io.lograft.broker.replica.runtime;

import io.lograft.broker.concurrent.ThreadSource;
import java.util.concurrent.Executor;

/**
 * The threads that may wait for one log directory. No other directory uses them, so a disk that hangs holds up only its
 * own replicas. A thread exists only while it has work.
 *
 * @param flushes force segments, and delete them
 * @param journal writes the journal, which so never waits for a free flush thread
 * @param changes see {@link ReplicaLoop#lendLog}
 * @param searches look up offsets and times in segments
 * @param inSyncReads for followers that acknowledgements wait for
 * @param catchUpReads for followers that copy old records
 */
public record DiskThreads(
        Executor flushes,
        Executor journal,
        Executor changes,
        Executor searches,
        ReadQueue inSyncReads,
        ReadQueue catchUpReads,
        GuardedReads consumerReads) {
    /** The file system commits its journal once for all fsyncs that wait, so many at a time cost hardly more than one. */
    private static final int FLUSH_THREADS = 64;

    private static final int CHANGE_THREADS = 16;
    private static final int CONSUMER_THREADS = 16;

    /** The threads for one of so many directories. Consumers of a broker's only directory need no guard. */
    public static DiskThreads start(ThreadSource threads, int directoryCount) {
        Executor reads = threads.workers("replica-read", 2 * ReadQueue.THREADS);
        return new DiskThreads(
                threads.workers("flush", FLUSH_THREADS),
                threads.workers("flush journal", 1),
                threads.workers("log-change", CHANGE_THREADS),
                threads.workers("log-search", 1),
                new ReadQueue(reads),
                new ReadQueue(reads),
                new GuardedReads(
                        directoryCount == 1 ? Runnable::run : threads.helpers("consumer-read", CONSUMER_THREADS)));
    }

    /** All work on the same threads. */
    public static DiskThreads sharing(Executor threads) {
        return new DiskThreads(
                threads,
                threads,
                threads,
                threads,
                new ReadQueue(threads),
                new ReadQueue(threads),
                new GuardedReads(Runnable::run));
    }
}
