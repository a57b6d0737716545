package io.lograft.broker.log;

import io.lograft.broker.log.io.CheckpointFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Stores the offset to which a log was truncated since the checkpoints of its log directory were written. They count only up
 * to that offset.
 */
record TruncationPointFile(PartitionFiles files) {
    private static final String NAME = "truncation-point";

    /** Returns the offset, or empty if the log was not truncated. */
    OptionalLong read() throws IOException {
        String path = files.pathOf(NAME);
        if (!files.store().exists(path)) {
            return OptionalLong.empty();
        }
        Optional<List<String>> lines = CheckpointFile.read(files.store(), path);
        // Replaced in one step, hence never torn; if it is damaged all the same, nothing is known.
        return lines.isPresent() && lines.get().size() == 1
                ? OptionalLong.of(
                        PartitionFiles.parseOffset(lines.get().getFirst()).orElse(0))
                : OptionalLong.of(0);
    }

    /** Returns true if {@link #read} has to assume the worst. */
    boolean isDamaged() throws IOException {
        String path = files.pathOf(NAME);
        return files.store().exists(path)
                && CheckpointFile.read(files.store(), path).isEmpty();
    }

    /**
     * Records durably that the checkpoints are valid only up to this offset, unless a lower one is already recorded.
     */
    void lowerTo(long offset) throws IOException {
        OptionalLong before = read();
        if (before.isPresent() && before.getAsLong() <= offset) {
            return;
        }
        CheckpointFile.replace(files.store(), files.pathOf(NAME), List.of(Long.toString(offset)));
    }

    void delete() throws IOException {
        files.store().delete(files.pathOf(NAME));
    }
}
