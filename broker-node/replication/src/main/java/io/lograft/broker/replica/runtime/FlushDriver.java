package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.FlushRound;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.ReplicaEvent;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Group commit for one partition: while one round of fsyncs runs, what is appended meanwhile waits for the next round.
 * Rounds of different partitions run in parallel. Owned by: partition loop.
 */
final class FlushDriver {
    private static final Logger LOG = LoggerFactory.getLogger(FlushDriver.class);
    private static final long ROOM_RETRY_MS = 1_000;

    private final ReplicaContext partition;
    private final PartitionLog log;
    private final Ports ports;
    private final BackgroundWork rounds = new BackgroundWork();
    private boolean isWanted;
    /** Null until a round fails; a later fsync would prove nothing. */
    private IOException failure;

    private boolean isWaitingForRoom;

    FlushDriver(ReplicaContext partition) {
        this.partition = partition;
        this.log = partition.log();
        this.ports = partition.ports();
    }

    /** Something was written that is to be on disk. */
    void want() {
        isWanted = true;
    }

    /** Begins a round unless one runs. */
    void startIfNeeded() {
        if (!isWanted || failure != null || !rounds.mayBegin() || isWaitingForRoom || !log.needsFlush()) {
            return;
        }
        isWanted = false;
        rounds.begin();
        FlushRound round = log.beginFlush();
        ports.flushThreads().execute(() -> run(round));
    }

    private void run(FlushRound round) {
        try {
            long startNs = System.nanoTime();
            round.run();
            ports.metrics().flushTook(System.nanoTime() - startNs);
            partition.loop().execute(() -> completed(round));
            round.evict();
        } catch (DiskFullException full) {
            partition.loop().execute(() -> outOfRoom(round, full));
        } catch (IOException failed) {
            partition.loop().execute(() -> {
                fail(failed);
                rounds.end();
            });
        }
    }

    /**
     * The records are on the disk, but a side file of theirs has no room: the round counts for nothing and is repeated.
     */
    private void outOfRoom(FlushRound round, DiskFullException full) {
        LOG.warn("{}: a flush waits for room on the disk: {}", partition.name(), full.getMessage());
        isWanted = true;
        isWaitingForRoom = true;
        partition.loop().schedule(ROOM_RETRY_MS, () -> {
            isWaitingForRoom = false;
            startIfNeeded();
        });
        completed(round);
    }

    private void completed(FlushRound round) {

        try {
            if (!log.completeFlush(round)) {
                // It counts for nothing; the next one begins at the end of the turn.
                isWanted = true;
            }
            partition.on(ReplicaEvent.Flushed.INSTANCE);
        } catch (IOException failed) {
            fail(failed);
        }
        rounds.end();
    }

    private void fail(IOException failed) {
        failure = failed;
        partition.storageFailed(failed);
    }

    void rethrowFailure() throws IOException {
        if (failure != null) {
            throw failure;
        }
    }

    /** Begins no further round, and runs the task once none is under way. */
    void stop(Runnable whenIdle) {
        rounds.stop(whenIdle);
    }
}
