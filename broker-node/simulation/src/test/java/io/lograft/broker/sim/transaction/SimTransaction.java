package io.lograft.broker.sim.transaction;

import io.lograft.record.TransactionMarker.Outcome;
import java.util.Set;
import java.util.TreeSet;

/** One transaction as its producer knows it, and what the cluster has shown of its outcome so far. */
public final class SimTransaction {
    /** What a producer knows of the outcome. */
    public enum Told {
        /** It has not asked for a commit, or the commit got a definite error. */
        NOT_COMMITTED,
        /** It has asked for a commit, and has no answer that tells. */
        UNKNOWN,
        COMMITTED
    }

    /** Rises with each transaction of the run. It is also the offset that the transaction commits. */
    final int serial;

    final String transactionalId;
    /** The payloads of its batches. */
    final Set<String> writes = new TreeSet<>();
    /** Those that a commit marker follows. */
    final Set<String> committedWrites = new TreeSet<>();

    boolean hasOffset;
    /** A newer producer had started when the commit was first asked for. */
    boolean isOfZombie;

    Told told = Told.NOT_COMMITTED;
    /** As the first marker or offset has shown it; null until then. */
    Outcome shown;

    SimTransaction(int serial, String transactionalId) {
        this.serial = serial;
        this.transactionalId = transactionalId;
    }

    boolean isKnownAsCommitted() {
        return told == Told.COMMITTED || shown == Outcome.COMMIT;
    }

    @Override
    public String toString() {
        return "transaction " + serial + " of " + transactionalId;
    }
}
