package io.lograft.broker.sim.world;

/** The names of what the simulations check. A {@link SimulationFailure} starts with those that are broken. */
public enum Invariant {
    // ---- the invariants of replication, see ARCHITECTURE.md
    R1,
    R2,
    R3,
    R4,
    R5,
    R6,
    R7,
    R8,

    // ---- the guarantees to users, see docs/book/guarantees.md
    P1,
    P2,
    P3,
    P4,
    P5,
    P6,

    // ---- compaction
    /** The last committed value of each key stays. */
    C1,
    /** A deleted key does not return. */
    C2,
    /** A record that stays keeps its offset, key and value. */
    C3,
    /** No record is removed before it is committed. */
    C4,

    // ---- groups
    /** No partition has two owners in one generation. */
    ONE_OWNER,
    /** No partition is read by two members at a time. */
    ONE_READER,
    /** A committed offset never goes back. */
    OFFSETS_ADVANCE,
    /** An acknowledged commit is never lost. */
    COMMITS_KEPT,
    /** A group skips no record. */
    NOTHING_SKIPPED,
    /** Each request is answered in time. */
    ANSWERED_IN_TIME,
    /** No request is answered twice. */
    ANSWERED_ONCE,
    /** A static member is fenced only by a newer one with its instance id. */
    FENCED_BY_SUCCESSOR,
    /** After the faults a group settles on the members that live. */
    GROUP_SETTLES,

    // ---- transactions
    /** A reader of committed data gets no record and no offset of an aborted or undecided transaction. */
    NO_ABORTED_READ,
    /** Each write of a transaction whose commit was acknowledged is committed, and readers get it. */
    NO_LOST_WRITE,
    /** A transaction has one outcome in all of its partitions and for its offsets. */
    ALL_OR_NOTHING,
    /** A transaction is not committed if its producer has not asked for that, or got a definite error. */
    FAILED_STAYS_FAILED,
    /** A producer commits nothing more once a newer one with its transactional id has started. */
    ZOMBIES_FENCED,
    /** Below its last stable offset each replica has the same outcome for each batch. */
    REPLICAS_AGREE,
    /** After the faults no transaction stays open, no offset stays pending, and all producers and readers go on. */
    NOTHING_HANGS,

    // ---- queues
    /** Each record is delivered until it is accepted, dead, compacted or counted as expired. */
    DELIVERED_UNTIL_DONE,
    /** A confirmed acceptance or rejection is final, and a confirmed retry stays counted. */
    SETTLED_IS_FINAL,
    /** The records of a key begin in order, and only a worker that can keep their order gets several at once. */
    KEYS_IN_ORDER,
    /** A leader gives neither a record nor its key to a worker while another lease on it holds. */
    ONE_WORKER,
    /** No record is delivered before its delay or its pause has ended. */
    NOTHING_EARLY,
    /** While one key fails, all other keys are finished. */
    NOTHING_HELD_UP,
    /** A dead record has one dead letter, with its key, value and headers. */
    ONE_DEAD_LETTER,
    /** After a worker was lost with a record, the record's last attempt goes to no worker that runs others. */
    LAST_ATTEMPT_ALONE,
    /** At rest no record of a queue is open. */
    NOTHING_OPEN,

    // ---- remote storage
    /** A partition's start passes a record only if retention or a client's request allows it. */
    KEPT_WITHIN_RETENTION,
    /** A record leaves a replica's disk only after the quorum has committed its upload, or its expiry. */
    LOCAL_UNTIL_UPLOADED,
    /** The objects that a pointer names exist, and have each of its offsets once. */
    BUCKET_IS_WHOLE,
    /** An object has only committed batches. */
    ONLY_COMMITTED_UPLOADED,
    /** No leader writes at an offset that the bucket has. */
    OFFSETS_USED_ONCE,
    /** The bucket does not show records whose deletion was confirmed. */
    DELETED_STAYS_DELETED,
    /** A replica copies and keeps only the local part of a tiered partition. */
    ONLY_THE_LOCAL_PART,
    /** After the faults all records are uploaded. */
    UPLOADS_CATCH_UP,
    /** After a sweep the bucket has only what the manifests name. */
    NO_LEFTOVERS,

    // ---- expiry
    /** No leader serves a record beyond the upper bound of retention (P7). */
    EXPIRED_IN_TIME,
    /** No file of an in-sync replica has a record beyond the upper bound for its bytes (P7). */
    ERASED_IN_TIME,
    /** Each in-sync replica knows the producers that have not expired. */
    PRODUCERS_KEPT,
    /** No in-sync replica knows a producer that has long expired, however new the replica is. */
    PRODUCERS_EXPIRE,
    /** The number of segments depends on the settings, and not on the records' timestamps. */
    FEW_SEGMENTS,

    // ---- sick brokers

    /** While enough healthy replicas reach each other, writes and transactions go on within a bound. */
    PROGRESS,
    /** Trouble that all brokers share excludes none, and a disk that flaps is excluded few times. */
    FEW_MOVES,
    /** A verdict names the fault that was injected, and no other. */
    RIGHT_CAUSE,
    /** Before the first fault, no broker is called sick and no controller resigns. */
    NO_CURE_WITHOUT_FAULT,
    /** A broker that is well again loses its verdicts. */
    VERDICTS_END,

    // ---- findings
    /** If a well-behaved client has not been served for 30 seconds, a finding names the place. */
    UNSERVED_IS_NAMED,

    /** Soon after the faults, the cluster has no finding that makes it unhealthy. */
    FINDINGS_END,

    // ---- damaged files
    /** A broker never destroys the last intact copy of a record. */
    LAST_COPY_KEPT,
    /** Once an operator's slip is taken back, all replicas return by themselves, with every acknowledged record. */
    SLIP_COSTS_NOTHING,
    /** A start that finds a log missing or refused, or the metadata too old, keeps all that the right start needs. */
    UNCONFIRMED_START_CHANGES_NOTHING,
    /** Each record with an intact copy is read again without an operator, and all replicas become whole. */
    DAMAGE_HEALS,
    /** A reader passes a damaged record only after an operator has given up that very record. */
    DAMAGE_NOT_SKIPPED,
    /** A range without an intact copy stops neither writes nor a new replica. */
    LOSS_STOPS_NOTHING,

    // ---- restores
    /** A restore brings back each topic of the backup, and each partition up to its last upload. */
    UPLOADS_RESTORED,
    /** A cluster's restore brings back all that was acknowledged before an operator's restore point. */
    POINT_RESTORED,
    /** Each restored input has an output, or gets one again, without an operator's help. */
    NO_INPUT_SKIPPED_AFTER_RESTORE,
    /** No schema id is given to two schemas, in any cluster. */
    SCHEMA_IDS_UNIQUE,
    /** A deleted topic keeps its replicas until each acknowledged record is uploaded, and its restore rewinds nobody. */
    DELETION_LOSES_NOTHING,
    /** A restore that is repeated after each failure comes to an end. */
    RESTORE_ENDS,
    /** A stage has one committed result for each record of its input. */
    EXACTLY_ONCE,

    // ---- mirrors
    /** A copy has the source's committed records, at their offsets. */
    COPY_EQUALS_SOURCE,
    /** After a promotion the copy has all records and offsets of the source, and the source takes no more. */
    PROMOTION_LOSES_NOTHING,
    /** All topics of a promotion or failover become writable together. */
    CHANGE_OVER_IS_WHOLE,
    /** The metadata name each topic that an unfinished promotion has made read-only at the source. */
    FREEZE_IS_STORED,
    /** A mirror keeps the names that it selects, and changes no offset of this cluster's own, and nothing once it has ended. */
    SOURCE_GOVERNS_WHAT_IT_OWNS,
    /** A failed promotion or failover is undone, and one that is repeated after the faults succeeds. */
    CHANGE_OVER_ENDS,
    /** After a failover, a group that is not named as at risk skips no input whose output is missing. */
    NO_INPUT_SKIPPED_AFTER_FAILOVER,
    /** Until the delay is over, a standby keeps the copied records that its groups read again after a failover. */
    OFFSETS_KEEP_THEIR_RECORDS,
    /** A failover names each group that skips deleted records, with at least their number. */
    SKIPPED_RECORDS_ARE_NAMED,
    /** After the way back, each input that the new cluster had has its result, or is read again. */
    NO_INPUT_SKIPPED_AFTER_WAY_BACK,
    /** After a failover, each partition continues above all offsets of its source. */
    FAILOVER_REUSES_NO_OFFSET,

    /** A check in the product's own code holds. */
    SELF_CHECK;

    /** The failure to throw if this does not hold. */
    public SimulationFailure broken(String details) {
        return new SimulationFailure(this + SimulationFailure.BROKEN + details);
    }
}
