package io.lograft.broker.replica.runtime;

import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.TenantByteBudget;
import io.lograft.broker.concurrent.ThreadSource;
import java.util.concurrent.Executor;

/**
 * The thread pools for blocking I/O on one log directory. No other directory uses them, so a hanging disk stalls only
 * its own replicas. A thread exists only while it has work.
 *
 * <p>Each fsync blocks a thread. With io_uring, the kernel would wake a thread of its own for each fsync, which costs
 * as many context switches.
 *
 * @param flushes fsyncs and deletes segments
 * @param journal writes the directory's write-ahead journal, which therefore never waits for a flush thread
 * @param changes runs changes to a log outside its event loop; see {@link ReplicaTaskExecutor#lendLog}
 * @param searches looks up offsets and timestamps in segments
 * @param inSyncReads reads for in-sync followers, which commits wait for
 * @param catchUpReads reads for followers that are catching up
 * @param consumerReads reads for consumers and queues
 */
public record DiskThreads(
        Executor flushes,
        Executor journal,
        Executor changes,
        Executor searches,
        ReplicationReadQueue inSyncReads,
        ReplicationReadQueue catchUpReads,
        DiskReadTimeoutGuard consumerReads) {
    /** The file system commits its journal once for all fsyncs that wait, so many at a time cost hardly more than one. */
    private static final int FLUSH_THREADS = 64;

    private static final int CHANGE_THREADS = 16;
    private static final int CONSUMER_THREADS = 16;

    /**
     * Creates the pools for one directory. If it is the broker's only one, queues read on their own threads.
     *
     * @param diskReadBytes the memory for the consumers' reads of all directories together
     */
    public static DiskThreads start(ThreadSource threads, int directoryCount, long diskReadBytes, HeapAccount heap) {
        Executor reads = threads.workers("replica-read", 2 * ReplicationReadQueue.THREADS);
        return new DiskThreads(
                threads.workers("flush", FLUSH_THREADS),
                threads.workers("flush journal", 1),
                threads.workers("log-change", CHANGE_THREADS),
                threads.workers("log-search", 1),
                new ReplicationReadQueue(reads),
                new ReplicationReadQueue(reads),
                new DiskReadTimeoutGuard(
                        threads.workers("consumer-read", CONSUMER_THREADS),
                        directoryCount == 1 ? Runnable::run : threads.helpers("queue-read", CONSUMER_THREADS),
                        TenantByteBudget.ignoringHeap(diskReadBytes / directoryCount, heap),
                        System::nanoTime));
    }

    /** Runs all work on one executor, and the consumers' reads on the calling thread. */
    public static DiskThreads sharing(Executor threads) {
        return new DiskThreads(
                threads,
                threads,
                threads,
                threads,
                new ReplicationReadQueue(threads),
                new ReplicationReadQueue(threads),
                new DiskReadTimeoutGuard(
                        Runnable::run, Runnable::run, new TenantByteBudget(Integer.MAX_VALUE), System::nanoTime));
    }

    public DiskThreads withConsumerReads(DiskReadTimeoutGuard others) {
        return new DiskThreads(flushes, journal, changes, searches, inSyncReads, catchUpReads, others);
    }
}
