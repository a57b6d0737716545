package io.lograft.broker.sim.damage;

import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/** Reads committed records from the leader, and has each read checked. */
final class CheckedReader {
    private static final int BYTES_MAX = 2_000;

    private final DamagedCluster cluster;
    private final SimWorld world;
    private DamagedBroker broker;
    /** Null between two fetches. */
    private PartitionFetchCursor cursor;

    private long position;
    private long deletedBelowAtFetch;
    private String lastRefusal = "";
    private boolean isRoaming;
    private long polledMs;

    /** When it last got on, jumped, or had nothing to read. */
    private long servedMs;

    private long servedPosition = -1;

    CheckedReader(DamagedCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        cluster.machines()
                .unserved()
                .watch("the reader", List.of(DamagedCluster.EVENTS), () -> Math.max(0, polledMs - servedMs));
    }

    /** Jumps to a random offset now and then, until the next {@link #readFrom}. */
    void roam() {
        isRoaming = true;
    }

    void readFrom(long offset) {
        isRoaming = false;
        lastRefusal = "";
        seek(offset);
    }

    long position() {
        return position;
    }

    String lastRefusal() {
        return lastRefusal;
    }

    /** Polls for the rest of the run. */
    void poll() {
        world.after(world.between(10, 50), this::poll);
        polledMs = world.nowMs();
        if (position != servedPosition || position >= cluster.committed().end() || isAtLimit()) {
            servedPosition = position;
            servedMs = polledMs;
        }
        if (isRoaming && world.chance(0.03)) {
            seek(world.between(0, (int) cluster.committed().end()));
        }
        if (cursor == null || !broker.process().isAlive()) {
            broker = cluster.leader(DamagedCluster.EVENTS).orElse(null);
            cursor = broker == null ? null : broker.openCursor(position);
            deletedBelowAtFetch = cluster.deletedBelow();
        } else if (cursor.isValidated()) {
            if (cursor.poll()) {
                read();
            }
            cursor.state().refusal().ifPresent(this::refused);
        }
    }

    /** A reader that stands at an open transaction waits for its producer. */
    private boolean isAtLimit() {
        return cursor != null && cursor.highWatermark() >= 0 && !cursor.isBehind();
    }

    private void read() {
        broker.observeCommits();
        try (FetchBufferPool.Loan loan = FetchBufferPool.unpooled().loan()) {
            FetchReadResult.Batches read =
                    cursor.read(BYTES_MAX, Integer.MAX_VALUE, loan).batchesOrNone();
            if (position < deletedBelowAtFetch && !read.slices().isEmpty()) {
                throw Invariant.DELETED_STAYS_DELETED.broken(
                        broker + " serves offset " + position + " after a deletion below " + deletedBelowAtFetch);
            }
            position = cluster.committed()
                    .read(broker, position, read.slices(), read.aborted()::covers, new ArrayList<>());
        }
    }

    private void refused(FetchDecision.Refused refusal) {
        lastRefusal = refusal.toString();
        boolean isDeleted = refusal.code() == ErrorCode.OFFSET_OUT_OF_RANGE && position < refusal.logStartOffset();
        if (isDeleted && refusal.logStartOffset() > cluster.deletionAskedBelow()) {
            throw Invariant.DAMAGE_NOT_SKIPPED.broken(broker + " tells a reader at " + position + ": " + refusal);
        }
        seek(isDeleted ? refusal.logStartOffset() : position);
    }

    private void seek(long offset) {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
        position = offset;
    }
}
