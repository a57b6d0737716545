package io.lograft.metadata.control;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand.AnnounceKafkaAddresses;
import io.lograft.metadata.command.MetadataCommand.DrainBroker;
import io.lograft.metadata.command.MetadataCommand.FenceBrokers;
import io.lograft.metadata.command.MetadataCommand.ReportLogs;
import io.lograft.metadata.command.MetadataCommand.UnfenceBroker;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MissingLog;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Handles the metadata commands that fence, unfence and drain brokers (a drain takes a running broker out of all
 * leaderships and ISRs), and updates the leaders and ISRs of their partitions. It also stores a broker's Kafka
 * addresses.
 */
final class BrokerFencingHandler {
    private BrokerFencingHandler() {}

    /** Fences all brokers named that still have that registration, in one step. */
    static MetadataCommandResult fence(
            ClusterImage image, long index, FenceBrokers command, PartitionChangeBuilder.Factory drafts) {
        List<BrokerImage> changed = new ArrayList<>();
        for (BrokerRef ref : new TreeSet<>(command.brokers())) {
            image.broker(ref.id())
                    .filter(broker -> broker.epoch() == ref.epoch() && broker.isLive())
                    .ifPresent(broker -> changed.add(broker.withFenced()));
        }
        return reconcilePartitions(image, index, changed, Map.of(), drafts);
    }

    /** Marks the broker as draining, and takes it out of the partitions that can do without it. */
    static MetadataCommandResult drain(
            ClusterImage image, long index, DrainBroker command, PartitionChangeBuilder.Factory drafts) {
        Optional<MetadataCommandResult> refusal = checkRegistration(image, command.broker());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        BrokerImage broker = image.brokers().get(command.broker().id());
        if (command.onlyIfSafe()) {
            Optional<MetadataCommandResult> harm = DrainSafetyChecker.check(image, broker);
            if (harm.isPresent()) {
                return harm.get();
            }
        }
        return reconcilePartitions(image, index, List.of(broker.withDraining()), Map.of(), drafts);
    }

    /** Ends a broker's drain. Its replicas then rejoin the ISRs when their leaders propose it. */
    static MetadataCommandResult undrain(
            ClusterImage image, long index, BrokerRef ref, PartitionChangeBuilder.Factory drafts) {
        return checkRegistration(image, ref).orElseGet(() -> {
            BrokerImage broker = image.brokers().get(ref.id());
            if (broker.fenced()) {
                return MetadataCommandResult.refused(
                        ErrorCode.BROKER_FENCED, "broker " + ref.id() + " is not live; its next start ends a drain");
            }
            return broker.isRetiring()
                    ? MetadataCommandResult.refused(
                            ErrorCode.UNSAFE_CHANGE,
                            "broker " + ref.id() + " is being decommissioned: cancel that first")
                    : reconcilePartitions(image, index, List.of(broker.withoutDraining()), Map.of(), drafts);
        });
    }

    /** Unfences the broker, and removes the replicas that it reports as restarted or lost from the ISRs and eligible sets. */
    static MetadataCommandResult unfence(
            ClusterImage image, long index, UnfenceBroker command, PartitionChangeBuilder.Factory drafts) {
        Optional<MetadataCommandResult> refusal = checkRegistration(image, command.broker());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        BrokerImage broker = image.brokers().get(command.broker().id());
        if (broker.isLive()) {
            // This is a retry. The replicas that it reports as lost may be in sync again by now.
            return new MetadataCommandResult(
                    List.of(), MetadataCommandReply.ok(new MetadataCommandReply.PartitionsChanged(0)));
        }

        return reconcilePartitions(image, index, List.of(broker.withUnfenced()), byPartition(command.lost()), drafts);
    }

    /** Takes reports of a broker that stays fenced. Visits only their partitions. */
    static MetadataCommandResult report(ClusterImage image, ReportLogs command, PartitionChangeBuilder.Factory drafts) {
        Optional<MetadataCommandResult> refusal = checkRegistration(image, command.broker());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        BrokerImage broker = image.brokers().get(command.broker().id());
        if (broker.lastUnfencedEpoch() == broker.epoch()) {
            // This is a late repetition. The logs may have grown since, even if the broker is fenced again.
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST, "broker " + broker.id() + " has been unfenced since this report");
        }
        LeaderAndIsrSelector choice = new LeaderAndIsrSelector(image);
        List<MetadataRecord> records = new ArrayList<>();
        byPartition(command.lost())
                .forEach((id, lost) -> image.hostedPartition(id)
                        .filter(partition -> partition.isReplica(broker.id()))
                        .ifPresent(partition -> {
                            PartitionChangeBuilder draft =
                                    drafts.begin(image.hostedTopic(id.topic()).orElseThrow(), partition);
                            takeReport(draft, broker, lost);
                            moveIfGone(draft, broker);
                            choice.reconcile(draft);
                            PartitionImage after = draft.build();
                            if (!after.equals(partition)) {
                                records.add(after.toRecord(id.topic()));
                            }
                        }));
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    private static Map<PartitionId, LostReplica> byPartition(List<LostReplica> replicas) {
        Map<PartitionId, LostReplica> lost = new TreeMap<>();
        replicas.forEach(replica -> lost.put(replica.partition(), replica));
        return lost;
    }

    /** Records where Kafka clients reach the broker. */
    static MetadataCommandResult announce(ClusterImage image, AnnounceKafkaAddresses command) {

        Optional<MetadataCommandResult> refusal = checkRegistration(image, command.broker());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        BrokerImage broker = image.brokers().get(command.broker().id());
        BrokerImage changed = broker.withKafkaAddresses(command.addresses());
        return new MetadataCommandResult(
                changed.equals(broker) ? List.of() : List.of(changed.toRecord()), MetadataCommandReply.OK);
    }

    /** Returns a refusal unless the broker is registered with this broker epoch. */
    static Optional<MetadataCommandResult> checkRegistration(ClusterImage image, BrokerRef ref) {
        Optional<BrokerImage> broker = image.broker(ref.id());
        if (broker.isEmpty()) {
            return Optional.of(
                    MetadataCommandResult.refused(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + ref.id()));
        }
        long epoch = broker.get().epoch();
        if (epoch != ref.epoch()) {
            return Optional.of(MetadataCommandResult.refused(
                    ErrorCode.STALE_BROKER_EPOCH,
                    "broker " + ref.id() + " has broker epoch " + epoch + ", not " + ref.epoch()));
        }
        return Optional.empty();
    }

    /**
     * Returns the records for the brokers' new states, and for the resulting changes to their partitions. If
     * {@code lost} is not empty, there is only one broker, and these are its replicas.
     */
    static MetadataCommandResult reconcilePartitions(
            ClusterImage image,
            long index,
            List<BrokerImage> brokers,
            Map<PartitionId, LostReplica> lost,
            PartitionChangeBuilder.Factory drafts) {
        List<MetadataRecord> records = new ArrayList<>();
        Set<BrokerId> ids = new TreeSet<>();
        for (BrokerImage broker : brokers) {
            ids.add(broker.id());
            if (!broker.equals(image.brokers().get(broker.id()))) {
                records.add(broker.toRecord());
            }
        }
        ClusterImage changed = image.apply(index, records);
        LeaderAndIsrSelector choice = new LeaderAndIsrSelector(changed);
        int partitionsChanged = 0;
        for (TopicImage topic : changed.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!hasReplicaAt(partition, ids)) {
                    continue;
                }
                PartitionChangeBuilder draft = drafts.begin(topic, partition);
                LostReplica lostHere = lost.get(new PartitionId(topic.id(), partition.partition()));
                if (lostHere != null) {
                    takeReport(draft, image.brokers().get(brokers.get(0).id()), lostHere);
                    moveIfGone(draft, brokers.get(0));
                }
                brokers.forEach(broker -> leaveGoneDirectory(draft, broker));
                choice.reconcile(draft);
                PartitionImage after = draft.build();
                if (!after.equals(partition)) {
                    records.add(after.toRecord(topic.id()));
                    partitionsChanged++;
                }
            }
        }
        return new MetadataCommandResult(
                records, MetadataCommandReply.ok(new MetadataCommandReply.PartitionsChanged(partitionsChanged)));
    }

    /** Takes the report of a broker that is about to be unfenced. The assignment follows the log that it has found. */
    private static void takeReport(PartitionChangeBuilder draft, BrokerImage broker, LostReplica lost) {
        if (lost.missing().isPresent()) {
            DirectoryId directory = draft.reportOf(broker.id())
                    .flatMap(ReplicaReport::missing)
                    .map(MissingLog::directory)
                    .orElse(draft.replica(broker.id()).orElseThrow().directory());
            draft.markMissing(lost.from(
                    broker.ref(),
                    directory,
                    broker.directories().lastUnfencedEpoch(directory, broker.lastUnfencedEpoch())));
        } else {
            draft.markLost(broker.id(), lost);
        }
        lost.foundIn().ifPresent(directory -> draft.moveTo(broker.id(), directory));
    }

    /**
     * Gives a replica another directory if its own was permanently removed. Otherwise it could refill but never rejoin
     * the ISR. A replica that counts in elections is skipped, because its broker must first report it as lost.
     */
    private static void leaveGoneDirectory(PartitionChangeBuilder draft, BrokerImage broker) {
        if (broker.isLive() && !draft.countsInElections(broker.id())) {
            moveIfGone(draft, broker);
        }
    }

    private static void moveIfGone(PartitionChangeBuilder draft, BrokerImage broker) {
        draft.replica(broker.id())
                .filter(replica -> isGone(broker, replica.directory()))
                .ifPresent(replica -> draft.moveTo(broker.id(), directoryFor(broker)));
    }

    private static boolean isGone(BrokerImage broker, DirectoryId directory) {
        return !broker.hasDirectory(directory) && !broker.directories().isOffline(directory);
    }

    /**
     * Returns the directory for a new replica. If the broker has several, it stays unassigned, because only the broker
     * knows which is emptiest.
     */
    static DirectoryId directoryFor(BrokerImage broker) {
        List<DirectoryId> directories = broker.directories().usable();
        return directories.size() == 1 ? directories.get(0) : DirectoryId.UNASSIGNED;
    }

    private static boolean hasReplicaAt(PartitionImage partition, Set<BrokerId> brokers) {
        for (BrokerId broker : brokers) {
            if (partition.isReplica(broker)) {
                return true;
            }
        }
        return false;
    }
}
