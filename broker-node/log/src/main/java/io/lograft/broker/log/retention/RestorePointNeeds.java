package io.lograft.broker.log.retention;

/**
 * What the newest saved restore point needs of one partition.
 *
 * @param startOffset the partition's start when the point began. Deleted records below it can leave remote storage
 * @param unreadFrom the first offset that a group, queue or redrive still has to read, or {@code Long.MAX_VALUE}
 */
public record RestorePointNeeds(long startOffset, long unreadFrom) {
    /** What a leader assumes until it hears of a point. */
    public static final RestorePointNeeds ALL = new RestorePointNeeds(0, 0);

    public RestorePointNeeds withoutUnread() {
        return new RestorePointNeeds(startOffset, Long.MAX_VALUE);
    }
}
