package io.lograft.broker.log.recovery;

import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.LogLoader;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.model.TopicPartition;
import java.io.IOException;

/** Opens or repairs the log in one folder of a log directory. Any thread. */
public final class LogRecovery {
    /** Saves the records that a repair is about to cut off. */
    public interface Archive {
        /** Saves the segments from the one that holds this offset on, durably, and returns where they are. */
        String keepFrom(long offset) throws IOException;
    }

    private final FileStore store;
    private final String folder;
    private final DirectoryJournals journals;
    private final LogCheckpoints checkpoints;

    /** Prepares the recovery of the log in this folder. Nothing is read yet. */
    public LogRecovery(FileStore store, String folder, DirectoryJournals journals, LogCheckpoints checkpoints) {
        this.store = store;
        this.folder = folder;
        this.journals = journals;
        this.checkpoints = checkpoints;
    }

    /** Opens the log in a folder that was just made, with its metadata and an empty segment at offset 0. */
    public static PartitionLog openCreated(FileStore store, String folder, TopicPartition name, LogConfig config)
            throws IOException {
        return LogLoader.openCreated(store, folder, name, config);
    }

    /**
     * Opens the log, and recovers it if the last stop was not clean or its files are damaged.
     *
     * @throws CorruptLogException if the replica is lost
     */
    public PartitionLog open(TopicPartition name, LogConfig config, long nowMs) throws IOException {
        return LogLoader.open(store, folder, name, config, journals, checkpoints, nowMs);
    }

    /**
     * Cuts off the doubtful end of a log that {@link #open} has refused for this damage, so that it opens again. An
     * interrupted repair can be repeated.
     */
    public RepairedLog repair(CorruptLogException damage, Archive archive, long nowMs) throws IOException {
        return LogLoader.repair(store, folder, journals, checkpoints, damage, archive, nowMs);
    }
}
