package io.lograft.broker.remote.backup;

/** Reports how up to date one kind of backup is on this broker. Owned by: the backups' loop. */
public interface BackupFreshness {
    /** Returns when the newest backup was written, or 0 if there is none. */
    long savedMs();

    /** Returns the longest time for which a change has waited to be saved. */
    long overdueMs();
}
