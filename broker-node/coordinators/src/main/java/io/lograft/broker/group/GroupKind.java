package io.lograft.broker.group;

/** The protocol of a group, which determines whether a member or the coordinator assigns partitions. */
public enum GroupKind {
    /** One of the members assigns partitions. */
    CLASSIC("classic"),
    /** The coordinator assigns partitions (KIP-848). */
    CONSUMER("consumer"),

    /**
     * The coordinator assigns, and several members may share a partition. Such a group is a queue, and has no offsets.
     */
    SHARE("share");

    private final String word;

    GroupKind(String word) {
        this.word = word;
    }

    /** Returns the name used on the wire. */
    @Override
    public String toString() {
        return word;
    }
}
