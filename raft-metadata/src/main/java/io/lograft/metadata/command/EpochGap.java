package io.lograft.metadata.command;

/**
 * The leader epochs between a leader's own and that of its last record, of which its log has no record. Other leaders
 * may have appended records in those epochs, but none was committed, and every in-sync replica has truncated them.
 *
 * <p>An election prefers the log whose last record has the greatest epoch. An old copy of a disk could still end with
 * such a truncated record, and would beat the logs that have the committed ones. The gap exposes that copy.
 *
 * @param lastRecordEpoch the epoch of the last record that the leader had when it was elected
 */
public record EpochGap(int lastRecordEpoch, int leaderEpoch) {
    public static final EpochGap NONE = new EpochGap(0, 0);

    public boolean isEmpty() {
        return !contains(leaderEpoch - 1);
    }

    public boolean contains(int epoch) {
        return lastRecordEpoch < epoch && epoch < leaderEpoch;
    }
}
