package io.lograft.broker.log;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link SegmentSurveyor} has found in one segment file.
 *
 * @param verifiedFrom the batches below this offset were not read; it is {@code intactEnd} if none was
 * @param intactBytes where the last intact batch ends in the file
 * @param intactEnd the offset after that batch
 * @param damage the damaged ranges and placeholders below {@code intactEnd}, ascending
 * @param epochs the leader epochs in the batches that were read, ascending by offset
 * @param rest what follows the last intact batch; empty if the file ends there
 * @param readFailure the last read error, whose sectors have counted as damage
 */
public record SegmentSurvey(
        long baseOffset,
        Source source,
        long verifiedFrom,
        long intactBytes,
        long intactEnd,
        List<SegmentDamage> damage,
        List<EpochRun> epochs,
        Optional<Rest> rest,
        Optional<IOException> readFailure) {

    /** Where the knowledge about a segment comes from. */
    public enum Source {
        /** The segment was flushed, and its summary or its indexes fit the file. */
        SIDE_FILES,
        /** Its batches were verified and indexed, all of them or those behind a summary. */
        BATCHES,
        /** The file is missing, and other files show that it has existed. */
        MISSING
    }

    /**
     * The bytes behind a segment's last intact batch.
     *
     * @param reason why they do not continue the segment
     */
    public record Rest(Kind kind, long sizeBytes, String reason) {

        /** What the bytes are. */
        public enum Kind {
            /** An intact batch, whose offsets belong to the next segment. */
            INTACT_BATCH,
            /** One damaged batch, which ends exactly at the offset up to which the log was durable. */
            LAST_DURABLE_BATCH,
            UNKNOWN
        }
    }

    /** Describes a segment whose file is missing. */
    public static SegmentSurvey missing(long baseOffset) {
        return unread(baseOffset, Source.MISSING, 0, baseOffset);
    }

    static SegmentSurvey unread(long baseOffset, Source source, long sizeBytes, long nextOffset) {
        return new SegmentSurvey(
                baseOffset,
                source,
                nextOffset,
                sizeBytes,
                nextOffset,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    public long fileBytes() {
        return intactBytes + rest.map(Rest::sizeBytes).orElse(0L);
    }

    /** Returns true if bytes of this kind follow the last intact batch. */
    public boolean endsWith(Rest.Kind kind) {
        return rest.isPresent() && rest.get().kind() == kind;
    }
}
