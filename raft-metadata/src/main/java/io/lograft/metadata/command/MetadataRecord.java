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
 * One change of the cluster metadata: the complete new state of an entity, such as a broker or a partition, or its
 * removal. Applying the current records in key order to an empty image rebuilds the state.
 */
public sealed interface MetadataRecord {

    /**
     * The key under which the entity is stored. ASCII; byte order of the keys is an order in which the records can be
     * applied (a topic comes before its partitions).
     */
    String key();

    /** A record that removes an entity. */
    sealed interface Removal extends MetadataRecord {
        /** Returns the keys of all records that this removal deletes. */
        List<String> removedKeys();
    }

    /**
     * Identity of the cluster, the version of commands and records that all voters know, and the defaults that it has
     * had since it was founded.
     */
    record ClusterRecord(String clusterId, int metadataVersion, boolean healsByDefault, boolean isQuorumByDefault)
            implements MetadataRecord {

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
     * @param epoch the log index of the registration
     * @param incarnation the random id of the process
     * @param fenced true if it leads nothing, and is in no ISR that has a live member
     * @param draining true once it is drained, as in a controlled shutdown. It stays set after fencing, until the
     *     broker registers again
     * @param lastUnfencedEpoch its highest epoch that was ever unfenced, or -1. A directory with an older epoch is a
     *     stale copy
     * @param kafkaAddresses one address for each of its Kafka listeners, in order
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

        @Override
        public String key() {
            return brokerKey(id);
        }
    }

    /** Removes a broker's registration. */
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

    /** Removes all dynamic settings of an owner. */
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

    /**
     * A topic without its partitions. It stores its own minimum ISR and flush mode, independent of the brokers'
     * defaults.
     */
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

        /** Creates the record of a topic that was never restored and has no {@link TopicGrowth}. */
        public static TopicRecord neverRestored(
                TopicId id,
                String name,
                int minInsyncReplicas,
                FlushMode flushMode,
                SortedMap<String, String> configs,
                boolean internal) {
            return new TopicRecord(id, name, minInsyncReplicas, flushMode, configs, internal, TopicGrowth.NONE, 0, 0);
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
     * @param reports those of the doubtful and the lost replicas. The only one that may be in the ISR too is a leader that was elected for
     *     its report, and has not confirmed an ISR yet
     * @param leader broker id, {@link #NO_LEADER} for none
     * @param leaderEpoch rises with every start of a leadership; -1 before the first
     * @param partitionEpoch rises with every change
     * @param lastUncleanEpoch the last leader epoch whose leader may lack committed records of earlier ones, -1 for none
     * @param reassignment empty where the replicas stay as they are
     * @param isPinned an operator chose its replicas, so the controller moves them only to heal or to decommission
     * @param commitMode the flush mode under which the replicas may hold committed records now. Only the leader changes
     *     it, so it follows the topic's {@code flush.mode} with a delay. It is QUORUM only from when all replicas are in
     *     sync until the leader has confirmed a smaller ISR
     * @param epochGap the newest gap that a leader has named
     */
    record PartitionRecord(
            PartitionId id,
            List<ReplicaAssignment> replicas,
            List<BrokerId> isr,
            List<BrokerId> eligible,
            List<ReplicaReport> reports,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            int lastUncleanEpoch,
            Optional<Reassignment> reassignment,
            boolean isPinned,
            FlushMode commitMode,
            EpochGap epochGap)
            implements MetadataRecord {
        /** The leader id of a partition without a leader. */
        public static final int NO_LEADER = -1;

        public PartitionRecord {
            replicas = List.copyOf(replicas);
            isr = List.copyOf(isr);
            eligible = List.copyOf(eligible);
            reports = List.copyOf(reports);
        }

        /** A partition that is not pinned, and has the commit mode COMMIT. */
        public static PartitionRecord unpinned(
                PartitionId id,
                List<ReplicaAssignment> replicas,
                List<BrokerId> isr,
                List<BrokerId> eligible,
                List<ReplicaReport> reports,
                int leader,
                int leaderEpoch,
                int partitionEpoch,
                int lastUncleanEpoch,
                Optional<Reassignment> reassignment) {
            return new PartitionRecord(
                    id,
                    replicas,
                    isr,
                    eligible,
                    reports,
                    leader,
                    leaderEpoch,
                    partitionEpoch,
                    lastUncleanEpoch,
                    reassignment,
                    false,
                    FlushMode.COMMIT,
                    EpochGap.NONE);
        }

        public PartitionRecord pinned() {
            return new PartitionRecord(
                    id,
                    replicas,
                    isr,
                    eligible,
                    reports,
                    leader,
                    leaderEpoch,
                    partitionEpoch,
                    lastUncleanEpoch,
                    reassignment,
                    true,
                    commitMode,
                    epochGap);
        }

        @Override
        public String key() {
            return partitionKey(id);
        }
    }

    /** Removes a topic and all its partitions. */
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

    /** An access entry: an ACL, a password, a role member, a user block or a quota. */
    record AccessRecord(AccessEntry entry) implements MetadataRecord {
        @Override
        public String key() {
            return entry.key();
        }
    }

    /** Removes an access entry. */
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

    /** Removes a mirror and its progress. */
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

    /** The link from a mirrored topic to its source topic. */
    record LinkRecord(TopicLink link) implements MirroringRecord {
        @Override
        public String key() {
            return linkKey(link.topic());
        }
    }

    /** Removes the link of a deleted topic. */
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
     * @param wasNameReused another topic has had the name since, and has been deleted too
     */
    record DeletedTopicRecord(
            TopicRecord topic,
            int partitionCount,
            int replicationFactor,
            long deletedMs,
            boolean isPurging,
            int nextEpoch,
            BigInteger uploadedTails,
            boolean wasNameReused)
            implements MetadataRecord {
        /** Creates a record in which no partition is known to be fully uploaded. */
        public static DeletedTopicRecord withoutKnownUploads(
                TopicRecord topic,
                int partitionCount,
                int replicationFactor,
                long deletedMs,
                boolean isPurging,
                int nextEpoch) {
            return new DeletedTopicRecord(
                    topic, partitionCount, replicationFactor, deletedMs, isPurging, nextEpoch, BigInteger.ZERO, false);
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
                    uploadedTails.setBit(partition),
                    wasNameReused);
        }

        public DeletedTopicRecord withNameReused() {
            return new DeletedTopicRecord(
                    topic, partitionCount, replicationFactor, deletedMs, isPurging, nextEpoch, uploadedTails, true);
        }

        /**
         * Returns a copy for use in metadata that may be out of date. The topic may have been restored and written to
         * since, so its purge delay restarts, and its tails count as not uploaded.
         */
        public DeletedTopicRecord undated(int epochMin) {
            return new DeletedTopicRecord(
                    topic,
                    partitionCount,
                    replicationFactor,
                    isPurging ? deletedMs : 0,
                    isPurging,
                    Math.max(nextEpoch, epochMin),
                    BigInteger.ZERO,
                    wasNameReused);
        }

        public DeletedTopicRecord with(TopicRecord changed) {
            return new DeletedTopicRecord(
                    changed,
                    partitionCount,
                    replicationFactor,
                    deletedMs,
                    isPurging,
                    nextEpoch,
                    BigInteger.ZERO,
                    wasNameReused);
        }

        @Override
        public String key() {
            return deletedTopicKey(topic.id());
        }
    }

    /**
     * Stops tracking a deleted topic.
     *
     * @param partitionCount how many partitions' {@link RemoteLogRecord}s are removed too; 0 keeps them all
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

    /**
     * The last time that this cluster went back to a copy of its files.
     *
     * @param number rises by {@code jumpCount} with each of these restores
     * @param identity tells this cluster's leases in remote storage from those of the cluster that was copied
     * @param leaderEpoch the epoch at which each partition continues
     * @param jumpCount how far offsets jump: 1, plus one for each jump that the copy does not know of
     * @param highestJumpCount the highest {@code jumpCount} of this restore and the earlier ones
     * @param dueSchemaJumpCount how far schema ids still have to jump; 0 once {@code schemaIdFloor} is set for that
     * @param schemaIdFloor new schemas get ids above this value
     */
    record CopyRestoreRecord(
            int number,
            long identity,
            int leaderEpoch,
            int jumpCount,
            int highestJumpCount,
            int dueSchemaJumpCount,
            int schemaIdFloor)
            implements MetadataRecord {
        /** The value for a cluster that has never gone back. It is not stored. */
        public static final CopyRestoreRecord NONE = new CopyRestoreRecord(0, 0, 0, 0, 0, 0, 0);

        /**
         * Returns how far offsets jump in a later failover or restore of a topic. The topic may have been a mirror's copy or
         * deleted when the files were restored, so that it has not passed the lost jumps yet.
         */
        public int laterJumpCount() {
            return Math.max(1, highestJumpCount);
        }

        public CopyRestoreRecord withSchemaIdFloor(int floor) {
            return new CopyRestoreRecord(number, identity, leaderEpoch, jumpCount, highestJumpCount, 0, floor);
        }

        @Override
        public String key() {
            return "remote/copy-restore";
        }
    }

    /**
     * The object by which a broker recognizes this cluster's remote storage.
     *
     * @param url the {@code remote.storage.url} of the writer
     * @param writer the broker that has written the object
     */
    record StoreMarkerRecord(String objectKey, String url, BrokerId writer) implements MetadataRecord {
        @Override
        public String key() {
            return "remote/marker";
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

    /** Hex-encodes the name, because a group id may contain any character but keys are ASCII. */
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

    /** Pads with leading zeros, so that keys sort numerically. */
    private static String padded(int number, int digitsMin) {
        String digits = Integer.toString(number);
        return "0".repeat(Math.max(0, digitsMin - digits.length())) + digits;
    }
}
