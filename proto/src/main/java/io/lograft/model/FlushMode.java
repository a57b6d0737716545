package io.lograft.model;

/** The values of {@code flush.mode}: whether a replica must fsync a record before it counts towards the commit. */
public enum FlushMode {
    /** The record is fsynced. */
    COMMIT,
    /** The record is in the page cache of the operating system. */
    OS,
    /** The record is in the page cache of every replica, and all but one of them, at least two, have fsynced it. */
    QUORUM
}
