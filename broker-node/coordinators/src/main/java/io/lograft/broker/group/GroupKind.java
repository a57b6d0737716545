package io.lograft.broker.group;

/** The protocol of a group, which decides whether a member or the coordinator assigns. */
public enum GroupKind {
    /** One of the members. */
    CLASSIC("classic"),
    /** The coordinator. */
    CONSUMER("consumer"),

    /** The coordinator, and a partition may have several members. Such a group is a queue, and has no offsets. */
    SHARE("share");

    private final String word;

    GroupKind(String word) {
        this.word = word;
    }

    /** As on the wire. */
    @Override
    public String toString() {
        return word;
    }
}
