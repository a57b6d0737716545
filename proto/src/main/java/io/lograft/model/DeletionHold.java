package io.lograft.model;

import java.time.Instant;
import java.util.Set;

/**
 * One reason for which a partition keeps records that it would otherwise delete.
 *
 * @param fromOffset the first record that is kept
 * @param untilMs when the hold ends at the latest, by the wall clock; 0 if only its reason can tell
 */
public record DeletionHold(Reason reason, long fromOffset, long untilMs) {
    /** The table of all holds: which deletions each delays, what it is for, and what ends it. */
    public enum Reason {
        PAUSE("deletions are paused", "with \"lograft metadata resume-deletions\"", Deletion.values()),
        /** Retention by size protects the disk, so it waits for no reader. */
        UNREAD(
                "its groups and queues have not read them since its restore",
                "when they are read",
                Deletion.BY_AGE,
                Deletion.TOMBSTONES),
        /** Compaction times this hold by the age of the segments, in {@code CompactionPolicy}. */
        MIRROR(
                "the groups of its mirror would read them after a failover",
                "mirror.deletion.delay.max.ms after a record is due",
                Deletion.BY_AGE,
                Deletion.BY_SIZE),
        QUEUE(
                "its queues are writing dead letters for them",
                "when that is done, or after an hour",
                Deletion.BY_AGE,
                Deletion.BY_SIZE),
        UPLOAD(
                "a restore point needs them in remote storage first",
                "when they are uploaded",
                Deletion.BY_AGE,
                Deletion.BY_SIZE),
        RESTORE_POINT(
                "the newest restore point needs them in remote storage",
                "with the next restore point",
                Deletion.OBJECTS),
        /** Compaction sees only the local records, so the value that a tombstone deletes would stay in the tier. */
        TIER(
                "it is compacted, but has records in remote storage that compaction cannot reach",
                "when its cleanup.policy is delete again, or those records are deleted",
                Deletion.TOMBSTONES),
        REPLICAS(
                "another replica has not compacted that far",
                "when it has, or has been silent for delete.retention.ms",
                Deletion.TOMBSTONES),
        /** While a deleted topic uploads its last records. */
        DELETED_TOPIC(
                "its topic is deleted, and can be restored",
                "with \"lograft topic restore\"",
                Deletion.BY_AGE,
                Deletion.BY_SIZE);

        private final String purpose;
        private final String end;

        @SuppressWarnings("ImmutableEnumChecker") // The set is unmodifiable.
        private final Set<Deletion> delayed;

        Reason(String purpose, String end, Deletion... delayed) {
            this.purpose = purpose;
            this.end = end;
            this.delayed = Set.of(delayed);
        }

        public boolean delays(Deletion deletion) {
            return delayed.contains(deletion);
        }
    }

    /** Returns what is kept, why, and how long, as the rest of a sentence about the partition. */
    public String describe() {
        String kept = switch (reason) {
            case PAUSE, DELETED_TOPIC -> "all records";
            case TIER, REPLICAS -> "expired tombstones";
            case RESTORE_POINT -> "deleted records from offset " + fromOffset;
            case UNREAD, MIRROR, QUEUE, UPLOAD -> "the records from offset " + fromOffset;
        };
        String latest = untilMs == 0 ? "" : ", and at the latest at " + Instant.ofEpochSecond(untilMs / 1_000);
        return "keeps " + kept + ", because " + reason.purpose + "; that ends " + reason.end + latest;
    }
}
