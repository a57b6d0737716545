package io.lograft.broker.sim.transaction;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.sim.ReplicaWatch;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.transaction.SimTransaction.Told;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker.Outcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks the promises of transactions, from {@link Invariant#NO_ABORTED_READ} to {@link Invariant#REPLICAS_AGREE}. It
 * takes the outcome of a batch from the committed marker behind it, and compares that with what producers, readers and
 * replicas are told. After an unclean election none of this is promised, and it checks nothing more.
 */
public final class TransactionChecker {
    private static final LogReadSizeLimit READ_LIMIT = new LogReadSizeLimit(1 << 12, Integer.MAX_VALUE);

    private record Place(PartitionId partition, long baseOffset) {}

    private record Writer(PartitionId partition, long producerId) {}

    /** By serial. */
    private final List<SimTransaction> transactions = new ArrayList<>();

    private final Map<String, SimTransaction> byPayload = new HashMap<>();
    private final Map<String, PartitionId> partitionsByPayload = new HashMap<>();
    /** The committed batches that no committed marker follows yet. */
    private final Map<Writer, List<SimBatch>> open = new HashMap<>();

    private final Map<Place, Outcome> outcomes = new HashMap<>();
    private boolean isSuspended;

    /** Something that was committed may be lost. */
    public void suspend() {
        isSuspended = true;
    }

    boolean isSuspended() {
        return isSuspended;
    }

    // ---- producers

    SimTransaction begin(String transactionalId) {
        transactions.add(new SimTransaction(transactions.size(), transactionalId));
        return transactions.getLast();
    }

    void writes(SimTransaction transaction, PartitionId partition, String payload) {
        transaction.writes.add(payload);
        byPayload.put(payload, transaction);
        partitionsByPayload.put(payload, partition);
    }

    void told(SimTransaction transaction, Told told) {
        transaction.told = told;
        compare(transaction, "its producer's answer");
    }

    public long count(Told told) {
        return transactions.stream().filter(one -> one.told == told).count();
    }

    // ---- logs

    /** A leader has committed the next batch of a partition. */
    public void committed(PartitionId partition, SimBatch batch) {
        if (isSuspended || !batch.header().isTransactional()) {
            return;
        }
        Writer writer = new Writer(partition, batch.header().producerId());
        if (!batch.header().isControl()) {
            open.computeIfAbsent(writer, absent -> new ArrayList<>()).add(batch);
            return;
        }
        Outcome outcome = batch.markerOutcome();
        for (SimBatch ended : Objects.requireNonNullElse(open.remove(writer), List.<SimBatch>of())) {
            SimTransaction transaction = byPayload.get(ended.payload());
            outcomes.put(new Place(partition, ended.header().baseOffset()), outcome);
            if (outcome == Outcome.COMMIT) {
                transaction.committedWrites.add(ended.payload());
            }
            shown(transaction, outcome, "marker " + batch + " behind " + ended);
        }
    }

    private void shown(SimTransaction transaction, Outcome outcome, String by) {
        require(
                transaction.shown == null || transaction.shown == outcome,
                Invariant.ALL_OR_NOTHING,
                () -> transaction + " ended with " + transaction.shown + ", and by " + by + " with " + outcome);
        transaction.shown = outcome;
        compare(transaction, by);
    }

    private void compare(SimTransaction transaction, String news) {
        require(
                transaction.told != Told.COMMITTED || transaction.shown != Outcome.ABORT,
                Invariant.NO_LOST_WRITE,
                () -> transaction + " was acknowledged as committed, and is aborted. The news is " + news);
        require(
                transaction.told != Told.NOT_COMMITTED || transaction.shown != Outcome.COMMIT,
                Invariant.FAILED_STAYS_FAILED,
                () -> transaction + " is committed, though its producer knows that it is not. The news is " + news);
        require(
                !transaction.isOfZombie || !transaction.isKnownAsCommitted(),
                Invariant.ZOMBIES_FENCED,
                () -> transaction + " is committed, though a newer producer had started. The news is " + news);
    }

    /** The outcome of a batch of a transaction; null while it is open. */
    public Outcome outcomeOf(PartitionId partition, BatchHeader batch) {
        return outcomes.get(new Place(partition, batch.baseOffset()));
    }

    /** Compares what a replica would show below its last stable offset with the markers. */
    public void verify(ReplicaWatch replica) {
        long stableOffset = replica.runtime().view().lastStableOffset();
        long offset = replica.log().real().logStartOffset();
        while (!isSuspended && offset < stableOffset) {
            ReadCommittedResult read = readCommitted(replica, offset, stableOffset);
            if (!(read.read() instanceof LogReadResult.Batches found) || found.sizeBytes() == 0) {
                // The last stable offset lies within a batch, where the log starts.
                return;
            }
            for (ByteBuffer slice : found.slices()) {
                for (SimBatch batch : SimBatch.decode(slice)) {
                    requireAgreement(replica, batch, read.aborted());
                    offset = batch.header().nextOffset();
                }
            }
        }
    }

    private static ReadCommittedResult readCommitted(ReplicaWatch replica, long offset, long stableOffset) {
        try {
            return replica.log().real().readCommitted(offset, READ_LIMIT, stableOffset, SegmentReadCache.unshared());
        } catch (IOException failed) {
            throw Invariant.R6.broken(replica + " cannot be read: " + failed);
        }
    }

    private void requireAgreement(ReplicaWatch replica, SimBatch batch, List<AbortedTransaction> aborted) {
        if (batch.hasRecordsOfTransaction()) {
            Outcome own = aborted.stream().anyMatch(one -> one.covers(batch.header())) ? Outcome.ABORT : Outcome.COMMIT;
            Outcome marked = outcomeOf(replica.partition(), batch.header());
            require(
                    own == marked,
                    Invariant.REPLICAS_AGREE,
                    () -> replica + " has " + own + " for " + batch + ", and the marker says " + marked);
        }
    }

    // ---- readers

    /** A reader of committed records got a batch, and was told whether to ignore it. */
    void read(PartitionId partition, SimBatch batch, boolean isIgnored) {
        if (batch.hasRecordsOfTransaction()) {
            Outcome outcome = outcomeOf(partition, batch.header());
            require(
                    isIgnored || outcome == Outcome.COMMIT,
                    Invariant.NO_ABORTED_READ,
                    () -> "a reader got " + batch + ", which is " + (outcome == null ? "undecided" : "aborted"));
            require(
                    !isIgnored || outcome == Outcome.ABORT,
                    Invariant.NO_LOST_WRITE,
                    () -> "a reader is told to ignore " + batch + ", which is not aborted");
        }
    }

    /** The newest offset that a transaction of this id is known to have committed; -1 for none. */
    int committedOffset(String transactionalId) {
        return transactions.reversed().stream()
                .filter(one -> one.hasOffset && one.isKnownAsCommitted() && one.transactionalId.equals(transactionalId))
                .mapToInt(one -> one.serial)
                .findFirst()
                .orElse(-1);
    }

    /** A reader got a stable offset, or -1 for none. When it asked, {@code known} was the {@link #committedOffset}. */
    void readOffset(int offset, int known) {
        if (offset >= 0) {
            SimTransaction transaction = transactions.get(offset);
            require(
                    transaction.told != Told.NOT_COMMITTED,
                    Invariant.NO_ABORTED_READ,
                    () -> "a reader got the offset of " + transaction + ", which is not committed");
            shown(transaction, Outcome.COMMIT, "its offset");
        }
        require(
                offset >= known,
                Invariant.ALL_OR_NOTHING,
                () -> transactions.get(known) + " is committed, but a reader got the older offset " + offset);
    }

    // ---- at the end

    /** Each committed transaction has all of its batches in those partitions that are still there. */
    public void verifyAtRest(List<PartitionId> partitions) {
        for (SimTransaction transaction : transactions) {
            for (String payload : transaction.isKnownAsCommitted() ? transaction.writes : Set.<String>of()) {
                require(
                        transaction.committedWrites.contains(payload)
                                || !partitions.contains(partitionsByPayload.get(payload)),
                        transaction.told == Told.COMMITTED ? Invariant.NO_LOST_WRITE : Invariant.ALL_OR_NOTHING,
                        () -> transaction + " is committed without " + payload);
            }
        }
    }

    private void require(boolean holds, Invariant invariant, Supplier<String> details) {
        if (!holds && !isSuspended) {
            throw invariant.broken(details.get());
        }
    }
}
