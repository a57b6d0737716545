package io.lograft.broker.remote.point;

/**
 * The reason why the next restore point cannot be completed yet. A restore point is a backup of all groups' offsets,
 * saved once the records before those offsets are in remote storage.
 *
 * @param text a clause for operators, which names the affected partitions
 */
public record RestorePointBlockedReason(Cause cause, String text) {
    /** The label of the metric, and so of the alert. */
    public enum Cause {
        CONTROLLER,
        COORDINATOR,
        LEADER,
        TRANSACTION,
        UPLOAD,
        SCHEMAS,
        STORE,
        RESTORE
    }

    public static final RestorePointBlockedReason CONTROLLER =
            new RestorePointBlockedReason(Cause.CONTROLLER, "no controller answers");
    public static final RestorePointBlockedReason SCHEMAS =
            new RestorePointBlockedReason(Cause.SCHEMAS, "the schemas are not saved yet");
    public static final RestorePointBlockedReason STORE =
            new RestorePointBlockedReason(Cause.STORE, "remote storage has not taken the backup yet");
    public static final RestorePointBlockedReason DISK =
            new RestorePointBlockedReason(Cause.STORE, "no log directory takes the temporary file of the offsets");
    public static final RestorePointBlockedReason RESTORE =
            new RestorePointBlockedReason(Cause.RESTORE, "the restore of this cluster is not complete");
}
