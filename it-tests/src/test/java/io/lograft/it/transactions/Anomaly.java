package io.lograft.it.transactions;

/** Something in a history that transactions must rule out. */
record Anomaly(Kind kind, String text) {

    enum Kind {
        /** A consumer got a value of an aborted transaction, or one that no client sent. */
        ABORTED_READ,
        /** A consumer got a value before its transaction's commit was requested. */
        EARLY_READ,
        /** A consumer got nothing of a committed transaction. */
        LOST_WRITE,
        /** A consumer got only a part of a transaction, or a group's offsets did not share its outcome. */
        TORN_TRANSACTION,
        /** A value is in the log twice, or a consumer went back. */
        DUPLICATE,
        /** Transactions read each other's writes. */
        CYCLE,
        /** Clients disagree about the value at an offset, or about the offset of a value. */
        OFFSET_DISAGREEMENT,
        /** A consumer did not reach the end of a partition. */
        STUCK_READER,
        /** A producer committed after it was fenced. */
        ZOMBIE_COMMIT,
        /** A client committed too little for the run to prove anything. */
        TOO_FEW_COMMITS
    }

    @Override
    public String toString() {
        return kind + ": " + text;
    }
}
