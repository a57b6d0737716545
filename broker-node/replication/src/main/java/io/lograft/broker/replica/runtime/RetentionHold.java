package io.lograft.broker.replica.runtime;

/** Lets a reader of a partition save records before retention deletes them. Any thread may call it; nothing blocks. */
public interface RetentionHold {
    RetentionHold NONE = new RetentionHold() {
        @Override
        public long heldFrom() {
            return Long.MAX_VALUE;
        }

        @Override
        public void expiredBelow(long offset) {}
    };

    /** Retention keeps the records from this offset on. */
    long heldFrom();

    /** Tells what retention would delete now. The hold must let go of it within a bounded time. */
    void expiredBelow(long offset);
}
