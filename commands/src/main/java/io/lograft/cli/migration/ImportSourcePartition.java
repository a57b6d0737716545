package io.lograft.cli.migration;

import io.lograft.cli.migration.files.DamagedImportSegmentException;
import io.lograft.cli.migration.files.ImportedReplicaSummary;
import io.lograft.cli.migration.files.KafkaReplicaBatchReader;
import io.lograft.cli.migration.files.KafkaReplicaFiles;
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
 * A Kafka partition to import, with all its replicas in the given log directories.
 *
 * @param best the summary of the most complete replica
 * @param others the replicas to read if the best one is damaged
 */
record ImportSourcePartition(ImportedReplicaSummary best, List<KafkaReplicaFiles> others) {

    /**
     * Chooses the best replica: the longest of those with the latest leader epoch, which have all committed records.
     */
    static ImportSourcePartition of(List<KafkaReplicaFiles> copies, Set<Long> committing) throws IOException {
        List<ImportedReplicaSummary> summaries = new ArrayList<>();
        for (KafkaReplicaFiles copy : copies) {
            summaries.add(ImportedReplicaSummary.of(copy, committing));
        }
        summaries.sort(Comparator.comparingInt((ImportedReplicaSummary summary) -> -summary.lastEpoch())
                .thenComparingLong(summary -> -summary.endOffset())
                .thenComparing(summary -> summary.damage() != null)
                .thenComparingLong(summary -> summary.copy().logStart()));
        return new ImportSourcePartition(
                summaries.get(0),
                summaries.stream().skip(1).map(ImportedReplicaSummary::copy).toList());
    }

    long firstOffset() {
        return best.copy().firstOffset();
    }

    /** Returns a warning if this is a Lograft partition whose older records may be only in remote storage. */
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

    /**
     * Returns true if consumers see the batch: it has records, is not a control batch, and is not part of an aborted
     * transaction.
     */
    boolean isVisible(RecordBatch batch) {
        return batch.recordCount() > 0
                && !batch.header().isControl()
                && !(batch.header().isTransactional()
                        && best.transactions().isAborted(batch.header().producerId(), batch.baseOffset()));
    }

    /**
     * Opens a reader at an offset, which switches to another replica at damage.
     *
     * @param skipsDamage whether to skip to the next segment if a batch is damaged in every replica
     */
    Reader read(long fromOffset, boolean skipsDamage) {
        return new Reader(fromOffset, skipsDamage);
    }

    /** Reads the partition's batches, and switches replicas at damage. Not thread-safe. */
    final class Reader implements AutoCloseable {
        private final List<KafkaReplicaFiles> left = new ArrayList<>(others);
        private final Set<String> damages = new LinkedHashSet<>();
        private final boolean skipsDamage;
        private KafkaReplicaBatchReader batches;
        private long nextOffset;
        private DamagedImportSegmentException damage;
        private boolean isSkipping;

        private Reader(long fromOffset, boolean skipsDamage) {
            this.skipsDamage = skipsDamage;
            nextOffset = fromOffset;
            batches = KafkaReplicaBatchReader.of(best.copy(), fromOffset);
        }

        /** The next batch, null at the end. Throws {@link DamagedImportSegmentException} where no copy has it. */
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
                } catch (DamagedImportSegmentException e) {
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
            batches = KafkaReplicaBatchReader.of(isSkipping ? best.copy() : left.remove(0), nextOffset);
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
