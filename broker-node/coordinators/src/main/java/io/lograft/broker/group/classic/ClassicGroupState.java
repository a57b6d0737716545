package io.lograft.broker.group.classic;

/** The state of a classic group, with the name that Kafka uses on the wire. */
enum ClassicGroupState {
    /** No members. */
    EMPTY("Empty"),
    /** Waits for its members to join. */
    PREPARING("PreparingRebalance"),
    /** Waits for the leader to assign. */
    COMPLETING("CompletingRebalance"),
    /** Every member has its assignment, or has only to ask for it. */
    STABLE("Stable");

    private final String word;

    ClassicGroupState(String word) {
        this.word = word;
    }

    @Override
    public String toString() {
        return word;
    }
}
