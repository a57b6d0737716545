package io.lograft.metadata.control;

import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores health verdicts in the cluster metadata, and enforces them. A verdict is the controller's diagnosis that a
 * broker or log directory is slow or stalled. This class adjusts the result of every metadata command so that the
 * affected replicas give up leaderships and leave ISRs where possible.
 */
public final class HealthVerdictEnforcer {
    private HealthVerdictEnforcer() {}

    static MetadataCommandResult storeVerdicts(ClusterImage image, MetadataCommand.JudgeBroker command) {
        return BrokerFencingHandler.checkRegistration(image, command.broker()).orElseGet(() -> {
            BrokerImage before = image.brokers().get(command.broker().id());
            BrokerImage after = before.withHealing(before.healing().withVerdicts(command.verdicts()));
            return new MetadataCommandResult(
                    after.equals(before) ? List.of() : List.of(after.toRecord()), MetadataCommandReply.OK);
        });
    }

    /**
     * Applies {@link SickReplicaPolicy} to the partitions that a decision changes, or to all if it changes a broker. So
     * no other rule has to know the verdicts, whether it creates, restores or reassigns a partition.
     */
    public static MetadataCommandResult enforce(
            ClusterImage image, long index, MetadataCommandResult decision, PartitionChangeBuilder.Factory drafts) {
        List<HealingState> changedBrokers = decision.records().stream()
                .flatMap(record -> record instanceof MetadataRecord.BrokerRecord broker
                        ? Stream.of(broker.healing())
                        : Stream.empty())
                .toList();
        boolean hasVerdicts =
                changedBrokers.stream().anyMatch(state -> !state.verdicts().isEmpty())
                        || image.brokers().values().stream()
                                .anyMatch(broker -> !broker.verdicts().isEmpty());
        if (!hasVerdicts || decision.records().isEmpty()) {
            return decision;
        }
        ClusterImage after = image.apply(index, decision.records());
        Map<String, MetadataRecord> corrections = new LinkedHashMap<>();
        (changedBrokers.isEmpty() ? changedPartitions(decision) : allPartitions(after))
                .flatMap(id -> correction(image, after, id, drafts).stream())
                .forEach(record -> corrections.put(record.key(), record));
        // A new partition's record keeps its place, because partitions are added in the order of their numbers.
        List<MetadataRecord> records = new ArrayList<>(decision.records());
        records.replaceAll(record -> corrections.getOrDefault(record.key(), record));
        records.forEach(record -> corrections.remove(record.key()));
        records.addAll(corrections.values());
        return new MetadataCommandResult(records, decision.reply());
    }

    private static Optional<MetadataRecord> correction(
            ClusterImage before, ClusterImage after, PartitionId id, PartitionChangeBuilder.Factory drafts) {
        return after.hostedPartition(id).flatMap(decided -> {
            PartitionImage corrected = new SickReplicaPolicy(after, decided)
                    .apply(after.hostedTopic(id.topic()).orElseThrow(), drafts);
            return corrected.equals(decided)
                    ? Optional.empty()
                    : Optional.of(asOneChange(id, before.hostedPartition(id), decided, corrected));
        });
    }

    /**
     * Merges a decision and its correction into one record. No broker sees the intermediate state, so an epoch that was
     * already bumped is not bumped again.
     */
    private static MetadataRecord asOneChange(
            PartitionId id, Optional<PartitionImage> before, PartitionImage decided, PartitionImage corrected) {
        boolean hasOldLeaderEpoch = before.isPresent() && before.get().leaderEpoch() == decided.leaderEpoch();
        boolean hasOldPartitionEpoch = before.isPresent() && before.get().partitionEpoch() == decided.partitionEpoch();
        return new MetadataRecord.PartitionRecord(
                id,
                corrected.replicas(),
                corrected.isr(),
                corrected.eligible(),
                corrected.reports(),
                corrected.leader(),
                hasOldLeaderEpoch ? corrected.leaderEpoch() : decided.leaderEpoch(),
                hasOldPartitionEpoch ? corrected.partitionEpoch() : decided.partitionEpoch(),
                corrected.lastUncleanEpoch(),
                corrected.reassignment(),
                corrected.isPinned(),
                corrected.commitMode(),
                corrected.epochGap());
    }

    private static Stream<PartitionId> changedPartitions(MetadataCommandResult decision) {
        return decision.records().stream()
                .flatMap(record -> record instanceof MetadataRecord.PartitionRecord partition
                        ? Stream.of(partition.id())
                        : Stream.empty());
    }

    private static Stream<PartitionId> allPartitions(ClusterImage image) {
        return image.hostedTopics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new PartitionId(topic.id(), partition.partition())));
    }
}
