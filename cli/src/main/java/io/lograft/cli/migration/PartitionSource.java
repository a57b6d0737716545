package io.lograft.cli.migration;

import io.lograft.cli.migration.files.DamagedLogException;
import io.lograft.cli.migration.files.LogCopy;
import io.lograft.cli.migration.files.LogCopyReader;
import io.lograft.cli.migration.files.LogSummary;
import io.lograft.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A partition of a Kafka, with all copies of it that were given.
 *
 * @param best of the copy that reaches furthest
 * @param others copies that serve where the best one is damaged
 */
record PartitionSource(LogSummary best, List<LogCopy> others) {

    /** A copy of a later leader has all that was committed, and of those the longest one. */
    static PartitionSource of(List<LogCopy> copies, Set<Long> committing) throws IOException {
        List<LogSummary> summaries = new ArrayList<>();
        for (LogCopy copy : copies) {
            summaries.add(LogSummary.of(copy, committing));
        }
        summaries.sort(Comparator.comparingInt((LogSummary summary) -> -summary.lastEpoch())
                .thenComparingLong(summary -> -summary.endOffset())
                .thenComparing(summary -> summary.damage() != null)
                .thenComparingLong(summary -> summary.copy().logStart()));
        return new PartitionSource(
                summaries.get(0),
                summaries.stream().skip(1).map(LogSummary::copy).toList());
    }

    long firstOffset() {
        return best.copy().firstOffset();
    }

    /** For a partition of a Lograft whose older records may be in a bucket. */
    Optional<String> lateStartWarning() {
        return best.copy().isOfLograft() && firstOffset() > 0
                ? Optional.of(best.copy().partition() + " begins at offset " + firstOffset()
                        + ". Earlier records were deleted, or are only in remote storage, and are not imported")
                : Optional.empty();
    }

    long endOffset() {
        return best.endOffset();
    }

    /** The size of the best copy's segments. */
    long sizeBytes() throws IOException {
        long size = 0;
        for (Path segment : best.copy().segments()) {
            size += Files.size(segment);
        }
        return size;
    }

    /** The newest time in the first batch; retention deletes nothing before it deletes this batch. */
    Optional<Instant> firstTime() throws IOException {
        try (Reader reader = read(firstOffset(), true)) {
            for (RecordBatch batch = reader.next(); batch != null; batch = reader.next()) {
                if (isVisible(batch) && batch.header().maxTimestampMs() >= 0) {
                    return Optional.of(Instant.ofEpochMilli(batch.header().maxTimestampMs()));
                }
            }
        }
        return Optional.empty();
    }

    /** True for a batch that consumers see. */
    boolean isVisible(RecordBatch batch) {
        return batch.recordCount() > 0
                && !batch.header().isControl()
                && !(batch.header().isTransactional()
                        && best.transactions().isAborted(batch.header().producerId(), batch.baseOffset()));
    }

    /**
     * Reads on from an offset, in another copy where one is damaged.
     *
     * @param skipsDamage a batch that is damaged in every copy is passed over, up to the next segment
     */
    Reader read(long fromOffset, boolean skipsDamage) {
        return new Reader(fromOffset, skipsDamage);
    }

    /** For one thread. */
    final class Reader implements AutoCloseable {
        private final List<LogCopy> left = new ArrayList<>(others);
        private final Set<String> damages = new LinkedHashSet<>();
        private final boolean skipsDamage;
        private LogCopyReader batches;
        private long nextOffset;
        private DamagedLogException damage;
        private boolean isSkipping;

        private Reader(long fromOffset, boolean skipsDamage) {
            this.skipsDamage = skipsDamage;
            nextOffset = fromOffset;
            batches = LogCopyReader.of(best.copy(), fromOffset);
        }

        /** The next batch, null at the end. Throws {@link DamagedLogException} where no copy has it. */
        RecordBatch next() throws IOException {
            while (true) {
                try {
                    RecordBatch batch = batches.next();
                    if (batch != null) {
                        nextOffset = batch.nextOffset();
                        return batch;
                    }
                    if (damage == null || isSkipping || nextOffset >= endOffset()) {
                        return null;
                    }
                } catch (DamagedLogException e) {
                    damage = e;
                    damages.add(e.getMessage());
                }
                continueAfterDamage();
            }
        }

        private void continueAfterDamage() throws IOException {
            if (isSkipping) {
                batches.skipSegment();
                return;
            }
            isSkipping = left.isEmpty() && skipsDamage;
            if (left.isEmpty() && !isSkipping) {
                throw damage;
            }
            batches.close();
            batches = LogCopyReader.of(isSkipping ? best.copy() : left.remove(0), nextOffset);
        }

        /** The damage found in copies so far. */
        Set<String> damages() {
            return damages;
        }

        @Override
        public void close() throws IOException {
            batches.close();
        }
    }
}
