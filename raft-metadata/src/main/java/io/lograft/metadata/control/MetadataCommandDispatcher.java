package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.ClusterRecord;
import io.lograft.metadata.command.MetadataRecord.ProducerIdsRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import java.util.List;
import java.util.Optional;

/**
 * The entry point of the controller's decision logic. It passes each metadata command to its handler, and returns the
 * resulting records and reply. Pure.
 */
public final class MetadataCommandDispatcher {
    /** More producer ids in one block are refused. */
    public static final int PRODUCER_IDS_MAX = 100_000;

    private MetadataCommandDispatcher() {}

    /**
     * Decides how the command, at that index of the log, changes the image. Does not change anything itself; the caller
     * applies the records with the same index, which must be above the image's. Never throws for a bad command.
     */
    public static MetadataCommandResult decide(ClusterImage image, long index, MetadataCommand command) {
        boolean isFormed = !image.clusterId().isEmpty();
        if (command instanceof MetadataCommand.NoOp) {
            return new MetadataCommandResult(List.of(), MetadataCommandReply.OK);
        }
        if (!isFormed && !(command instanceof MetadataCommand.FormCluster)) {
            return MetadataCommandResult.refused(ErrorCode.UNAVAILABLE, "the cluster is not formed yet");
        }
        PartitionChangeBuilder.Factory drafts = PartitionChangeBuilder::new;
        return HealthVerdictEnforcer.enforce(image, index, dispatch(image, index, command, drafts), drafts);
    }

    /** Returns the handler's decision for a formed cluster, which the {@link HealthVerdictEnforcer} has yet to complete. */
    public static MetadataCommandResult dispatch(
            ClusterImage image, long index, MetadataCommand command, PartitionChangeBuilder.Factory drafts) {
        return switch (command) {
            case MetadataCommand.NoOp noOp -> new MetadataCommandResult(List.of(), MetadataCommandReply.OK);
            case MetadataCommand.FormCluster form -> form(image, form);
            case MetadataCommand.RaiseMetadataVersion raise -> raise(image, raise);
            case MetadataCommand.ForgetBroker forget -> BrokerRemovalHandler.decide(image, forget, drafts);
            case MetadataCommand.AnnounceKafkaAddresses announce -> BrokerFencingHandler.announce(image, announce);
            case MetadataCommand.RegisterBroker register ->
                BrokerRegistrationHandler.decide(image, index, register, drafts);
            case MetadataCommand.UnfenceBroker unfence -> BrokerFencingHandler.unfence(image, index, unfence, drafts);
            case MetadataCommand.ReportLogs report -> BrokerFencingHandler.report(image, report, drafts);
            case MetadataCommand.FenceBrokers fence -> BrokerFencingHandler.fence(image, index, fence, drafts);
            case MetadataCommand.UndrainBroker undrain ->
                BrokerFencingHandler.undrain(image, index, undrain.broker(), drafts);
            case MetadataCommand.DrainBroker drain -> BrokerFencingHandler.drain(image, index, drain, drafts);
            case MetadataCommand.ReportDirectories report ->
                LogDirMetadataCommandHandler.report(image, index, report, drafts);
            case MetadataCommand.AssignDirectories assign -> LogDirMetadataCommandHandler.assign(image, assign, drafts);
            case MetadataCommand.CreateTopic create ->
                MirrorOwnership.checkCreation(image, create)
                        .or(() -> DeletedTopicNames.checkCreation(image, create))
                        .orElseGet(() -> TopicMetadataCommandHandler.create(image, create));
            case MetadataCommand.PlaceTopic place ->
                MirrorOwnership.checkCreation(image, place.topic())
                        .orElseGet(() -> pinned(TopicMetadataCommandHandler.create(image, place)));
            case MetadataCommand.PlacePartitions place ->
                MirrorCommandHandler.checkNotMirrored(image, place.partitions().name())
                        .orElseGet(() -> pinned(TopicMetadataCommandHandler.addPartitions(image, place)));
            case MetadataCommand.DeleteTopic delete -> TopicMetadataCommandHandler.delete(image, delete);
            case MetadataCommand.AddPartitions add ->
                MirrorCommandHandler.checkNotMirrored(image, add.name())
                        .orElseGet(() -> TopicMetadataCommandHandler.addPartitions(image, add));
            case MetadataCommand.ChangeTopics several ->
                ChangeTopicsCommandHandler.decide(
                        image, several, (draft, part) -> decide(draft, draft.index() + 1, part));
            case MetadataCommand.AddMissingReplicas add -> ReplicationFactorTopUpPlanner.decide(image, drafts);
            case MetadataCommand.AlterTopic alter -> AlterTopicSettingsHandler.alter(image, alter, drafts);
            case MetadataCommand.AlterAccess alter -> AlterAccessHandler.decide(image, alter);
            case MetadataCommand.AlterMirror alter -> MirrorCommandHandler.decide(image, alter.change());
            case MetadataCommand.AlterSettings alter -> DynamicSettings.alter(image, alter, drafts);
            case MetadataCommand.CommitRemoteLog commit -> RemoteLogMetadataCommandHandler.commit(image, commit);
            case MetadataCommand.ConfirmTail confirm -> DeletedTopicSealer.confirmTail(image, confirm);
            case MetadataCommand.AdvanceDeletedTopic advance -> RemoteLogMetadataCommandHandler.advance(image, advance);
            case MetadataCommand.NameStoreMarker name ->
                new MetadataCommandResult(
                        image.storeMarkerFor(
                                                name.marker().writer(),
                                                name.marker().url())
                                        .isPresent()
                                ? List.of()
                                : List.of(name.marker()),
                        MetadataCommandReply.OK);
            case MetadataCommand.RestoreFromStorage restore ->
                RestoreMetadataCommandHandler.decide(image, restore.step(), drafts);
            case MetadataCommand.AlterIsr alter -> AlterIsrHandler.decide(image, alter, drafts);
            case MetadataCommand.AllocateProducerIds allocate -> allocate(image, allocate);
            case MetadataCommand.ElectPreferredLeaders elect ->
                MetadataCommandResult.refused(ErrorCode.INVALID_REQUEST, "an election must name its partitions");
            case MetadataCommand.HandOverLeadership handOver ->
                LeadershipTransferHandler.decide(image, handOver, drafts);
            case MetadataCommand.ReassignPartitions reassign ->
                ReplicationFactorTopUpPlanner.cancelIfReplicasReduced(
                        image, ReassignmentCommandHandler.decide(image, reassign, drafts));
            case MetadataCommand.ElectLeaders elect -> ElectLeadersCommandHandler.decide(image, elect, drafts);
            case MetadataCommand.ReportMissingRecords report -> MissingRecordsHandler.decide(image, report);
            case MetadataCommand.JudgeBroker judge -> HealthVerdictEnforcer.storeVerdicts(image, judge);
            case MetadataCommand.HealingCommand healing -> HealingCommandHandler.decide(image, healing, drafts);
        };
    }

    /** Pins new partitions whose replicas a client has chosen. */
    private static MetadataCommandResult pinned(MetadataCommandResult placed) {
        return new MetadataCommandResult(
                placed.records().stream()
                        .map(record -> record instanceof MetadataRecord.PartitionRecord partition
                                ? partition.pinned()
                                : record)
                        .toList(),
                placed.reply());
    }

    /** Returns the reply that the command would get in this image. */
    public static MetadataCommandReply validate(ClusterImage image, MetadataCommand command) {
        return decide(image, image.index() + 1, command).reply();
    }

    private static MetadataCommandResult form(ClusterImage image, MetadataCommand.FormCluster command) {
        if (command.clusterId().isEmpty() || command.metadataVersion() < 1) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST,
                    "a cluster needs an id and a metadata version, not '" + command.clusterId() + "' and "
                            + command.metadataVersion());
        }
        if (image.clusterId().isEmpty()) {
            return new MetadataCommandResult(
                    List.of(new ClusterRecord(command.clusterId(), command.metadataVersion(), false, false)),
                    MetadataCommandReply.OK);
        }
        return image.clusterId().equals(command.clusterId())
                ? new MetadataCommandResult(List.of(), MetadataCommandReply.OK)
                : MetadataCommandResult.refused(
                        ErrorCode.CLUSTER_ID_MISMATCH,
                        "the cluster has the id '" + image.clusterId() + "', it cannot become '" + command.clusterId()
                                + "'");
    }

    /**
     * Raises the metadata version. It ignores whether this build supports that version, because every voter must reach
     * the same result.
     */
    private static MetadataCommandResult raise(ClusterImage image, MetadataCommand.RaiseMetadataVersion command) {
        if (command.version() <= image.metadataVersion()) {
            return new MetadataCommandResult(List.of(), MetadataCommandReply.OK);
        }
        // Stored logs can call a cluster new after a voter of an older build has given it a version of its own.
        boolean isFounding = command.isNewCluster() && image.metadataVersion() == MetadataVersion.FIRST;
        ClusterRecord raised = new ClusterRecord(
                image.clusterId(),
                command.version(),
                image.healsByDefault() || command.isNewCluster(),
                image.defaultFlushMode() == FlushMode.QUORUM || isFounding);
        return new MetadataCommandResult(List.of(raised), MetadataCommandReply.OK);
    }

    private static MetadataCommandResult allocate(ClusterImage image, MetadataCommand.AllocateProducerIds command) {
        Optional<MetadataCommandResult> refusal = BrokerFencingHandler.checkRegistration(image, command.broker());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        long first = image.nextProducerId();
        if (command.count() < 1 || command.count() > PRODUCER_IDS_MAX || first > Long.MAX_VALUE - command.count()) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST,
                    "a block of " + command.count() + " producer ids after " + first + ", allowed are 1 to "
                            + PRODUCER_IDS_MAX);
        }
        return new MetadataCommandResult(
                List.of(new ProducerIdsRecord(first + command.count())),
                MetadataCommandReply.ok(new MetadataCommandReply.ProducerIdBlock(first, command.count())));
    }
}
