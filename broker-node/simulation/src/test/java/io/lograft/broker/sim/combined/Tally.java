package io.lograft.broker.sim.combined;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Counts what has really happened in runs, so that a test can tell whether they are blind. */
record Tally(Map<Tally.Event, Long> counts) {
    enum Event {
        RECORD_ACKNOWLEDGED,
        TRANSACTION_COMMITTED,
        TRANSACTION_ABORTED,
        STAGE_COMMITTED,
        OFFSET_COMMITTED_WITH_EPOCH,
        OFFSET_COMMITTED_WITHOUT_EPOCH,

        JOB_ACCEPTED,
        DEAD_LETTER_READ,
        LETTER_REDRIVEN,
        LETTER_SKIPPED(30),
        REDRIVE_INTERRUPTED(50),
        UPLOAD_COMMITTED,
        BACKUP_COMPACTED,
        TOPIC_RECREATED,
        TOPIC_RESTORED,
        RESTORED_WHILE_SEALED(30),
        RESTORED_FROM_UPLOADS(30),
        TOPIC_RESTORED_AS_ANOTHER(50),
        CLUSTER_LOST,
        RESTORED_CLUSTER_LOST(50),
        MANIFEST_LOST(30),
        RESTORE_INTERRUPTED(30),
        TAKEN_OVER_AND_SWEPT(30),
        GROUP_CONTINUED_AFTER_LOSS(30),
        POINT_TAKEN,
        POINT_RESTORED(30),
        OUTPUT_WRITTEN_AGAIN,
        RECORDS_EXPIRED,
        INPUT_PURGED,
        DELETED_RECORDS_RESTORED(30),
        READER_OVERTAKEN_BY_RETENTION(100),
        REPLICAS_HEALED(100),
        SCHEMA_REGISTERED,
        SCHEMA_LOST(50),
        TAIL_LOST,
        SOURCE_FROZEN,
        SOURCE_THAWED,
        CHANGE_OVER_INTERRUPTED(30),
        MIRROR_PROMOTED,
        MIRROR_FAILED_OVER,
        MIRRORED_OFFSET_HELD_BACK(50),
        MOVED_BEFORE_ITS_TOPIC,
        MIRRORED_GROUP_AT_RISK(200),
        MIRRORED_INPUT_REMOVED(30),
        MIRRORED_INPUT_HELD(100),
        MIRRORED_GROUP_SKIPS_RECORDS(100),
        PARTITION_AUDITED;

        /** Any so many seeds have it. */
        private final int seedCount;

        Event() {
            this(12);
        }

        Event(int seedCount) {
            this.seedCount = seedCount;
        }
    }

    Tally() {
        this(new EnumMap<>(Event.class));
    }

    void count(Event event) {
        counts.merge(event, 1L, Long::sum);
    }

    /** What should have happened in so many seeds, and has not. */
    List<Event> missingAfter(long seedCount) {
        return Stream.of(Event.values())
                .filter(event -> event.seedCount <= seedCount && !counts.containsKey(event))
                .toList();
    }

    void add(Tally other) {
        other.counts.forEach((event, count) -> counts.merge(event, count, Long::sum));
    }
}
