package io.lograft.metadata.control;

import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.ClusterRecord;
import io.lograft.metadata.command.MetadataRecord.ProducerIdsRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * The entry point of the controller's decision logic. It passes each metadata command to its handler, and returns the
 * resulting records and reply. Pure.
 */
public final class MetadataControl {
    /** More producer ids in one block are refused. */
    public static final int PRODUCER_IDS_MAX = 100_000;

    private MetadataControl() {}

    /**
     * Decides how the command, at that index of the log, changes the image. Does not change anything itself; the caller
     * applies the records with the same index, which must be above the image's. Never throws for a bad command.
     */
    public static Decision decide(ClusterImage image, long index, MetadataCommand command) {
        boolean isFormed = !image.clusterId().isEmpty();
        if (command instanceof MetadataCommand.NoOp) {
            return new Decision(List.of(), CommandReply.OK);
        }
        if (!isFormed && !(command instanceof MetadataCommand.FormCluster)) {
            return Decision.refused(ErrorCode.UNAVAILABLE, "the cluster is not formed yet");
        }
        return HealthChange.enforce(image, index, byItsRules(image, index, command));
    }

    private static Decision byItsRules(ClusterImage image, long index, MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.NoOp noOp -> new Decision(List.of(), CommandReply.OK);
            case MetadataCommand.FormCluster form -> form(image, form);
            case MetadataCommand.RaiseMetadataVersion raise -> raise(image, raise);
            case MetadataCommand.ForgetBroker forget -> BrokerRemoval.decide(image, forget);
            case MetadataCommand.AnnounceKafkaAddresses announce -> BrokerChange.announce(image, announce);
            case MetadataCommand.RegisterBroker register -> BrokerRegistration.decide(image, index, register);
            case MetadataCommand.UnfenceBroker unfence -> BrokerChange.unfence(image, index, unfence);
            case MetadataCommand.FenceBrokers fence -> BrokerChange.fence(image, index, fence);
            case MetadataCommand.UndrainBroker undrain -> BrokerChange.undrain(image, index, undrain.broker());
            case MetadataCommand.DrainBroker drain -> BrokerChange.drain(image, index, drain);
            case MetadataCommand.ReportDirectories report -> DirectoryChange.report(image, index, report);
            case MetadataCommand.AssignDirectories assign -> DirectoryChange.assign(image, assign);
            case MetadataCommand.CreateTopic create -> TopicChange.create(image, create);
            case MetadataCommand.PlaceTopic place -> pinned(image, TopicChange.create(image, place));
            case MetadataCommand.PlacePartitions place ->
                MirrorRules.checkNotMirrored(image, place.partitions().name())
                        .orElseGet(() -> pinned(image, TopicChange.addPartitions(image, place)));
            case MetadataCommand.DeleteTopic delete -> TopicChange.delete(image, delete);
            case MetadataCommand.AddPartitions add ->
                MirrorRules.checkNotMirrored(image, add.name()).orElseGet(() -> TopicChange.addPartitions(image, add));
            case MetadataCommand.ChangeTopics several -> SeveralTopics.decide(image, index, several);
            case MetadataCommand.AddMissingReplicas add -> MissingReplicas.decide(image);
            case MetadataCommand.AlterTopic alter -> TopicSettingsChange.alter(image, alter);
            case MetadataCommand.AlterAccess alter -> AccessChange.decide(image, alter);
            case MetadataCommand.AlterMirror alter -> MirrorRules.decide(image, alter.change());
            case MetadataCommand.AlterSettings alter -> RuntimeSettings.alter(image, alter);
            case MetadataCommand.CommitRemoteLog commit -> RemoteLogChange.commit(image, commit);
            case MetadataCommand.ConfirmTail confirm -> TopicSeal.confirmTail(image, confirm);
            case MetadataCommand.AdvanceDeletedTopic advance -> RemoteLogChange.advance(image, advance);
            case MetadataCommand.RestoreFromStorage restore -> RestoreRules.decide(image, restore.step());
            case MetadataCommand.AlterIsr alter -> IsrChange.decide(image, alter);
            case MetadataCommand.AllocateProducerIds allocate -> allocate(image, allocate);
            case MetadataCommand.ElectPreferredLeaders elect -> PreferredLeaders.decide(image, elect);
            case MetadataCommand.HandOverLeadership handOver -> LeaderHandOver.decide(image, handOver);
            case MetadataCommand.ReassignPartitions reassign ->
                MissingReplicas.yieldTo(image, Reassignments.decide(image, reassign));
            case MetadataCommand.ElectLeaders elect -> LeaderElections.decide(image, elect);
            case MetadataCommand.JudgeBroker judge -> HealthChange.judge(image, judge);
            case MetadataCommand.OfHealing healing -> HealingChange.decide(image, healing);
        };
    }

    /** Pins new partitions whose replicas a client has chosen. */
    private static Decision pinned(ClusterImage image, Decision placed) {
        if (!image.supports(Feature.HEALING)) {
            return placed;
        }
        return new Decision(
                placed.records().stream()
                        .map(record -> record instanceof MetadataRecord.PartitionRecord partition
                                ? partition.pinned()
                                : record)
                        .toList(),
                placed.reply());
    }

    /** The reply that a command which adds partitions would get. Cheap, as it places no replicas. */
    public static CommandReply validateAddition(ClusterImage image, MetadataCommand command) {
        Optional<Decision> refusal = switch (command) {
            case MetadataCommand.AddPartitions add ->
                MirrorRules.checkNotMirrored(image, add.name())
                        .or(() -> TopicChange.checkAddition(image, add, Optional.empty()));
            case MetadataCommand.PlacePartitions place ->
                MirrorRules.checkNotMirrored(image, place.partitions().name())
                        .or(() -> ChosenReplicas.check(image, place.replicas()))
                        .or(() -> TopicChange.checkAddition(image, place.partitions(), Optional.of(place.replicas())));
            default -> throw new IllegalArgumentException(command + " adds no partitions");
        };
        return refusal.map(Decision::reply).orElse(CommandReply.OK);
    }

    private static Decision form(ClusterImage image, MetadataCommand.FormCluster command) {
        if (command.clusterId().isEmpty() || command.metadataVersion() < 1) {
            return Decision.refused(
                    ErrorCode.INVALID_REQUEST,
                    "a cluster needs an id and a metadata version, not '" + command.clusterId() + "' and "
                            + command.metadataVersion());
        }
        if (image.clusterId().isEmpty()) {
            return new Decision(
                    List.of(new ClusterRecord(command.clusterId(), command.metadataVersion())), CommandReply.OK);
        }
        return image.clusterId().equals(command.clusterId())
                ? new Decision(List.of(), CommandReply.OK)
                : Decision.refused(
                        ErrorCode.CLUSTER_ID_MISMATCH,
                        "the cluster has the id '" + image.clusterId() + "', it cannot become '" + command.clusterId()
                                + "'");
    }

    /**
     * Raises the metadata version. It ignores whether this build supports that version, because every voter must reach
     * the same result.
     */
    private static Decision raise(ClusterImage image, MetadataCommand.RaiseMetadataVersion command) {
        return command.version() > image.metadataVersion()
                ? new Decision(
                        List.of(new ClusterRecord(
                                image.clusterId(),
                                command.version(),
                                image.healsByDefault() || command.isNewCluster())),
                        CommandReply.OK)
                : new Decision(List.of(), CommandReply.OK);
    }

    private static Decision allocate(ClusterImage image, MetadataCommand.AllocateProducerIds command) {
        Optional<Decision> refusal = BrokerChange.checkRegistration(image, command.broker());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        long first = image.nextProducerId();
        if (command.count() < 1 || command.count() > PRODUCER_IDS_MAX || first > Long.MAX_VALUE - command.count()) {
            return Decision.refused(
                    ErrorCode.INVALID_REQUEST,
                    "a block of " + command.count() + " producer ids after " + first + ", allowed are 1 to "
                            + PRODUCER_IDS_MAX);
        }
        return new Decision(
                List.of(new ProducerIdsRecord(first + command.count())),
                CommandReply.ok(new CommandReply.ProducerIdBlock(first, command.count())));
    }
}
