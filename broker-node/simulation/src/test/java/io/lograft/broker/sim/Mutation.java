package io.lograft.broker.sim;

import io.lograft.broker.log.io.JournalMistake;
import io.lograft.broker.sim.world.Invariant;
import java.util.Arrays;
import java.util.Optional;

/**
 * A deliberate mistake, to prove that the simulation finds such; made in test code at the edge of the real code. Each has
 * to break the invariant that it names within so many seeds, counted from 1.
 */
public enum Mutation {
    NONE(null, 0),

    // ---- disks and logs

    /** Replicas say that they have flushed what they have only appended. */
    ACKNOWLEDGE_BEFORE_FLUSH(Invariant.P1, 5),
    /** What fsync is called for stays in the page cache. */
    FSYNC_SKIPPED(Invariant.P3, 150),
    /** New names of files are not made durable. */
    DIRECTORY_SYNC_SKIPPED(Invariant.P3, 60),
    /** After a power cut a broker takes its logs for cleanly closed. */
    RECOVERY_SKIPPED(Invariant.P3, 20),
    /** A follower keeps what it was told to truncate, and takes that for the leader's batches. */
    TRUNCATION_SKIPPED(Invariant.R3, 60),
    /** A new follower truncates to its high watermark instead of asking where the logs agree. */
    TRUNCATE_TO_HIGH_WATERMARK(Invariant.P3, 40),
    /** Retention takes what is only appended for committed. */
    RETENTION_ABOVE_HIGH_WATERMARK(Invariant.P3, 40),
    /** Replicas say that a log start is recorded which they only have in memory, until the next checkpoint. */
    LOG_START_NOT_RECORDED(Invariant.P4, 150),
    /** A topic made anew under an old name goes on in the old one's files. */
    TOPIC_ID_NOT_CHECKED(Invariant.R3, 100),

    // ---- the journal
    /** See {@link JournalMistake#BLOCK_NOT_FORCED}. */
    JOURNAL_BLOCK_NOT_FORCED(Invariant.P3, 40),
    /** See {@link JournalMistake#REUSED_TOO_EARLY}. */
    JOURNAL_REUSED_TOO_EARLY(Invariant.P3, 100),
    /** See {@link JournalMistake#NOT_REPLAYED}. */
    JOURNAL_NOT_REPLAYED(Invariant.R6, 40),
    /** See {@link JournalMistake#MARK_KEPT}. */
    JOURNAL_MARK_KEPT(Invariant.R6, 150),

    // ---- compaction
    /** Compaction takes records that are only flushed for committed. */
    COMPACTED_ABOVE_HIGH_WATERMARK(Invariant.C1, 100),
    /** A leader lets a follower continue although tombstones that the follower never got have expired. */
    EXPIRED_TOMBSTONES_FORGOTTEN(Invariant.C2, 100),

    // ---- leaders and followers

    /** A leader takes a member that it has proposed out for gone before that is confirmed. */
    LEAVERS_NOT_COUNTED(Invariant.R8, 60),
    /** A leader does not count a member that it has proposed in before that is confirmed. */
    JOINERS_NOT_COUNTED(Invariant.P1, 100),
    /** A leader commits with whatever in-sync set there is. */
    MINIMUM_IGNORED(Invariant.P2, 20),
    /** A log says commit at once when the topic does, whatever is not flushed yet. */
    COMMIT_SAID_TOO_EARLY(Invariant.P1, 600),
    /** A leader takes every batch for new. */
    SEQUENCES_NOT_CHECKED(Invariant.R7, 10),
    /** A new leader takes the first batch of each producer for new. */
    SEQUENCES_FORGOTTEN_AT_FAILOVER(Invariant.R7, 40),

    // ---- reads

    /** A read takes all that the log has, also above the limit that the reader has picked. */
    READS_ABOVE_THE_LIMIT(Invariant.P4, 20),
    /** A follower serves what it has, also above its high watermark. */
    FOLLOWER_SERVES_ITS_WHOLE_LOG(Invariant.R4, 20),
    /** A follower serves a reader of committed records up to its high watermark. */
    FOLLOWER_IGNORES_THE_STABLE_OFFSET(Invariant.NO_ABORTED_READ, 20),

    // ---- producers with names

    /** A producer with a name goes on behind a record that failed, and does not say that it sent one before. */
    NAMED_GOES_ON_BEHIND_A_FAILURE(Invariant.P2, 10),
    /** A producer with a name goes on behind a record that failed, and the leader takes every lower sequence for written. */
    NAMED_GAP_NOT_SEEN(Invariant.P2, 40),
    /** A leader takes the sequences of a batch for consecutive ones. */
    NAMED_FIRST_NOT_SEEN(Invariant.P5, 40),
    /** A producer with a name that did not find its topic goes on with the next record once it is there. */
    NAMED_GOES_ON_BEHIND_A_LATE_TOPIC(Invariant.P2, 10),

    // ---- metadata

    /** A leader that comes back leads on under its old epoch. */
    LEADER_EPOCH_REUSED(Invariant.R4, 60),
    /** The proposals of deposed and stale leaders are carried out. */
    FENCING_NOT_CHECKED(Invariant.P1, 500),
    /** Where nobody in sync lives, whoever does live leads. */
    ELIGIBLE_SET_IGNORED(Invariant.P1, 100),
    /** A broker that comes back on an empty disk does not say that its replicas are lost. */
    LOST_REPLICAS_NOT_TOLD(Invariant.P1, 20),
    /** A broker on an empty disk records its registration there before it has told what is lost. */
    REGISTRATION_RECORDED_TOO_EARLY(Invariant.P3, 1_500),
    /** A broker that comes back on an old copy of its disk does not notice. */
    OLD_COPY_NOT_NOTICED(Invariant.P3, 200),
    /** A broker that finds a log damaged does not say so, and makes the replica anew. */
    DAMAGE_NOT_TOLD(Invariant.R8, 150),

    // ---- the life of a replica, the session, a turn
    /** A broker that is let in deletes its recovered logs as if the metadata did not know them. */
    RECOVERED_LOGS_TAKEN_FOR_UNKNOWN(Invariant.R8, 20),
    /** A damaged replica is replaced at once, under the registration that it followed under. */
    REPLACED_WITHIN_A_REGISTRATION(Invariant.R8, 100),
    /** A replica that has moved starts on an empty log instead of its copy. */
    MOVED_COPY_DROPPED(Invariant.P1, 20),
    /** A repeated request to be let in no longer names the lost replicas. */
    LOSSES_SENT_ONCE(Invariant.P1, 1_000),
    /** A turn goes on after an append that failed. */
    FAILED_APPEND_IGNORED(Invariant.P2, 100),

    // ---- tails that a power cut took

    /** A broker that lost its tails does not say how much it has left. */
    TAIL_LENGTHS_NOT_TOLD(Invariant.P3, 100),
    /** Whoever is back first leads, though others that were in sync may have more. */
    LAST_IN_SYNC_NOT_AWAITED(Invariant.P6, 100),
    /** With {@code flush.mode=quorum}, the members are trusted after a power cut. */
    QUORUM_TAILS_IGNORED(Invariant.R5, 100),
    /** With {@code flush.mode=quorum}, a killed broker does not notice that it had records in its write buffers. */
    BUFFERED_TAILS_NOT_TOLD(Invariant.R5, 300),
    /** With {@code flush.mode=quorum}, the first replica that is back after a power cut leads. */
    FIRST_DOUBTFUL_REPLICA_LEADS(Invariant.R5, 100),
    /** With {@code flush.mode=quorum}, the controller trusts a smaller ISR that the leader has not confirmed. */
    SMALLER_ISR_NOT_CONFIRMED(Invariant.P1, 100),
    /** A reader does not say what it has read last. */
    LAST_READ_EPOCH_NOT_TOLD(Invariant.P4, 1_000),

    // ---- other replicas

    /** A replica is dropped, and whoever leads goes on in its epoch. */
    DROPPED_WITHIN_AN_EPOCH(Invariant.P1, 300),
    /** A reassignment ends with the first of its target in sync, and all of them count as such. */
    FINISHED_WITH_THE_FIRST(Invariant.P1, 20),
    /** Added replicas are in the in-sync set at once. */
    ADDED_COUNT_AT_ONCE(Invariant.P1, 20),
    /** A reassignment is taken back although none of the replicas from before is in sync. */
    CANCELLED_UNSAFELY(Invariant.P1, 100),

    // ---- coordinators of groups

    /** A coordinator answers before what it has decided is committed. */
    GROUP_ANSWERS_NOT_HELD(Invariant.ONE_OWNER, 40),
    /** A new coordinator begins before it has read what the one before it has decided. */
    GROUPS_NOT_LOADED(Invariant.ONE_OWNER, 10),

    // ---- transactions

    /** A reader is not told which batches are aborted. */
    ABORTS_NOT_LISTED(Invariant.NO_ABORTED_READ, 10),
    /** A reader of committed records reads up to the high watermark. */
    READS_ABOVE_THE_STABLE_OFFSET(Invariant.NO_ABORTED_READ, 10),
    /** The offsets of a transaction count before it has ended. */
    OFFSETS_COMMITTED_AT_ONCE(Invariant.NO_ABORTED_READ, 10),
    /** The offsets of a transaction are acknowledged before the group has them, so its marker may overtake them. */
    OFFSETS_ACKNOWLEDGED_EARLY(Invariant.ALL_OR_NOTHING, 40),
    /** A leader does not know a producer's last marker, so a late copy of it ends the next transaction. */
    MARKER_NUMBERS_IGNORED(Invariant.NO_LOST_WRITE, 40),
    /** A leader aborts a transaction that is open for long, though the coordinator holds it. */
    HELD_TAKEN_FOR_ORPHAN(Invariant.NO_LOST_WRITE, 60),
    /** A coordinator answers and sends markers before its decision is committed. */
    DECISIONS_NOT_AWAITED(Invariant.NO_LOST_WRITE, 100),
    /** A late commit or abort of the classic flow ends the next transaction. */
    CONNECTIONS_NOT_COMPARED(Invariant.FAILED_STAYS_FAILED, 60),
    /** A commit whose outcome is not known is answered as aborted. */
    DOUBT_SAID_AS_ABORT(Invariant.FAILED_STAYS_FAILED, 60),
    /** A new producer that finds a transaction open gets the epoch of the producer before it. */
    INIT_DOES_NOT_FENCE(Invariant.ZOMBIES_FENCED, 60),
    /** The transaction of a producer that has died stays open. */
    TRANSACTIONS_NEVER_TIME_OUT(Invariant.NOTHING_HANGS, 40),
    /** A leader does not end a transaction whose marker an unclean election has taken. */
    ORPHANS_NOT_ENDED(Invariant.NOTHING_HANGS, 100),

    // ---- queues
    /** The store confirms a write that only its leader has. */
    QUEUE_STATE_NOT_AWAITED(Invariant.SETTLED_IS_FINAL, 40),
    /** A worker whose lease has ended settles the record that another worker holds. */
    LEASE_HOLDER_NOT_CHECKED(Invariant.ONE_WORKER, 40),
    /** A worker of Kafka's protocol gets several records of a key at once. */
    KAFKA_WORKER_TAKEN_FOR_NATIVE(Invariant.KEYS_IN_ORDER, 10),
    /** The records that a worker returns behind a failed one count as accepted. */
    UNTRIED_TAKEN_FOR_DONE(Invariant.DELIVERED_UNTIL_DONE, 20),
    /** A retry has the queue's pause instead of the one that the worker has asked for. */
    PAUSES_NOT_PASSED_ON(Invariant.NOTHING_EARLY, 10),
    /** A record is delivered whatever its header says. */
    DELAYS_IGNORED(Invariant.NOTHING_EARLY, 10),
    /** A hundred records that wait stop the partition. */
    SCAN_STOPS_AT_A_WINDOW(Invariant.NOTHING_HELD_UP, 20),
    /** The dead-letter topic takes a letter that is sent again for a new one. */
    DEAD_LETTER_SEQUENCES_NOT_CHECKED(Invariant.ONE_DEAD_LETTER, 40),

    // ---- remote storage
    /** A leader drops local records as soon as the store has their object. */
    LOCAL_RECORDS_DROPPED_BEFORE_THE_COMMIT(Invariant.LOCAL_UNTIL_UPLOADED, 10),
    /** A leader commits a manifest whose write has failed. */
    FAILED_MANIFEST_COMMITTED(Invariant.BUCKET_IS_WHOLE, 20),
    /** The quorum takes a pointer of any leader and generation. */
    STALE_POINTERS_COMMITTED(Invariant.BUCKET_IS_WHOLE, 20),
    /** A sweep keeps only the objects that the manifest itself lists. */
    SWEEP_IGNORES_PAGES(Invariant.BUCKET_IS_WHOLE, 40),
    /** A sweep finds nothing. */
    LEFTOVERS_NOT_SWEPT(Invariant.NO_LEFTOVERS, 20),
    /** A leader uploads all that it has appended. */
    UPLOADS_ABOVE_THE_HIGH_WATERMARK(Invariant.ONLY_COMMITTED_UPLOADED, 40),
    /** Records that are on the disk and in the bucket count twice against the retention. */
    UPLOADED_BYTES_COUNT_TWICE(Invariant.KEPT_WITHIN_RETENTION, 100),
    /** An unclean leader continues at its own log end, although the bucket has more. */
    UNCLEAN_LEADER_IGNORES_THE_BUCKET(Invariant.OFFSETS_USED_ONCE, 100);

    private final Invariant breaks;
    private final int seedsMax;

    Mutation(Invariant breaks, int seedsMax) {
        this.breaks = breaks;
        this.seedsMax = seedsMax;
    }

    /** Empty unless it is a mistake in the use of the journal. */
    Optional<JournalMistake> ofJournal() {
        return Arrays.stream(JournalMistake.values())
                .filter(mistake -> name().equals("JOURNAL_" + mistake))
                .findFirst();
    }

    /** Only runs with groups can show it. */
    boolean concernsGroups() {
        return this == GROUP_ANSWERS_NOT_HELD || this == GROUPS_NOT_LOADED;
    }

    /** Only runs with producers that have names can show it. */
    boolean concernsNames() {
        return this == NAMED_GOES_ON_BEHIND_A_FAILURE
                || this == NAMED_GAP_NOT_SEEN
                || this == NAMED_FIRST_NOT_SEEN
                || this == NAMED_GOES_ON_BEHIND_A_LATE_TOPIC;
    }

    /** Only runs that change settings of the topic can show it. */
    boolean concernsSettings() {
        return this == COMMIT_SAID_TOO_EARLY;
    }

    /** Only runs that lose what was committed can show it. */
    boolean concernsTails() {
        return this == ORPHANS_NOT_ENDED
                || this == UNCLEAN_LEADER_IGNORES_THE_BUCKET
                || this == TAIL_LENGTHS_NOT_TOLD
                || this == LAST_IN_SYNC_NOT_AWAITED
                || this == LAST_READ_EPOCH_NOT_TOLD;
    }

    /** Only runs with {@code flush.mode=quorum} can show it. */
    boolean concernsQuorum() {
        return this == QUORUM_TAILS_IGNORED
                || this == BUFFERED_TAILS_NOT_TOLD
                || this == FIRST_DOUBTFUL_REPLICA_LEADS
                || this == SMALLER_ISR_NOT_CONFIRMED;
    }

    /** Only runs that give partitions other replicas can show it. */
    boolean concernsReassignments() {
        return this == DROPPED_WITHIN_AN_EPOCH
                || this == FINISHED_WITH_THE_FIRST
                || this == ADDED_COUNT_AT_ONCE
                || this == CANCELLED_UNSAFELY;
    }

    /** Only requests that are late or repeated can show it, so its runs have many. */
    public boolean needsLateRequests() {
        return this == MARKER_NUMBERS_IGNORED || this == CONNECTIONS_NOT_COMPARED || this == DOUBT_SAID_AS_ABORT;
    }

    /** With key order, its runs would break another invariant first, or none. */
    public boolean concernsUnorderedQueues() {
        return this == QUEUE_STATE_NOT_AWAITED || this == SCAN_STOPS_AT_A_WINDOW;
    }

    SimWorkload workload() {
        if (this == FOLLOWER_SERVES_ITS_WHOLE_LOG) {
            return SimWorkload.FOLLOWER_READS;
        }
        if (this == FOLLOWER_IGNORES_THE_STABLE_OFFSET) {
            return SimWorkload.FOLLOWER_TRANSACTIONS;
        }
        return switch (breaks) {
            case C1, C2 -> SimWorkload.COMPACTED;
            case NO_ABORTED_READ, NO_LOST_WRITE, ALL_OR_NOTHING, FAILED_STAYS_FAILED, ZOMBIES_FENCED, NOTHING_HANGS ->
                SimWorkload.TRANSACTIONS;
            case DELIVERED_UNTIL_DONE,
                    SETTLED_IS_FINAL,
                    KEYS_IN_ORDER,
                    ONE_WORKER,
                    NOTHING_EARLY,
                    NOTHING_HELD_UP,
                    ONE_DEAD_LETTER -> SimWorkload.QUEUES;
            case KEPT_WITHIN_RETENTION,
                    LOCAL_UNTIL_UPLOADED,
                    BUCKET_IS_WHOLE,
                    ONLY_COMMITTED_UPLOADED,
                    OFFSETS_USED_ONCE,
                    NO_LEFTOVERS -> SimWorkload.TIERED;
            case null, default -> SimWorkload.PLAIN;
        };
    }

    Invariant breaks() {
        return breaks;
    }

    int seedsMax() {
        return seedsMax;
    }
}
