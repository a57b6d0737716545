package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand.AddPartitions;
import io.lograft.metadata.command.MetadataCommand.CreateTopic;
import io.lograft.metadata.command.MetadataCommand.DeleteTopic;
import io.lograft.metadata.command.MetadataCommand.PlacePartitions;
import io.lograft.metadata.command.MetadataCommand.PlaceTopic;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.PartitionRecord;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.placement.ReplicaLimit;
import io.lograft.metadata.placement.TopicPlacement;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** Handles the metadata commands that create topics, delete topics and add partitions. */
final class TopicMetadataCommandHandler {
    private TopicMetadataCommandHandler() {}

    /** Creates a topic with automatic replica placement. */
    static MetadataCommandResult create(ClusterImage image, CreateTopic command) {
        return create(image, command, Optional.empty(), command.internal());
    }

    /** Creates a topic whose logs the brokers already have, so that their {@link ReplicaLimit} does not apply. */
    static MetadataCommandResult recover(ClusterImage image, CreateTopic command) {
        return create(image, command, Optional.empty(), true);
    }

    static MetadataCommandResult create(ClusterImage image, PlaceTopic command) {
        return ManualAssignmentValidator.check(image, command.replicas())
                .orElseGet(() -> create(
                        image,
                        command.topic(),
                        Optional.of(command.replicas()),
                        command.topic().internal()));
    }

    private static MetadataCommandResult create(
            ClusterImage image,
            CreateTopic command,
            Optional<List<List<BrokerId>>> chosenReplicas,
            boolean mayExceedLimit) {
        Optional<MetadataCommandReply> refusal = TopicNameAndConfigValidator.checkName(command.name())
                .or(() -> TopicNameAndConfigValidator.checkConfigs(command.configs(), image.metadataVersion()));
        if (refusal.isPresent()) {
            return new MetadataCommandResult(List.of(), refusal.get());
        }
        Optional<TopicImage> present = image.topic(command.name());
        Optional<InternalTopic> reserved = InternalTopic.named(command.name());
        // A topic that a user created before its name was reserved exists like any other.
        boolean isUsers = present.isPresent() && present.get().internalTopic().isEmpty();
        if (reserved.isPresent() && !command.internal() && !isUsers) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_TOPIC_NAME, reserved.get().refusalToCreate());
        }
        if (present.isPresent()) {
            return exists(command, present.get());
        }
        if (image.hostedTopic(command.id()).isPresent()) {
            return MetadataCommandResult.refused(ErrorCode.INVALID_REQUEST, "another topic has the id " + command.id());
        }
        TopicDefaults defaults = command.defaults();
        int live = TopicPlacement.candidates(image).size();
        int partitionCount = chosenReplicas
                .map(List::size)
                .orElse(command.partitionCount() == 0 ? defaults.partitionCount() : command.partitionCount());
        int replicationFactor = chosenReplicas
                .map(replicas -> replicas.get(0).size())
                .orElse(
                        command.replicationFactor() == 0
                                ? Math.min(defaults.replicationFactor(), Math.max(1, live))
                                : command.replicationFactor());
        if (partitionCount < 1 || partitionCount > TopicNameAndConfigValidator.PARTITIONS_MAX) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_PARTITION_COUNT,
                    "topic " + command.name() + " with " + Amount.of(partitionCount, "partition")
                            + ", allowed are 1 to " + TopicNameAndConfigValidator.PARTITIONS_MAX);
        }
        if (replicationFactor < 1 || replicationFactor > Math.min(live, TopicNameAndConfigValidator.REPLICAS_MAX)) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "topic " + command.name() + " with replication factor " + replicationFactor + ", but "
                            + Amount.present(live, "broker")
                            + " live"
                            + (live > TopicNameAndConfigValidator.REPLICAS_MAX
                                    ? ", and " + TopicNameAndConfigValidator.REPLICAS_MAX + " is the limit"
                                    : ""));
        }
        List<List<BrokerId>> replicas = chosenReplicas.orElseGet(
                () -> TopicPlacement.place(image, partitionCount, replicationFactor, command.placementSeed()));
        Optional<MetadataCommandReply> excess =
                mayExceedLimit ? Optional.empty() : ReplicaLimit.refusal(image, command.name(), replicas);
        if (excess.isPresent()) {
            return new MetadataCommandResult(List.of(), excess.get());
        }
        MetadataCommandReply reply = MetadataCommandReply.ok(
                new MetadataCommandReply.TopicOutcome(command.id(), partitionCount, replicationFactor));
        if (command.validateOnly()) {
            return new MetadataCommandResult(List.of(), reply);
        }
        List<MetadataRecord> records = new ArrayList<>(partitionCount + 1);
        records.add(topicRecord(
                image,
                command,
                chosenReplicas.isPresent()
                        ? TopicGrowth.NONE
                        : ReplicationFactorTopUpPlanner.of(image, command, replicationFactor)));
        List<List<ReplicaAssignment>> placement = ManualAssignmentValidator.place(image, replicas);
        for (int partition = 0; partition < partitionCount; partition++) {
            records.add(partitionRecord(new PartitionId(command.id(), partition), placement.get(partition)));
        }
        return new MetadataCommandResult(records, reply);
    }

    /** Returns a refusal if the name is invalid, or reserved for an internal topic. */
    static Optional<MetadataCommandResult> checkNewName(String name) {
        return TopicNameAndConfigValidator.checkName(name)
                .or(() -> InternalTopic.named(name)
                        .map(reserved ->
                                MetadataCommandReply.refused(ErrorCode.INVALID_TOPIC_NAME, reserved.refusalToCreate())))
                .map(refusal -> new MetadataCommandResult(List.of(), refusal));
    }

    static MetadataCommandResult delete(ClusterImage image, DeleteTopic command) {
        Optional<TopicImage> topic = image.topic(command.name())
                .filter(found -> command.id().isEmpty() || command.id().get().equals(found.id()));
        if (topic.isEmpty()) {
            String id = command.id().map(wanted -> " and the id " + wanted).orElse("");
            return unknown(command.name(), id);
        }
        if (topic.get().internal() && !topic.get().isProbe()) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST, InternalTopic.refusalToDelete(command.name()));
        }
        TopicId id = topic.get().id();
        int partitionCount = topic.get().partitions().size();
        List<MetadataRecord> records = new ArrayList<>(DeletedTopicSealer.sealOrRemove(topic.get()));
        records.addAll(MirrorOwnership.unlink(image, topic.get()));
        RemoteLogMetadataCommandHandler.markerOf(image, topic.get()).ifPresent(records::add);
        records.addAll(DeletedTopicNames.markPredecessors(image, topic.get()));
        return new MetadataCommandResult(
                records,
                MetadataCommandReply.ok(new MetadataCommandReply.TopicOutcome(
                        id, partitionCount, topic.get().replicationFactor())));
    }

    /**
     * Handles the creation of a topic that exists. It succeeds if the id matches, because it is then a retry after a
     * lost reply.
     */
    private static MetadataCommandResult exists(CreateTopic command, TopicImage present) {
        if (present.id().equals(command.id())) {
            return new MetadataCommandResult(
                    List.of(),
                    MetadataCommandReply.ok(new MetadataCommandReply.TopicOutcome(
                            present.id(), present.partitions().size(), present.replicationFactor())));
        }
        return MetadataCommandResult.refused(
                ErrorCode.TOPIC_ALREADY_EXISTS,
                "topic " + command.name() + " exists, with "
                        + Amount.of(present.partitions().size(), "partition") + " and id " + present.id());
    }

    /** A partition that is new: all replicas are in sync, the first one leads. */
    private static PartitionRecord partitionRecord(PartitionId id, List<ReplicaAssignment> replicas) {
        List<BrokerId> isr = replicas.stream().map(ReplicaAssignment::broker).toList();
        return PartitionRecord.unpinned(
                id, replicas, isr, List.of(), List.of(), isr.get(0).value(), 0, 0, -1, Optional.empty());
    }

    static MetadataCommandResult addPartitions(ClusterImage image, AddPartitions command) {
        return addPartitions(image, command, Optional.empty());
    }

    static MetadataCommandResult addPartitions(ClusterImage image, PlacePartitions command) {
        return ManualAssignmentValidator.check(image, command.replicas())
                .orElseGet(() -> addPartitions(image, command.partitions(), Optional.of(command.replicas())));
    }

    private static Optional<MetadataCommandResult> checkAddition(
            ClusterImage image, AddPartitions command, Optional<List<List<BrokerId>>> chosenReplicas) {
        Optional<TopicImage> topic = image.topic(command.name());
        if (topic.isEmpty()) {
            return Optional.of(unknown(command.name(), ""));
        }
        if (topic.get().internal()) {
            return Optional.of(MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST, InternalTopic.refusalToAddPartitions(command.name())));
        }
        int present = topic.get().partitions().size();
        if (command.partitionCount() < present
                || command.partitionCount() > TopicNameAndConfigValidator.PARTITIONS_MAX) {
            return Optional.of(MetadataCommandResult.refused(
                    ErrorCode.INVALID_PARTITION_COUNT,
                    "topic " + command.name() + " has " + Amount.of(present, "partition") + ", allowed are " + present
                            + " to " + TopicNameAndConfigValidator.PARTITIONS_MAX + ", not "
                            + command.partitionCount()));
        }
        int replicationFactor = topic.get().replicationFactor();
        int live = TopicPlacement.candidates(image).size();
        int added = command.partitionCount() - present;
        if (replicationFactor > live && added > 0) {
            return Optional.of(MetadataCommandResult.refused(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "topic " + command.name() + " has replication factor " + replicationFactor + ", but "
                            + Amount.present(live, "broker") + " live"));
        }
        if (chosenReplicas.isPresent() && chosenReplicas.get().size() != added) {
            return Optional.of(MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST,
                    "topic " + command.name() + " gets " + Amount.of(added, "partition") + ", but the replicas of "
                            + chosenReplicas.get().size() + " are given"));
        }
        if (chosenReplicas.isPresent() && chosenReplicas.get().get(0).size() != replicationFactor) {
            return Optional.of(MetadataCommandResult.refused(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "topic " + command.name() + " has replication factor " + replicationFactor
                            + ", new partitions have the same"));
        }
        return Optional.empty();
    }

    private static MetadataCommandResult addPartitions(
            ClusterImage image, AddPartitions command, Optional<List<List<BrokerId>>> chosenReplicas) {
        Optional<MetadataCommandResult> refusal = checkAddition(image, command, chosenReplicas);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        TopicImage topic = image.topic(command.name()).orElseThrow();
        int present = topic.partitions().size();
        int added = command.partitionCount() - present;
        int replicationFactor = topic.replicationFactor();
        List<List<BrokerId>> replicas = chosenReplicas.orElseGet(() -> added == 0
                ? List.of()
                : TopicPlacement.place(image, added, replicationFactor, command.placementSeed()));
        Optional<MetadataCommandReply> excess = ReplicaLimit.refusal(image, command.name(), replicas);
        if (excess.isPresent()) {
            return new MetadataCommandResult(List.of(), excess.get());
        }
        List<MetadataRecord> records = new ArrayList<>(added);
        if (added > 0 && command.timeMs() > 0) {
            TopicGrowth growth = topic.growth().withAddition(present, command.timeMs());
            records.add(topic.withGrowth(growth).toRecord());
        }
        List<List<ReplicaAssignment>> placement = ManualAssignmentValidator.place(image, replicas);
        for (int index = 0; index < added; index++) {
            PartitionId id = new PartitionId(topic.id(), present + index);
            PartitionRecord created = partitionRecord(id, placement.get(index));
            // After a restore of older metadata, remote storage may hold the records of a partition that they lack.
            boolean hasUploads = image.remote().log(id).hasManifest();
            records.add(
                    hasUploads
                            ? RestoreMetadataCommandHandler.continued(
                                    created, RestoreMetadataCommandHandler.nextEpoch(topic))
                            : RestoreMetadataCommandHandler.addedTo(topic, created));
        }
        return new MetadataCommandResult(
                records,
                MetadataCommandReply.ok(new MetadataCommandReply.TopicOutcome(
                        topic.id(), command.partitionCount(), replicationFactor)));
    }

    private static MetadataCommandResult unknown(String name, String andId) {
        return MetadataCommandResult.refused(
                ErrorCode.UNKNOWN_TOPIC,
                "no topic has the name '" + TopicNameAndConfigValidator.abbreviate(name) + "'" + andId);
    }

    /** Builds the topic's record, in which the effective minimum ISR and flush mode have fields of their own. */
    private static TopicRecord topicRecord(ClusterImage image, CreateTopic command, TopicGrowth growth) {
        SortedMap<String, String> configs = command.configs();
        Map<String, String> layered = DurabilityDefaults.layered(DurabilityDefaults.of(image), configs);
        int minimum = DurabilityDefaults.minimum(layered, command.defaults().minInsyncReplicas());
        FlushMode flushMode =
                DurabilityDefaults.flushMode(layered, command.defaults().flushMode());

        return new TopicRecord(
                command.id(), command.name(), minimum, flushMode, configs, command.internal(), growth, 0, 0);
    }
}
