package io.lograft.metadata.command;

import io.lograft.access.AccessEntry;
import io.lograft.metadata.setting.BalanceSettingTable;
import io.lograft.metadata.setting.HealthSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.PolicySettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** A wish for a change of the metadata, as it stands in the log. The reply has its outcome. */
public sealed interface MetadataCommand {

    /**
     * The {@link MetadataVersion} from which on all voters know this command; the controller takes none that is later.
     */
    default int neededVersion() {
        return MetadataVersion.FIRST;
    }

    /** Changes nothing; its reply shows that everything before it is committed. */
    record NoOp() implements MetadataCommand {}

    /** Makes an empty quorum a cluster; sent by the first controller. Refused once the cluster has an id. */
    record FormCluster(String clusterId, int metadataVersion) implements MetadataCommand {}

    /** The cluster goes on with a later {@link MetadataVersion}; never back to an earlier one. */
    record RaiseMetadataVersion(int version, boolean isNewCluster) implements MetadataCommand {
        /** An operator's upgrade. */
        public RaiseMetadataVersion(int version) {
            this(version, false);
        }
    }

    /** Removes the registration of a broker that is gone for good; refused while it is live or has replicas. */
    record ForgetBroker(BrokerRef broker) implements MetadataCommand {
        @Override
        public int neededVersion() {
            return Feature.FORGET_BROKER.version();
        }
    }

    /**
     * Where clients that speak Kafka's protocol reach a broker: an address for each of its listeners, in their order.
     */
    record AnnounceKafkaAddresses(BrokerRef broker, List<BrokerAddress> addresses) implements MetadataCommand {
        public AnnounceKafkaAddresses {
            addresses = List.copyOf(addresses);
        }

        @Override
        public int neededVersion() {
            return Feature.KAFKA_ADDRESSES.version();
        }
    }

    /**
     * A broker process announces itself, and gets a new broker epoch; it is fenced until {@link UnfenceBroker}.
     *
     * @param incarnation random id of the process
     * @param clusterId the cluster id in the broker's directories; empty where they are new
     * @param directories log directories that are usable
     * @param isComplete whether these are all that are configured: one that was there before and is missing was taken
     *     away for good, and its replicas are refilled elsewhere. Otherwise it may come back
     * @param replaceLive whether the controller knows that the process that holds the id is gone: without it a
     *     registration of an id that another unfenced process has is refused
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

        /** With all its directories. */
        public RegisterBroker(
                BrokerId id,
                UUID incarnation,
                String clusterId,
                BrokerAddress address,
                List<DirectoryId> directories,
                boolean replaceLive) {
            this(id, incarnation, clusterId, address, directories, true, replaceLive);
        }
    }

    /**
     * A registered broker has recovered its logs and asks to take part. The replicas named leave the in-sync and the
     * eligible sets in the same change.
     */
    record UnfenceBroker(BrokerRef broker, List<LostReplica> lost) implements MetadataCommand {
        public UnfenceBroker {
            lost = List.copyOf(lost);
        }
    }

    /**
     * A registered broker tells how its log directories are.
     *
     * @param failed can be used no more until its process is another one
     * @param full take no records now
     */
    record ReportDirectories(BrokerRef broker, List<DirectoryId> failed, List<DirectoryId> full)
            implements MetadataCommand {
        public ReportDirectories {
            failed = failed.stream().sorted().distinct().toList();
            full = full.stream().sorted().distinct().toList();
        }
    }

    /** A broker tells in which directories its replicas are from now on; each is decided by itself, in this order. */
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
     * Moves leadership away from a broker, and lets it into no in-sync set any more until it registers again.
     *
     * @param onlyIfSafe refuse where a partition would be left without a leader or below its minimum. A broker that
     *     stops asks without, as it stops in any case; an operator asks with
     */
    record DrainBroker(BrokerRef broker, boolean onlyIfSafe) implements MetadataCommand {
        /** For a broker that stops. */
        public DrainBroker(BrokerRef broker) {
            this(broker, false);
        }
    }

    /** Lets a drained broker take part again. */
    record UndrainBroker(BrokerRef broker) implements MetadataCommand {
        @Override
        public int neededVersion() {
            return Feature.UNDRAIN.version();
        }
    }

    /**
     * Makes a topic.
     *
     * @param id random, made by the broker that was asked
     * @param partitionCount 0: as in the defaults
     * @param replicationFactor 0: as in the defaults, or the number of live brokers where that is less
     * @param placementSeed random; turns the placement, so that topics do not all start at the same broker
     * @param validateOnly answer as if the topic were made, but change nothing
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
            boolean validateOnly)
            implements MetadataCommand {
        public CreateTopic {
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }
    }

    /** Removes a topic; where an id is given, only the topic that has both. */
    record DeleteTopic(String name, Optional<TopicId> id) implements MetadataCommand {}

    /**
     * Raises the number of partitions of a topic; the new ones get as many replicas as the others.
     *
     * @param partitionCount the number that the topic has afterwards
     * @param placementSeed random, as for a new topic
     * @param timeMs set by the controller from {@link Feature#TOPIC_GROWTH} on, else 0
     */
    record AddPartitions(String name, int partitionCount, long placementSeed, long timeMs) implements MetadataCommand {
        public AddPartitions(String name, int partitionCount, long placementSeed) {
            this(name, partitionCount, placementSeed, 0);
        }

        public AddPartitions at(long wallMs) {
            return new AddPartitions(name, partitionCount, placementSeed, wallMs);
        }
    }

    /** Begins to give topics the replicas that they did not get as brokers were down when they were made. */
    record AddMissingReplicas() implements MetadataCommand {
        @Override
        public int neededVersion() {
            return Feature.TOPIC_GROWTH.version();
        }
    }

    /**
     * Makes a topic whose replicas are on brokers that the client chose.
     *
     * @param topic with 0 for both counts, which follow from the replicas
     * @param replicas of each partition, the preferred leader first
     */
    record PlaceTopic(CreateTopic topic, List<List<BrokerId>> replicas) implements MetadataCommand {
        public PlaceTopic {
            replicas = replicas.stream().map(List::copyOf).toList();
        }

        @Override
        public int neededVersion() {
            return Feature.REPLICA_ASSIGNMENTS.version();
        }
    }

    /** The same for partitions that are added to a topic; {@code replicas} of these only. */
    record PlacePartitions(AddPartitions partitions, List<List<BrokerId>> replicas) implements MetadataCommand {
        public PlacePartitions {
            replicas = replicas.stream().map(List::copyOf).toList();
        }

        @Override
        public int neededVersion() {
            return Feature.REPLICA_ASSIGNMENTS.version();
        }
    }

    /**
     * Changes settings of a topic.
     *
     * @param set new values by key
     * @param remove keys whose settings are taken away
     * @param validateOnly answer as if they were changed, but change nothing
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
            return changes.stream()
                    .mapToInt(MetadataCommand::neededVersion)
                    .reduce(Feature.BATCHED_TOPIC_CHANGES.version(), Math::max);
        }
    }

    /**
     * Changes settings of brokers or of a group, as {@link AlterTopic} does for a topic.
     *
     * @param set new values by key
     * @param remove keys whose settings are taken away
     * @param validateOnly answer as if they were changed, but change nothing
     */
    record AlterSettings(
            SettingsOwner owner, SortedMap<String, String> set, SortedSet<String> remove, boolean validateOnly)
            implements MetadataCommand {
        private static final Set<String> RACK_AND_LOGGING_KEYS = Set.of(
                OperationsSettingTable.RACK.key(),
                OperationsSettingTable.LOGGING_LEVEL.key(),
                OperationsSettingTable.LOGGING_FORMAT.key());

        public AlterSettings {
            set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
            remove = Collections.unmodifiableSortedSet(new TreeSet<>(remove));
        }

        @Override
        public int neededVersion() {
            return set.keySet().stream()
                    .mapToInt(key -> featureOf(key).version())
                    .reduce(Feature.DYNAMIC_SETTINGS.version(), Math::max);
        }

        private static Feature featureOf(String key) {
            if (HealthSettingTable.has(key)) {
                return Feature.BROKER_HEALTH;
            }
            if (PolicySettingTable.has(key)) {
                return Feature.TOPIC_POLICIES;
            }
            if (BalanceSettingTable.has(key)) {
                return Feature.HEALING;
            }
            return RACK_AND_LOGGING_KEYS.contains(key) ? Feature.RACKS_AND_LOGGING : Feature.DYNAMIC_SETTINGS;
        }
    }

    /** Removes entries about access by their keys, then puts others; all or nothing. */
    record AlterAccess(List<AccessEntry> put, List<AccessEntry> remove) implements MetadataCommand {
        public AlterAccess {
            put = List.copyOf(put);
            remove = List.copyOf(remove);
        }

        @Override
        public int neededVersion() {
            return Feature.ACCESS_CONTROL.version();
        }
    }

    /** Changes a mirror, or the link of one of its topics. */
    record AlterMirror(MirrorChange change) implements MetadataCommand {
        @Override
        public int neededVersion() {
            return switch (change) {
                case MirrorChange.OfStandby any -> Feature.STANDBY_MIRRORS.version();
                case MirrorChange.OfProgress any -> Feature.MIRROR_PROGRESS.version();
                default -> Feature.MIRRORS.version();
            };
        }
    }

    /** Changes in-sync sets; each proposal is decided by itself, in the order of the list. */
    record AlterIsr(List<IsrProposal> proposals) implements MetadataCommand {
        public AlterIsr {
            proposals = List.copyOf(proposals);
        }
    }

    /** A leader moves its partition's pointer into remote storage to the next generation. May be repeated. */
    record CommitRemoteLog(BrokerRef leader, int leaderEpoch, MetadataRecord.RemoteLogRecord log)
            implements MetadataCommand {
        @Override
        public int neededVersion() {
            return Feature.REMOTE_STORAGE.version();
        }
    }

    /** The leader of a sealed partition has uploaded its whole log. May be repeated. */
    record ConfirmTail(BrokerRef leader, int leaderEpoch, PartitionId partition) implements MetadataCommand {
        @Override
        public int neededVersion() {
            return Feature.SEALED_TOPICS.version();
        }
    }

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

        @Override
        public int neededVersion() {
            return Feature.REMOTE_STORAGE.version();
        }
    }

    /** Brings a deleted topic, or a part of a lost cluster, back from remote storage. */
    record RestoreFromStorage(RestoreStep step) implements MetadataCommand {
        @Override
        public int neededVersion() {
            List<MetadataRecord.DeletedTopicRecord> topics = switch (step) {
                case RestoreStep.Create create -> List.of(create.topic());
                case RestoreStep.Adopt adopt -> adopt.deletedTopics();
                default -> List.of();
            };
            if (step instanceof RestoreStep.AdoptReplicas
                    || topics.stream()
                            .map(shape -> shape.topic().growth())
                            .anyMatch(growth -> !growth.offsetGaps().isEmpty()
                                    || !growth.renamedEpochs().isEmpty())) {
                return Feature.OFFSET_JUMPS.version();
            }
            boolean hasNameOrTime = step instanceof RestoreStep.Undelete undelete
                    && (!undelete.newName().isEmpty() || undelete.timeMs() != 0);
            return hasNameOrTime ? Feature.RESTORE_EPOCHS.version() : Feature.REMOTE_STORAGE.version();
        }
    }

    /** Reserves a block of producer ids for one broker. */
    record AllocateProducerIds(BrokerRef broker, int count) implements MetadataCommand {}

    /**
     * Returns leadership to the first replica in assignment where that is in sync; at most {@code partitionsMax}
     * partitions.
     */
    record ElectPreferredLeaders(int partitionsMax) implements MetadataCommand {}

    /**
     * Leaders ask that others lead in their place; each request is decided by itself, in the order of the list. The
     * request says why only to people.
     */
    record HandOverLeadership(List<HandOverRequest> requests) implements MetadataCommand {
        public HandOverLeadership {
            requests = List.copyOf(requests);
        }
    }

    /**
     * Gives partitions other replicas; each target is decided by itself, in the order of the list.
     *
     * @param throttleBytesPerSecond see {@link Reassignment}
     * @param validateOnly answer as if they were given, but change nothing
     */
    record ReassignPartitions(List<PartitionTarget> targets, long throttleBytesPerSecond, boolean validateOnly)
            implements MetadataCommand {
        public ReassignPartitions {
            targets = List.copyOf(targets);
        }
    }

    /** An operator's request for elections; each partition is decided by itself, in the order of the list. */
    record ElectLeaders(List<PartitionId> partitions, ElectionKind election) implements MetadataCommand {
        public ElectLeaders {
            partitions = List.copyOf(partitions);
        }
    }

    /** The commands by which a cluster heals and balances itself. */
    sealed interface OfHealing extends MetadataCommand {
        @Override
        default int neededVersion() {
            return Feature.HEALING.version();
        }
    }

    /** Begins, redirects or cancels moves for the controller; each is decided by itself, in the order of the list. */
    record MoveReplicas(List<PlannedMove> moves) implements OfHealing {
        public MoveReplicas {
            moves = List.copyOf(moves);
        }
    }

    /**
     * Stores what the controller sees of a broker, as {@link HealingState.Observed}.
     *
     * @param timeMs becomes the time of the broker's failure, or of a directory's, unless an earlier one is stored
     */
    record ObserveBroker(BrokerId broker, long timeMs, boolean isFilling, String obstacle) implements OfHealing {}

    /** Announces a broker's maintenance until that time, or ends it with 0. */
    record SetMaintenance(BrokerId broker, long untilMs) implements OfHealing {}

    /** Stores whose vote a broker holds, so that any controller can give it back. */
    record SetStandIn(BrokerId broker, Optional<BrokerId> standsInFor) implements OfHealing {
        @Override
        public int neededVersion() {
            return Feature.LENT_VOTES.version();
        }
    }

    /** Orders that a broker leaves the cluster. An empty order takes that back. */
    record RetireBroker(BrokerId broker, Optional<Retirement> order) implements OfHealing {}

    /** Replaces the verdicts on a broker's health, and moves all leaderships and ISRs accordingly in the same step. */
    record JudgeBroker(BrokerRef broker, List<HealthVerdict> verdicts) implements MetadataCommand {
        public JudgeBroker {
            verdicts = List.copyOf(verdicts);
        }

        @Override
        public int neededVersion() {
            return Feature.BROKER_HEALTH.version();
        }
    }
}
