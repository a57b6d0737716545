package io.lograft.model;

/** The kinds of finding about a cluster. Later versions may add more. */
public enum Problem {
    NO_CONTROLLER,
    BROKER_NOT_LIVE,
    DIRECTORY_OFFLINE,
    DIRECTORY_FULL,
    /** A partition has no leader. */
    OFFLINE,
    /** A partition refuses records with acks=all. */
    BELOW_MINIMUM,
    UNDER_REPLICATED,
    /** The metadata quorum has fewer voters than it should. */
    VOTER_MISSING,
    /** Kafka clients cannot reach a broker that leads partitions. */
    LEADER_UNREACHABLE,
    /** A live broker or one of its log directories is sick, or on probation. */
    BROKER_SICK,
    /** A live broker does not answer other brokers. */
    BROKER_SILENT,
    /** A voter is silent or stalled, or has lost its metadata directory. */
    VOTER_UNAVAILABLE,
    CLOCK_WRONG,
    /** A replica has damaged records that are not repaired yet. */
    DAMAGED,
    /** Readers need an object that is missing or damaged in remote storage. */
    REMOTE_OBJECT_LOST,
    /** A broker cannot use remote storage. */
    REMOTE_STORAGE_FAILING,
    /** The metadata name a leader whose replica does not act as one. */
    LEADER_NOT_SERVING,
    /** Writes to a partition keep failing or waiting through the cluster's fault. */
    WRITES_FAILING,
    /** Reads of a partition keep failing or waiting through the cluster's fault. */
    READS_FAILING,
    /** Requests to a coordinator of groups keep failing or waiting through the cluster's fault. */
    GROUPS_FAILING,
    /** Requests to a coordinator of transactions keep failing or waiting through the cluster's fault. */
    TRANSACTIONS_FAILING,
    /** The state of a queue cannot be loaded or stored. */
    QUEUES_FAILING,
    /** Requests keep failing or waiting at a broker, outside of its own partitions. */
    REQUESTS_FAILING,
    /** A broker is at {@code max.producer.states}, and refuses new producers. */
    PRODUCERS_REFUSED,
    /** Another limit that all clients of a broker share keeps refusing them. */
    LIMIT_REFUSING,
    UPLOADS_BEHIND,
    BACKUPS_BEHIND,
    RETENTION_BEHIND,
    /** Retention and other deletions wait for an operator, as after a restore of the metadata. */
    DELETIONS_PAUSED,
    COMPACTION_BEHIND,
    /** A running mirror copies nothing of a partition, or no longer copies offsets, topics or ACLs. */
    MIRROR_STALLED,
    /** A mirror does not copy a partition or a topic that it selects, until an operator decides. */
    MIRROR_FAILED,
    /** A mirror copies, but is far behind its source. */
    MIRROR_BEHIND,
    SCRUB_BEHIND,
    /** Replicas are moving, or should move and cannot. */
    MOVING,
    UNCLEAN_LEADER,
    SINGLE_VOTER,
    /** A certificate expires soon, an ACL can never match, or the like. */
    SECURITY,
    /** A broker's file has a default for topics that does not apply, because other brokers' files differ. */
    FILES_DIFFER,
    /** Some voters have other metadata than the controller. */
    VOTERS_DIFFER,
    /** The metadata is older than the logs of some brokers, as after the restore of an old backup. */
    METADATA_OUTDATED,
    /** The settings that apply to a topic contradict each other, which a changed file of a broker can cause. */
    SETTINGS_CONFLICT,
    /** A Kafka Streams application cannot start until an operator resets or releases it, as after a failover. */
    STREAMS_WAITING,
    /** The schema registry refuses new schemas until an operator allows them, because records may name ids that it lacks. */
    SCHEMA_IDS_PAUSED,
    /** The metadata version has not risen yet, so the protections of the latest one are off. */
    UPGRADE_UNFINISHED;

    /** Returns true if a cluster is still healthy with a finding of this kind. */
    public boolean isNote() {
        return switch (this) {
            case MIRROR_BEHIND,
                    SCRUB_BEHIND,
                    MOVING,
                    UNCLEAN_LEADER,
                    SINGLE_VOTER,
                    SECURITY,
                    FILES_DIFFER,
                    STREAMS_WAITING,
                    SCHEMA_IDS_PAUSED,
                    UPGRADE_UNFINISHED -> true;
            default -> false;
        };
    }
}
