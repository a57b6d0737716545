package io.lograft.metadata.command;

import io.lograft.access.AccessEntry;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A change of the metadata: the complete new state of one entity, or its removal. An image is the list of its records;
 * in the order of their keys they can be applied to an empty image.
 */
public sealed interface MetadataRecord {

    /**
     * The key under which the entity is stored. ASCII; byte order of the keys is an order in which the records can be
     * applied (a topic comes before its partitions).
     */
    String key();

    /** A record that takes an entity away. */
    sealed interface Removal extends MetadataRecord {
        /** Keys of everything that is no more. */
        List<String> removedKeys();
    }

    /** Identity of the cluster and the version of commands and records that all voters know. */
    record ClusterRecord(String clusterId, int metadataVersion, boolean healsByDefault) implements MetadataRecord {
        /** A cluster that was founded before clusters could heal, or does not have that version yet. */
        public ClusterRecord(String clusterId, int metadataVersion) {
            this(clusterId, metadataVersion, false);
        }

        @Override
        public String key() {
            return "cluster";
        }
    }

    /** First producer id that is not allocated. */
    record ProducerIdsRecord(long nextProducerId) implements MetadataRecord {
        @Override
        public String key() {
            return "producer-ids";
        }
    }

    /**
     * A broker's registration.
     *
     * @param epoch log index of the registration
     * @param incarnation random id of the process
     * @param fenced leads nothing and is in no in-sync set that has a live member
     * @param draining stops in an orderly way; stays set after it is fenced, until it registers again
     * @param lastUnfencedEpoch the greatest of its epochs that was ever unfenced, -1 for none; a directory that is
     *     older holds an old copy
     * @param kafkaAddresses one for each of its listeners for Kafka's protocol, in their order
     */
    record BrokerRecord(
            BrokerId id,
            long epoch,
            UUID incarnation,
            BrokerAddress address,
            BrokerDirectories directories,
            boolean fenced,
            boolean draining,
            long lastUnfencedEpoch,
            List<BrokerAddress> kafkaAddresses,
            HealingState healing)
            implements MetadataRecord {
        public BrokerRecord {
            kafkaAddresses = List.copyOf(kafkaAddresses);
        }

        /** A broker of which the controller has nothing to remember. */
        public BrokerRecord(
                BrokerId id,
                long epoch,
                UUID incarnation,
                BrokerAddress address,
                BrokerDirectories directories,
                boolean fenced,
                boolean draining,
                long lastUnfencedEpoch,
                List<BrokerAddress> kafkaAddresses) {
            this(
                    id,
                    epoch,
                    incarnation,
                    address,
                    directories,
                    fenced,
                    draining,
                    lastUnfencedEpoch,
                    kafkaAddresses,
                    HealingState.NONE);
        }

        /** A broker that has not told of such listeners. */
        public BrokerRecord(
                BrokerId id,
                long epoch,
                UUID incarnation,
                BrokerAddress address,
                BrokerDirectories directories,
                boolean fenced,
                boolean draining,
                long lastUnfencedEpoch) {
            this(id, epoch, incarnation, address, directories, fenced, draining, lastUnfencedEpoch, List.of());
        }

        @Override
        public String key() {
            return brokerKey(id);
        }
    }

    /** A broker is no part of the cluster any more. */
    record RemoveBrokerRecord(BrokerId id) implements Removal {
        @Override
        public String key() {
            return brokerKey(id);
        }

        @Override
        public List<String> removedKeys() {
            return List.of(key());
        }
    }

    /** The settings of brokers or of a group; never empty. */
    record SettingsRecord(SettingsOwner owner, SortedMap<String, String> configs) implements MetadataRecord {
        public SettingsRecord {
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }

        @Override
        public String key() {
            return settingsKey(owner);
        }
    }

    /** Nothing is set any more. */
    record RemoveSettingsRecord(SettingsOwner owner) implements Removal {
        @Override
        public String key() {
            return settingsKey(owner);
        }

        @Override
        public List<String> removedKeys() {
            return List.of(key());
        }
    }

    /** A topic without its partitions; the minimum and the flush mode are its own, whatever the brokers default to. */
    record TopicRecord(
            TopicId id,
            String name,
            int minInsyncReplicas,
            FlushMode flushMode,
            SortedMap<String, String> configs,
            boolean internal,
            TopicGrowth growth,
            int restoredEpoch,
            long restoredMs)
            implements MetadataRecord {
        /** A topic that was never restored. */
        public TopicRecord(
                TopicId id,
                String name,
                int minInsyncReplicas,
                FlushMode flushMode,
                SortedMap<String, String> configs,
                boolean internal,
                TopicGrowth growth) {
            this(id, name, minInsyncReplicas, flushMode, configs, internal, growth, 0, 0);
        }

        /** A topic that has not grown either. */
        public TopicRecord(
                TopicId id,
                String name,
                int minInsyncReplicas,
                FlushMode flushMode,
                SortedMap<String, String> configs,
                boolean internal) {
            this(id, name, minInsyncReplicas, flushMode, configs, internal, TopicGrowth.NONE);
        }

        public TopicRecord {
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }

        public TopicRecord with(SortedMap<String, String> otherConfigs, TopicGrowth otherGrowth) {
            return new TopicRecord(
                    id,
                    name,
                    minInsyncReplicas,
                    flushMode,
                    otherConfigs,
                    internal,
                    otherGrowth,
                    restoredEpoch,
                    restoredMs);
        }

        @Override
        public String key() {
            return topicKey(id);
        }
    }

    /**
     * A partition. All lists of brokers are in assignment order.
     *
     * @param isr the in-sync set; empty only where all its members were lost
     * @param eligible outside the in-sync set, but known to hold every committed record
     * @param lostMembers see {@link LostMember}; empty while there is a leader
     * @param leader broker id, {@link #NO_LEADER} for none
     * @param leaderEpoch rises with every start of a leadership; -1 before the first
     * @param partitionEpoch rises with every change
     * @param lastUncleanEpoch the last leader epoch whose leader was chosen outside both sets, -1 for none
     * @param reassignment empty where the replicas stay as they are
     * @param isPinned an operator chose its replicas, so the controller moves them only to heal or to decommission
     */
    record PartitionRecord(
            PartitionId id,
            List<ReplicaAssignment> replicas,
            List<BrokerId> isr,
            List<BrokerId> eligible,
            List<LostMember> lostMembers,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            int lastUncleanEpoch,
            Optional<Reassignment> reassignment,
            boolean isPinned)
            implements MetadataRecord {
        /** In place of a leader's id: there is none. */
        public static final int NO_LEADER = -1;

        public PartitionRecord {
            replicas = List.copyOf(replicas);
            isr = List.copyOf(isr);
            eligible = List.copyOf(eligible);
            lostMembers = List.copyOf(lostMembers);
        }

        /** A partition that is not pinned. */
        public PartitionRecord(
                PartitionId id,
                List<ReplicaAssignment> replicas,
                List<BrokerId> isr,
                List<BrokerId> eligible,
                List<LostMember> lostMembers,
                int leader,
                int leaderEpoch,
                int partitionEpoch,
                int lastUncleanEpoch,
                Optional<Reassignment> reassignment) {
            this(
                    id,
                    replicas,
                    isr,
                    eligible,
                    lostMembers,
                    leader,
                    leaderEpoch,
                    partitionEpoch,
                    lastUncleanEpoch,
                    reassignment,
                    false);
        }

        public PartitionRecord pinned() {
            return new PartitionRecord(
                    id,
                    replicas,
                    isr,
                    eligible,
                    lostMembers,
                    leader,
                    leaderEpoch,
                    partitionEpoch,
                    lastUncleanEpoch,
                    reassignment,
                    true);
        }

        @Override
        public String key() {
            return partitionKey(id);
        }
    }

    /** A topic and all its partitions are gone. */
    record RemoveTopicRecord(TopicId id, int partitionCount) implements Removal {
        @Override
        public String key() {
            return topicKey(id);
        }

        @Override
        public List<String> removedKeys() {
            List<String> keys = new ArrayList<>(partitionCount + 1);
            keys.add(topicKey(id));
            for (int partition = 0; partition < partitionCount; partition++) {
                keys.add(partitionKey(new PartitionId(id, partition)));
            }
            return keys;
        }
    }

    /** A rule, a password, a member of a role, a block or a quota. */
    record AccessRecord(AccessEntry entry) implements MetadataRecord {
        @Override
        public String key() {
            return entry.key();
        }
    }

    /** Such an entry is no more. */
    record RemoveAccessRecord(AccessEntry entry) implements Removal {
        @Override
        public String key() {
            return entry.key();
        }

        @Override
        public List<String> removedKeys() {
            return List.of(key());
        }
    }

    /** The records about mirrors. */
    sealed interface MirroringRecord extends MetadataRecord {}

    /** A mirror. */
    record MirrorRecord(Mirror mirror) implements MirroringRecord {
        @Override
        public String key() {
            return mirrorKey(mirror.name());
        }
    }

    /** A mirror is deleted. */
    record RemoveMirrorRecord(String name) implements MirroringRecord, Removal {
        @Override
        public String key() {
            return mirrorKey(name);
        }

        @Override
        public List<String> removedKeys() {
            return List.of(key(), mirrorProgressKey(name));
        }
    }

    /** The progress of a mirror. It is removed with its mirror. */
    record MirrorProgressRecord(MirrorProgress progress) implements MirroringRecord {
        @Override
        public String key() {
            return mirrorProgressKey(progress.mirror());
        }
    }

    /** The link of a topic. */
    record LinkRecord(TopicLink link) implements MirroringRecord {
        @Override
        public String key() {
            return linkKey(link.topic());
        }
    }

    /** A topic with a link is deleted. */
    record RemoveLinkRecord(TopicId topic) implements MirroringRecord, Removal {
        @Override
        public String key() {
            return linkKey(topic);
        }

        @Override
        public List<String> removedKeys() {
            return List.of(key());
        }
    }

    private static String mirrorKey(String name) {
        return "mirror/name/" + name;
    }

    private static String mirrorProgressKey(String name) {
        return "mirror/progress/" + name;
    }

    private static String linkKey(TopicId topic) {
        return "mirror/topic/" + topic;
    }

    /**
     * The pointer to a partition's manifest in remote storage. An upload counts only once this record names it. It
     * outlives its topic until the objects are deleted.
     *
     * @param generation rises by one with each commit, from 1
     * @param manifestKey empty if the partition has given up its objects
     */
    record RemoteLogRecord(PartitionId id, long generation, String manifestKey, RemoteExtent extent)
            implements MetadataRecord {
        /** Stands for the record of a partition that has never committed an upload. */
        public static RemoteLogRecord none(PartitionId id) {
            return new RemoteLogRecord(id, 0, "", RemoteExtent.NONE);
        }

        public boolean hasManifest() {
            return !manifestKey.isEmpty();
        }

        @Override
        public String key() {
            return remoteLogKey(id);
        }
    }

    /**
     * A deleted topic that may have objects in remote storage.
     *
     * @param deletedMs when a broker first saw the deletion; 0 before that
     * @param isPurging objects may be gone, so the topic can no longer be restored
     * @param nextEpoch at which its partitions continue if it is restored; above all epochs that they have had
     * @param uploadedTails has a bit for each partition that has uploaded its last record while it was sealed
     */
    record DeletedTopicRecord(
            TopicRecord topic,
            int partitionCount,
            int replicationFactor,
            long deletedMs,
            boolean isPurging,
            int nextEpoch,
            BigInteger uploadedTails)
            implements MetadataRecord {
        /** No partition is known to have uploaded all its records. */
        public DeletedTopicRecord(
                TopicRecord topic,
                int partitionCount,
                int replicationFactor,
                long deletedMs,
                boolean isPurging,
                int nextEpoch) {
            this(topic, partitionCount, replicationFactor, deletedMs, isPurging, nextEpoch, BigInteger.ZERO);
        }

        public boolean hasTail(int partition) {
            return uploadedTails.testBit(partition);
        }

        public boolean hasAllTails() {
            return uploadedTails.bitCount() == partitionCount;
        }

        public DeletedTopicRecord withTail(int partition, int laterEpoch) {
            return new DeletedTopicRecord(
                    topic,
                    partitionCount,
                    replicationFactor,
                    deletedMs,
                    isPurging,
                    laterEpoch,
                    uploadedTails.setBit(partition));
        }

        /**
         * For metadata that may be out of date. The topic may have been restored and written to since, so its delay begins
         * again, and its tails count as not uploaded.
         */
        public DeletedTopicRecord undated(int epochMin) {
            return new DeletedTopicRecord(
                    topic,
                    partitionCount,
                    replicationFactor,
                    isPurging ? deletedMs : 0,
                    isPurging,
                    Math.max(nextEpoch, epochMin));
        }

        public DeletedTopicRecord with(TopicRecord changed) {
            return new DeletedTopicRecord(changed, partitionCount, replicationFactor, deletedMs, isPurging, nextEpoch);
        }

        @Override
        public String key() {
            return deletedTopicKey(topic.id());
        }
    }

    /**
     * A deleted topic needs no more care.
     *
     * @param partitionCount of the partitions whose {@link RemoteLogRecord}s go with it; 0 keeps them all
     */
    record RemoveDeletedTopicRecord(TopicId id, int partitionCount) implements Removal {
        @Override
        public String key() {
            return deletedTopicKey(id);
        }

        @Override
        public List<String> removedKeys() {
            List<String> keys = new ArrayList<>(List.of(key()));
            for (int partition = 0; partition < partitionCount; partition++) {
                keys.add(remoteLogKey(new PartitionId(id, partition)));
            }
            return keys;
        }
    }

    /**
     * The cluster from whose backup this one was restored.
     *
     * @param isComplete false while the restore runs, and after an interruption
     * @param takenOver the ids of the clusters whose objects this one may delete
     * @param takenOverMs when they were taken over; 0 if there are none
     */
    record OriginRecord(String source, boolean isComplete, List<String> takenOver, long takenOverMs)
            implements MetadataRecord {
        public OriginRecord {
            takenOver = List.copyOf(takenOver);
        }

        @Override
        public String key() {
            return "remote/origin";
        }
    }

    private static String deletedTopicKey(TopicId id) {
        return "remote/deleted/" + id;
    }

    private static String remoteLogKey(PartitionId id) {
        return "remote/log/" + id.topic() + "/" + padded(id.partition(), 8);
    }

    private static String brokerKey(BrokerId id) {
        return "broker/" + padded(id.value(), 10);
    }

    /** Groups have names of any characters, keys have not. */
    private static String settingsKey(SettingsOwner owner) {
        return "settings/" + owner.kind() + "/"
                + HexFormat.of().formatHex(owner.name().getBytes(StandardCharsets.UTF_8));
    }

    private static String topicKey(TopicId id) {
        return "topic/" + id;
    }

    private static String partitionKey(PartitionId id) {
        return topicKey(id.topic()) + "/" + padded(id.partition(), 8);
    }

    /** With leading zeros, so that keys sort as their numbers do. */
    private static String padded(int number, int digitsMin) {
        String digits = Integer.toString(number);
        return "0".repeat(Math.max(0, digitsMin - digits.length())) + digits;
    }
}
