package io.lograft.metadata.command;

import io.lograft.access.AccessEntry;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A request to change the cluster metadata, as stored in the Raft log. Each voter turns it into {@link MetadataRecord}s
 * and a {@link MetadataCommandReply}.
 */
public sealed interface MetadataCommand {

    /**
     * Returns the version of the newest {@link Feature} that this command needs, or else the first version. The controller
     * rejects the command while the cluster's version is lower.
     */
    default int neededVersion() {
        return MetadataVersion.FIRST;
    }

    /** Changes nothing; its reply shows that everything before it is committed. */
    record NoOp() implements MetadataCommand {}

    /** Initializes a new cluster with its id. The first controller sends it. Refused once the cluster has an id. */
    record FormCluster(String clusterId, int metadataVersion) implements MetadataCommand {}

    /** Raises the cluster's {@link MetadataVersion}, which can never be lowered. */
    record RaiseMetadataVersion(int version, boolean isNewCluster) implements MetadataCommand {}

    /** Removes the registration of a broker that is gone for good; refused while it is live or has replicas. */
    record ForgetBroker(BrokerRef broker) implements MetadataCommand {}

    /** Stores a broker's advertised Kafka addresses, one for each of its listeners, in order. */
    record AnnounceKafkaAddresses(BrokerRef broker, List<BrokerAddress> addresses) implements MetadataCommand {
        public AnnounceKafkaAddresses {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * Registers a broker process and gives it a new broker epoch. The broker stays fenced until {@link UnfenceBroker}.
     *
     * @param incarnation the random id of the process
     * @param clusterId the cluster id in the broker's directories; empty if they are new
     * @param directories the usable log directories
     * @param isComplete true if these are all configured directories. A missing one was then removed permanently, and
     *     its replicas are refilled elsewhere. Otherwise it may come back
     * @param replaceLive true if the controller knows that the previous process with this id is gone. Otherwise the
     *     registration is refused while that process is unfenced
     */
    record RegisterBroker(
            BrokerId id,
            UUID incarnation,
            String clusterId,
            BrokerAddress address,
            List<DirectoryId> directories,
            boolean isComplete,
            boolean replaceLive)
            implements MetadataCommand {
        public RegisterBroker {
            directories = directories.stream().sorted().distinct().toList();
        }
    }

    /**
     * Unfences a registered broker that has recovered its logs. Its lost replicas leave the ISRs and eligible sets in
     * the same change.
     */
    record UnfenceBroker(BrokerRef broker, List<LostReplica> lost) implements MetadataCommand {
        public UnfenceBroker {
            lost = List.copyOf(lost);
        }
    }

    /**
     * Reports the lost replicas that do not fit into {@link UnfenceBroker}, ahead of that command. The broker stays
     * fenced, so no partition relies on a replica that is not reported yet.
     */
    record ReportLogs(BrokerRef broker, List<LostReplica> lost) implements MetadataCommand {
        public ReportLogs {
            lost = List.copyOf(lost);
        }

        @Override
        public int neededVersion() {
            return Feature.LOG_REPORTS.version();
        }
    }

    /**
     * Reports the state of a registered broker's log directories.
     *
     * @param failed the directories that are unusable until the broker restarts
     * @param full the directories that currently reject writes
     */
    record ReportDirectories(BrokerRef broker, List<DirectoryId> failed, List<DirectoryId> full)
            implements MetadataCommand {
        public ReportDirectories {
            failed = failed.stream().sorted().distinct().toList();
            full = full.stream().sorted().distinct().toList();
        }
    }

    /** Records which log directories hold a broker's replicas. The assignments are decided independently, in order. */
    record AssignDirectories(BrokerRef broker, List<DirectoryAssignment> assignments) implements MetadataCommand {
        public AssignDirectories {
            assignments = List.copyOf(assignments);
        }
    }

    /** Takes brokers out of all in-sync sets and leaderships; those that registered again since are left alone. */
    record FenceBrokers(List<BrokerRef> brokers) implements MetadataCommand {
        public FenceBrokers {
            brokers = List.copyOf(brokers);
        }
    }

    /**
     * Moves all leaderships away from a broker, and keeps it out of ISRs until it registers again.
     *
     * @param onlyIfSafe refuse if a partition would be left without a leader or below its minimum ISR. True for an
     *     operator's request, and false for a broker that is shutting down anyway
     */
    record DrainBroker(BrokerRef broker, boolean onlyIfSafe) implements MetadataCommand {
        /** Drains a broker unconditionally, for its shutdown. */
        public static DrainBroker forShutdown(BrokerRef broker) {
            return new DrainBroker(broker, false);
        }
    }

    /** Lets a drained broker lead partitions and join ISRs again. */
    record UndrainBroker(BrokerRef broker) implements MetadataCommand {}

    /**
     * Creates a topic.
     *
     * @param id a random id, generated by the broker that received the request
     * @param partitionCount 0 for the default
     * @param replicationFactor 0 for the default, capped at the number of live brokers
     * @param placementSeed a random value that rotates the placement, so that topics do not all start at the same
     *     broker
     * @param validateOnly reply as if the topic were created, but change nothing
     * @param isAutomatic no user has asked for the topic, so it must not take the name of one that can be restored
     */
    record CreateTopic(
            TopicId id,
            String name,
            int partitionCount,
            int replicationFactor,
            SortedMap<String, String> configs,
            TopicDefaults defaults,
            long placementSeed,
            boolean internal,
            boolean validateOnly,
            boolean isAutomatic)
            implements MetadataCommand {
        public CreateTopic {
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }

        /** Creates a topic for the records of applications. */
        public static CreateTopic ofUserTopic(
                TopicId id,
                String name,
                int partitionCount,
                int replicationFactor,
                SortedMap<String, String> configs,
                TopicDefaults defaults,
                long placementSeed) {
            return new CreateTopic(
                    id, name, partitionCount, replicationFactor, configs, defaults, placementSeed, false, false, false);
        }

        /** Creates a topic for the cluster's own use. */
        public static CreateTopic ofInternalTopic(
                TopicId id,
                String name,
                int partitionCount,
                int replicationFactor,
                SortedMap<String, String> configs,
                TopicDefaults defaults,
                long placementSeed) {
            return new CreateTopic(
                    id, name, partitionCount, replicationFactor, configs, defaults, placementSeed, true, false, false);
        }

        public CreateTopic automatic() {
            return new CreateTopic(
                    id,
                    name,
                    partitionCount,
                    replicationFactor,
                    configs,
                    defaults,
                    placementSeed,
                    internal,
                    validateOnly,
                    true);
        }

        @Override
        public int neededVersion() {
            return isAutomatic ? Feature.AUTOMATIC_CREATIONS.version() : MetadataVersion.FIRST;
        }
    }

    /** Deletes a topic. If an id is given, both name and id must match. */
    record DeleteTopic(String name, Optional<TopicId> id) implements MetadataCommand {}

    /**
     * Raises the number of partitions of a topic; the new ones get as many replicas as the others.
     *
     * @param partitionCount the number that the topic has afterwards
     * @param placementSeed random, as for a new topic
     * @param timeMs set by the controller; 0 in old logs
     */
    record AddPartitions(String name, int partitionCount, long placementSeed, long timeMs) implements MetadataCommand {

        public AddPartitions withTime(long wallMs) {
            return new AddPartitions(name, partitionCount, placementSeed, wallMs);
        }
    }

    /** Starts adding replicas to topics that were created with too few because brokers were down. */
    record AddMissingReplicas() implements MetadataCommand {}

    /**
     * Creates a topic with a manual replica assignment.
     *
     * @param topic has 0 for both counts, which follow from the assignment
     * @param replicas the replicas of each partition, with the preferred leader first
     */
    record PlaceTopic(CreateTopic topic, List<List<BrokerId>> replicas) implements MetadataCommand {
        public PlaceTopic {
            replicas = replicas.stream().map(List::copyOf).toList();
        }
    }

    /** Adds partitions with a manual replica assignment. {@code replicas} covers only the new partitions. */
    record PlacePartitions(AddPartitions partitions, List<List<BrokerId>> replicas) implements MetadataCommand {
        public PlacePartitions {
            replicas = replicas.stream().map(List::copyOf).toList();
        }
    }

    /**
     * Changes settings of a topic.
     *
     * @param set new values by key
     * @param remove the keys to remove
     * @param validateOnly reply as if they were changed, but change nothing
     */
    record AlterTopic(String name, SortedMap<String, String> set, SortedSet<String> remove, boolean validateOnly)
            implements MetadataCommand {
        public AlterTopic {
            set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
            remove = Collections.unmodifiableSortedSet(new TreeSet<>(remove));
        }
    }

    /**
     * Several commands about topics in one entry of the log; each is decided by itself, in the order of the list.
     *
     * @param changes either deletions only, or commands that create topics, add partitions, alter settings of topics or
     *     elect leaders
     */
    record ChangeTopics(List<MetadataCommand> changes) implements MetadataCommand {
        public ChangeTopics {
            changes = List.copyOf(changes);
        }

        @Override
        public int neededVersion() {
            return changes.stream().mapToInt(MetadataCommand::neededVersion).reduce(MetadataVersion.FIRST, Math::max);
        }
    }

    /**
     * Changes settings of brokers or of a group, as {@link AlterTopic} does for a topic.
     *
     * @param set new values by key
     * @param remove the keys to remove
     * @param validateOnly reply as if they were changed, but change nothing
     */
    record AlterSettings(
            SettingsOwner owner, SortedMap<String, String> set, SortedSet<String> remove, boolean validateOnly)
            implements MetadataCommand {

        public AlterSettings {
            set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
            remove = Collections.unmodifiableSortedSet(new TreeSet<>(remove));
        }

        @Override
        public int neededVersion() {
            return set.keySet().stream()
                    .flatMap(key -> featureOf(key).stream())
                    .mapToInt(Feature::version)
                    .reduce(MetadataVersion.FIRST, Math::max);
        }

        /** Returns the feature that the setting of a broker or group with this key belongs to, if any. */
        public static Optional<Feature> featureOf(String key) {
            if (key.equals(OperationsSettingTable.SCHEMA_IDS_PAUSED.key())) {
                return Optional.of(Feature.PAUSED_SCHEMA_IDS);
            }
            if (key.equals(ReplicationSettingTable.BROKER_PARTITIONS_MAX.key())) {
                return Optional.of(Feature.REPLICA_LIMITS);
            }
            return key.equals(GroupSettingTable.EARLIEST_RESET.key())
                    ? Optional.of(Feature.EARLIEST_RESET)
                    : Optional.empty();
        }
    }

    /** Atomically removes some access entries (such as ACLs, passwords and quotas) by key, and then stores others. */
    record AlterAccess(List<AccessEntry> put, List<AccessEntry> remove) implements MetadataCommand {
        public AlterAccess {
            put = List.copyOf(put);
            remove = List.copyOf(remove);
        }
    }

    /** Changes a mirror, or the link of one of its topics. */
    record AlterMirror(MirrorChange change) implements MetadataCommand {}

    /** Changes in-sync sets; each proposal is decided by itself, in the order of the list. */
    record AlterIsr(List<IsrProposal> proposals) implements MetadataCommand {
        public AlterIsr {
            proposals = List.copyOf(proposals);
        }
    }

    /**
     * Commits an upload by advancing the partition's manifest pointer to the next generation. Sent by the leader.
     * Idempotent.
     */
    record CommitRemoteLog(BrokerRef leader, int leaderEpoch, MetadataRecord.RemoteLogRecord log)
            implements MetadataCommand {}

    /** Confirms that the leader of a sealed partition has uploaded its whole log. Idempotent. */
    record ConfirmTail(BrokerRef leader, int leaderEpoch, PartitionId partition) implements MetadataCommand {}

    /**
     * Takes the objects of a deleted topic one step towards their deletion. May be repeated.
     *
     * @param timeMs the sender's time for {@link Step#DATED}, else 0
     */
    record AdvanceDeletedTopic(TopicId id, Step step, long timeMs) implements MetadataCommand {
        /** The states that a deleted topic reaches, in this order. */
        public enum Step {
            DATED,
            PURGING,
            PURGED
        }
    }

    /** Brings a deleted topic, or a part of a lost cluster, back from remote storage. */
    record RestoreFromStorage(RestoreStep step) implements MetadataCommand {
        @Override
        public int neededVersion() {
            return step instanceof RestoreStep.SkipLost || step instanceof RestoreStep.SetSchemaIdFloor
                    ? Feature.COPY_RESTORES.version()
                    : MetadataVersion.FIRST;
        }
    }

    /** Names an object that a broker has written as the marker of remote storage, unless another marker binds it. */
    record NameStoreMarker(MetadataRecord.StoreMarkerRecord marker) implements MetadataCommand {
        @Override
        public int neededVersion() {
            return Feature.STORE_MARKER.version();
        }
    }

    /** Reserves a block of producer ids for one broker. */
    record AllocateProducerIds(BrokerRef broker, int count) implements MetadataCommand {}

    /**
     * Returns leadership to the first replica in assignment where that is in sync; at most {@code partitionsMax}
     * partitions. Only old logs have it, because {@link ElectLeaders} has replaced it.
     */
    record ElectPreferredLeaders(int partitionsMax) implements MetadataCommand {}

    /**
     * Transfers leaderships at the request of the current leaders. The requests are decided independently, in order.
     */
    record HandOverLeadership(List<HandOverRequest> requests) implements MetadataCommand {
        public HandOverLeadership {
            requests = List.copyOf(requests);
        }
    }

    /**
     * Starts, changes or cancels partition reassignments. The targets are decided independently, in order.
     *
     * @param throttleBytesPerSecond see {@link Reassignment}
     * @param validateOnly reply as if they were applied, but change nothing
     */
    record ReassignPartitions(List<PartitionTarget> targets, long throttleBytesPerSecond, boolean validateOnly)
            implements MetadataCommand {
        public ReassignPartitions {
            targets = List.copyOf(targets);
        }
    }

    /**
     * A follower's report that its leader lacks committed records, because the leader has told it to truncate below its
     * high watermark.
     */
    record ReportMissingRecords(PartitionId partition, BrokerRef follower, int leaderEpoch, long highWatermark)
            implements MetadataCommand {}

    /** A request for elections; each partition is decided by itself, in the order of the list. */
    record ElectLeaders(List<PartitionId> partitions, PartitionElectionKind election) implements MetadataCommand {
        public ElectLeaders {
            partitions = List.copyOf(partitions);
        }
    }

    /** The commands by which a cluster heals and balances itself. */
    sealed interface HealingCommand extends MetadataCommand {}

    /** Begins, redirects or cancels moves for the controller; each is decided by itself, in the order of the list. */
    record MoveReplicas(List<PlannedMove> moves) implements HealingCommand {
        public MoveReplicas {
            moves = List.copyOf(moves);
        }
    }

    /**
     * Stores what the controller sees of a broker, as {@link HealingState.Observed}.
     *
     * @param timeMs becomes the time of the broker's failure, or of a directory's, unless an earlier one is stored
     */
    record ObserveBroker(BrokerId broker, long timeMs, boolean isFilling, String obstacle) implements HealingCommand {}

    /** Announces a broker's maintenance until that time, or ends it with 0. */
    record SetMaintenance(BrokerId broker, long untilMs) implements HealingCommand {}

    /** Records which voter a broker stands in for, so that any later controller can give the vote back. */
    record SetStandIn(BrokerId broker, Optional<BrokerId> standsInFor) implements HealingCommand {}

    /** Starts removing a broker from the cluster. An empty order cancels the removal. */
    record RetireBroker(BrokerId broker, Optional<Retirement> order) implements HealingCommand {}

    /** Replaces the verdicts on a broker's health, and moves all leaderships and ISRs accordingly in the same step. */
    record JudgeBroker(BrokerRef broker, List<HealthVerdict> verdicts) implements MetadataCommand {
        public JudgeBroker {
            verdicts = List.copyOf(verdicts);
        }
    }
}
