package io.lograft.broker.log;

import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.state.EpochHistory;
import java.io.IOException;
import java.util.Optional;

/** Stores a log's {@link EpochHistory}. */
record EpochHistoryFile(PartitionFiles files) {
    private static final String NAME = "leader-epoch-checkpoint";

    /** Reads the leader epoch checkpoint, or returns empty if it is missing or damaged. */
    Optional<EpochHistory> read() throws IOException {
        return CheckpointFile.read(files.store(), files.pathOf(NAME)).flatMap(EpochHistory::parse);
    }

    void write(EpochHistory epochs) throws IOException {
        CheckpointFile.replace(files.store(), files.pathOf(NAME), epochs.lines());
    }
}
