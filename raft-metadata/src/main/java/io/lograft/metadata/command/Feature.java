package io.lograft.metadata.command;

/**
 * A feature that a cluster may use only from a {@link MetadataVersion} on, because older brokers cannot take part in it
 * or cannot read what it stores. Code asks for the feature, and never compares version numbers:
 *
 * <pre>{@code
 * if (image.supports(Feature.RESTORE_POINTS)) { ... }
 * }</pre>
 *
 * <p>The version of a released feature never changes, because every voter must replay the metadata log alike.
 */
public enum Feature {
    FORGET_BROKER(2, "`broker forget`"),
    KAFKA_ADDRESSES(2, "listeners for Kafka clients in the metadata"),
    KAFKA_IMPORT(2, "`kafka import`"),
    REPLICA_ASSIGNMENTS(2, "new partitions with chosen replicas"),
    DYNAMIC_SETTINGS(2, "settings changed at run time"),
    SEQUENCE_GAPS(2, "full batches for named producers whose sequences have gaps"),

    RACKS_AND_LOGGING(3, "racks, logging changed at run time"),
    TOPIC_GROWTH(3, "missing replicas added later, the times at which partitions were added"),

    /** Includes the user for whom a subscription's pattern is matched, in the groups' log. */
    ACCESS_CONTROL(4, "users, ACLs and quotas"),

    /** Includes {@code __transaction_state}, markers, and pending offsets in the groups' log. */
    TRANSACTIONS(5, "transactions"),
    /** Includes {@code __share_group_state}, the settings of queues, and share groups in the groups' log. */
    QUEUES(5, "queues"),
    MIRRORS(5, "mirrors"),
    REMOTE_STORAGE(5, "tiered storage and backups"),
    GROUP_MIGRATION(5, "changing a running group's protocol"),
    EXTENDED_OFFSET_COMMITS(5, "negative offsets, retention times in commits"),
    /**
     * Includes {@code read.only}, an empty cleanup policy, a group's heartbeat interval, the topic defaults of a
     * running broker, and the roles, listener names and {@code delete.topic.enable} that brokers announce.
     */
    EXTENDED_SETTINGS(5, "Kafka's further topic settings, controller-only nodes"),
    BATCHED_TOPIC_CHANGES(5, "changes of many topics in one step"),
    /** Includes the ACLs that reserve the names of producers by prefix. */
    PRODUCER_NAMES_BY_USER(5, "named producers' sequences by user"),
    CERTIFICATE_SUBJECTS(5, "whole certificate subjects as user names"),

    /** Includes {@code __schemas}, ACLs on subjects, and the registry of a mirror's source. */
    SCHEMAS(6, "the schema registry and validation"),
    /** Includes the settings of balancing, the reasons of reassignments, and pinned partitions. */
    HEALING(6, "healing"),
    COPY_THROTTLE(6, "the limit on copies"),
    JOURNAL(6, "the journal"),
    /** A restored topic stores its new name and its leader epoch, and committed offsets store their leader epochs. */
    RESTORE_EPOCHS(6, "`topic restore --as`"),
    OUTPUT_TOPICS(6, "backups that know a group's output topics"),
    MIRROR_PROGRESS(6, "undoing an interrupted promotion or failover"),
    BROKER_REDRIVES(6, "redrives by the brokers and of chosen dead letters"),
    WHOLE_QUEUE_DELETION(6, "deleting a queue's state in restored topics"),
    DELIVERY_TIME_FORMATS(6, "more forms of `lograft-deliver-at`"),

    BROKER_HEALTH(7, "verdicts on sick brokers"),
    UNDRAIN(7, "`broker undrain`"),
    LENT_VOTES(7, "lent votes"),
    TOPIC_POLICIES(7, "topic policies"),
    REASSIGNMENT_RETHROTTLE(7, "changed rates for running reassignments"),
    RESTORE_POINTS(7, "restore points"),
    BUCKET_LEASE(7, "the lease on the bucket"),
    SEALED_TOPICS(7, "the last upload of deleted topics"),
    OFFSET_JUMPS(7, "offsets that jump after a restore or failover"),
    RENAMED_EPOCHS(7, "new producer sequences after `topic restore --as`"),
    REPLICA_ADOPTION(7, "moved replicas that `metadata restore` adopts"),
    STANDBY_MIRRORS(7, "mirrored queues, users and ACL changes"),
    DEAD_LETTERS_ON_EXPIRY(7, "dead letters for records that retention deletes"),
    DEAD_LETTER_PRINCIPAL(7, "storing which user chose a dead-letter topic"),
    SCRUB(7, "the scrub"),

    /**
     * Includes {@code remote.restore.hold.ms}, held objects in manifests, the time of a topic's last restore, and the
     * unclean epoch of a partition that is added afterwards.
     */
    RESTORE_HOLDS(8, "restore points that keep their records"),
    UNFINISHED_QUEUE_RECORDS(8, "a queue's unfinished records in restore points and mirrors"),
    TRIMMED_OBJECTS(8, "retention within remote objects"),
    RESTORE_VERIFICATION(8, "verifying old objects after `cluster restore`"),
    /** A restore of the metadata sets it at any version, because older brokers store a setting that they do not know. */
    PAUSED_DELETIONS(8, "setting `deletions.paused` yourself"),
    OLDER_OFFSET_GAPS(8, "more than three gaps of offsets in a partition"),
    NESTED_PAGES(8, "manifests that stay small for any length of history"),
    SLOW_BROKERS(8, "verdicts on pauses, slow links and a lack of CPU time"),
    /** Includes the mark on the offsets that a mirror commits. */
    MIRROR_HOLDS(8, "mirrors that keep the records which their groups need"),
    /** Includes the hash of a classic group's topics in the groups' log, and the incarnation in receipts. */
    TOPIC_INCARNATIONS(8, "clients that notice when a topic was restored"),
    PROBE_TOPICS(8, "`cluster health --probe`"),
    /** Includes the commit mode of partitions, which {@code flush.mode=os} uses too. */
    QUORUM_FLUSH(8, "`flush.mode=quorum`, electing the longest log with `flush.mode=os` in any order of return"),
    /** Includes the brokers' announced defaults, and {@code flush.mode} among a topic's own settings. */
    SETTING_LAYERS(
            8, "topics that follow the cluster's `min.insync.replicas` and `flush.mode`, limits changed at run time"),
    KAFKA_4_4_SETTINGS(8, "the settings that Kafka 4.3 and 4.4 added"),
    SUBNET_ACLS(8, "new ACLs for subnets"),
    DAMAGED_RANGES(8, "copying and giving up damaged ranges that no replica has"),

    /** Includes the reports of restarted replicas, and a follower's report that its leader lacks committed records. */
    COMPARED_LOGS(9, "elections that compare the logs of restarted replicas"),
    QUORUM_BY_DEFAULT(9, "`flush.mode=quorum` as the default, but only in a new cluster"),
    LOG_INVENTORY(9, "the inventory of a log directory"),
    UNCLAIMED_LOGS(9, "keeping a log for a day if the metadata merely lacks it"),
    /** A restore of the metadata sets it at any version, like {@link #PAUSED_DELETIONS}. */
    UNCONFIRMED_METADATA(9, "groups that wait after the quorum has gone back to older metadata"),
    CONCURRENT_UPLOADS(9, "uploading several objects of a partition at once"),
    /** Includes the groups that are stored with a member's pattern, and with the choice of a dead-letter topic. */
    TOKEN_GROUPS(9, "a token's groups as members of roles"),

    /** Includes the partition's number in {@code partition.metadata}. */
    INVENTORY_CHANGES(10, "an inventory that grows by its changes"),
    /** Includes the removed directories of brokers, and the directory in a replica's report. */
    RETURNING_LOGS(10, "logs that count again when they return, or are found in another log directory"),
    /** Includes the marker file from which a start learns that a kill may have lost unflushed records. */
    WRITE_BUFFERS(10, "write buffers"),
    LOSSLESS_EPOCHS(10, "no `unclean epoch` after a restore that lost nothing"),
    /** Includes the mark on the state of a queue whose workers have moved here, and commits that spare own offsets. */
    MIRROR_OWNERSHIP(
            10, "names that are kept for mirrors, queues that move before their topics, `mirror alter --exclude`"),

    SENT_INDEXES(11, "noticing a quorum that has gone back by only a few changes"),
    /** Below this version, only the broker that is asked checks the name, in the metadata that it has. */
    AUTOMATIC_CREATIONS(11, "the controller's check that no automatic creation takes a deleted topic's name"),
    UNCONFIRMED_CHANGELOGS(11, "Kafka Streams applications that wait after a failover or restore"),
    /** A restore of the metadata sets it at any version, like {@link #PAUSED_DELETIONS}. */
    EARLIEST_RESET(11, "groups without an offset that start at the first record after a failover or restore"),
    STORE_MARKER(11, "the marker that finds brokers which share no remote storage"),
    /** A broker whose files are marked as a copy raises the metadata version itself. */
    COPY_RESTORES(11, "`cluster restore-files`"),
    /** A restore of the metadata sets the pause at any version, like {@link #PAUSED_DELETIONS}. */
    PAUSED_SCHEMA_IDS(11, "no new schema ids if a mirror leaves schemas behind");

    private final int version;
    private final String description;

    Feature(int version, String description) {
        this.version = version;
        this.description = description;
    }

    /** Returns the first metadata version that has this feature. */
    public int version() {
        return version;
    }

    /** Returns the Markdown text that lists this feature in the manual's table of versions. */
    public String description() {
        return description;
    }

    public boolean isSupportedAt(int metadataVersion) {
        return metadataVersion >= version;
    }
}
