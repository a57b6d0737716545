package io.lograft.broker.sim.slip;

/** What an operator can get wrong on a stopped broker, and how that is taken back. */
enum Slip {
    /** A directory is left out of {@code log.dirs}. */
    FORGOTTEN_DIRECTORY,
    /** An empty directory stands in for one, as with a typo or a volume that is not mounted. */
    MISTYPED_DIRECTORY,
    /** An empty directory stands in for all. */
    MISTYPED_HOME,
    /** A copy from before the last restart stands in for a directory. */
    OLD_COPY,
    /** A directory is left out of {@code log.dirs}, and an old copy of one of its folders is put into another. */
    OLD_FOLDER,
    /** A folder is moved to another log directory. */
    MOVED_FOLDER,
    /** All folders of a directory are moved to another one, and the emptied directory is left out. */
    MERGED_DIRECTORIES,
    /** A folder is moved out of the log directories. */
    REMOVED_FOLDER,
    /** A folder is moved to a broker that has no replica of it. */
    FOLDER_AT_OTHER_BROKER,
    /** A folder is copied to another log directory. */
    COPIED_FOLDER,
    /** A folder is copied within its directory, under the name of another topic. */
    COPY_UNDER_OTHER_NAME,
    /** The folders of two partitions of one topic change places. */
    SWAPPED_PARTITIONS,
    /** The folders of two topics change places. */
    SWAPPED_TOPICS,
    /** Each broker's folder of one partition is moved to the partition's next broker. */
    EXCHANGED_FOLDERS,
    /** An old copy stands in for the {@code metadata.dir} of all voters. It has a former topic of a name that is in use. */
    OLD_METADATA;

    /**
     * Returns true if the broker refills replicas in a directory that taking the slip back removes. Records that only such
     * replicas have acknowledged need that directory, so a run keeps the other replicas in sync until then.
     */
    boolean writesElsewhere() {
        return this == MISTYPED_DIRECTORY || this == MISTYPED_HOME || this == OLD_COPY || this == OLD_FOLDER;
    }

    /** Returns true if the slip touches the files of several brokers, so that all are stopped for it. */
    boolean spansBrokers() {
        return this == FOLDER_AT_OTHER_BROKER || this == EXCHANGED_FOLDERS || this == OLD_METADATA;
    }

    /** Returns true if the broker needs no operator to take it back. */
    boolean mayStay() {
        return this == MOVED_FOLDER || this == COPIED_FOLDER || this == SWAPPED_TOPICS;
    }
}
