package io.lograft.broker.replica.runtime;

/**
 * Delays retention in a partition for a bounded time, so that a reader can save records before they are deleted. Any
 * thread may call it; nothing blocks.
 */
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

    /**
     * Reports that retention would delete the records below this offset. The hold must release them within a bounded
     * time.
     */
    void expiredBelow(long offset);
}
