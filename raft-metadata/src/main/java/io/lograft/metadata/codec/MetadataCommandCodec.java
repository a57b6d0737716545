package io.lograft.metadata.codec;

import static io.lograft.metadata.codec.MetadataFieldCodec.brokerRef;
import static io.lograft.metadata.codec.MetadataFieldCodec.brokerRefs;
import static io.lograft.metadata.codec.MetadataFieldCodec.storedRefs;
import static io.lograft.metadata.codec.MetadataFieldCodec.topicId;
import static io.lograft.metadata.codec.MetadataFieldCodec.uuid;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.StoredCommand;
import io.lograft.wire.AccessItems;
import java.util.Optional;

/**
 * Converts a {@link MetadataCommand} to and from its protobuf form in the metadata log. Stateless and thread-safe.
 *
 * <p>The rules read Java records, and not the stored messages. The images are typed, so without this codec its
 * conversions would only move into the rules. The compiler would not notice a field that a sender forgets, and an enum
 * value of a newer version would fail in the middle of a rule. {@code log dump} would also need a printer for each
 * command.
 */
public final class MetadataCommandCodec {
    private MetadataCommandCodec() {}

    public static byte[] toBytes(MetadataCommand command) {
        return toProto(command).toByteArray();
    }

    /** Throws {@link UnknownMetadataFormatException} unless the input is a command that this version knows. */
    public static MetadataCommand fromBytes(byte[] bytes) {
        try {
            return fromProto(StoredCommand.parseFrom(bytes));
        } catch (InvalidProtocolBufferException e) {
            throw new UnknownMetadataFormatException(bytes.length + " bytes that are not a command", e);
        }
    }

    /** Converts the command to its protobuf message. */
    public static StoredCommand toProto(MetadataCommand command) {
        StoredCommand.Builder stored = StoredCommand.newBuilder();
        switch (command) {
            case MetadataCommand.NoOp noOp -> stored.setNoOp(StoredCommand.NoOp.getDefaultInstance());
            case MetadataCommand.AddMissingReplicas add ->
                stored.setAddMissingReplicas(StoredCommand.AddMissingReplicas.getDefaultInstance());
            case MetadataCommand.FormCluster form ->
                stored.getFormClusterBuilder()
                        .setClusterId(form.clusterId())
                        .setMetadataVersion(form.metadataVersion());
            case MetadataCommand.RaiseMetadataVersion raise ->
                stored.getRaiseMetadataVersionBuilder()
                        .setVersion(raise.version())
                        .setIsNewCluster(raise.isNewCluster());
            case MetadataCommand.ForgetBroker forget ->
                stored.getForgetBrokerBuilder().setBroker(brokerRef(forget.broker()));
            case MetadataCommand.AnnounceKafkaAddresses announce ->
                stored.getAnnounceKafkaAddressesBuilder()
                        .setBroker(brokerRef(announce.broker()))
                        .addAllAddresses(announce.addresses().stream()
                                .map(MetadataFieldCodec::address)
                                .toList());
            case MetadataCommand.RegisterBroker register -> stored.setRegisterBroker(registerBroker(register));
            case MetadataCommand.UnfenceBroker unfence -> stored.setUnfenceBroker(unfenceBroker(unfence));
            case MetadataCommand.ReportLogs report ->
                stored.getReportLogsBuilder()
                        .setBroker(brokerRef(report.broker()))
                        .addAllLost(report.lost().stream()
                                .map(MetadataCommandCodec::lostReplica)
                                .toList());
            case MetadataCommand.FenceBrokers fence ->
                stored.getFenceBrokersBuilder().addAllBrokers(storedRefs(fence.brokers()));
            case MetadataCommand.UndrainBroker undrain -> stored.setUndrainBroker(brokerRef(undrain.broker()));
            case MetadataCommand.DrainBroker drain ->
                stored.getDrainBrokerBuilder()
                        .setBroker(brokerRef(drain.broker()))
                        .setOnlyIfSafe(drain.onlyIfSafe());
            case MetadataCommand.ReportDirectories report ->
                stored.setReportDirectories(LogDirectoryCommandCodec.toProto(report));
            case MetadataCommand.AssignDirectories assign ->
                stored.setAssignDirectories(LogDirectoryCommandCodec.toProto(assign));
            case MetadataCommand.CreateTopic create -> stored.setCreateTopic(TopicCreationCodec.toProto(create));
            case MetadataCommand.DeleteTopic delete ->
                stored.getDeleteTopicBuilder()
                        .setName(delete.name())
                        .setTopicId(delete.id().map(MetadataFieldCodec::bytes).orElse(ByteString.EMPTY));
            case MetadataCommand.AddPartitions add -> stored.setAddPartitions(TopicCreationCodec.toProto(add));
            case MetadataCommand.PlaceTopic place -> stored.setPlaceTopic(TopicCreationCodec.toProto(place));
            case MetadataCommand.PlacePartitions place -> stored.setPlacePartitions(TopicCreationCodec.toProto(place));
            case MetadataCommand.ChangeTopics several ->
                stored.getChangeTopicsBuilder()
                        .addAllChanges(several.changes().stream()
                                .map(MetadataCommandCodec::toProto)
                                .toList());
            case MetadataCommand.AlterTopic alter -> stored.setAlterTopic(TopicCreationCodec.toProto(alter));
            case MetadataCommand.AlterAccess alter ->
                stored.setAlterAccess(AccessItems.change(alter.put(), alter.remove()));
            case MetadataCommand.AlterMirror alter ->
                stored.setAlterMirror(MirrorMetadataCodec.toProto(alter.change()));
            case MetadataCommand.AlterSettings alter -> stored.setAlterSettings(DynamicSettingsCodec.toProto(alter));
            case MetadataCommand.CommitRemoteLog commit ->
                stored.setCommitRemoteLog(RemoteLogMetadataCodec.toProto(commit));
            case MetadataCommand.ConfirmTail confirm -> stored.setConfirmTail(RemoteLogMetadataCodec.toProto(confirm));
            case MetadataCommand.AdvanceDeletedTopic advance ->
                stored.setAdvanceDeletedTopic(RemoteLogMetadataCodec.toProto(advance));
            case MetadataCommand.NameStoreMarker name ->
                stored.setNameStoreMarker(RemoteLogMetadataCodec.toProto(name.marker()));
            case MetadataCommand.RestoreFromStorage restore ->
                stored.setRestoreFromStorage(RestoreCommandCodec.toProto(restore.step()));
            case MetadataCommand.AlterIsr alter ->
                stored.getAlterIsrBuilder()
                        .addAllProposals(alter.proposals().stream()
                                .map(MetadataCommandCodec::proposal)
                                .toList());
            case MetadataCommand.AllocateProducerIds allocate ->
                stored.getAllocateProducerIdsBuilder()
                        .setBroker(brokerRef(allocate.broker()))
                        .setCount(allocate.count());
            case MetadataCommand.ElectPreferredLeaders elect ->
                stored.getElectPreferredLeadersBuilder().setPartitionsMax(elect.partitionsMax());
            case MetadataCommand.ReportMissingRecords report ->
                stored.setReportMissingRecords(LeadershipCommandCodec.toProto(report));
            case MetadataCommand.HandOverLeadership handOver ->
                stored.setHandOver(LeadershipCommandCodec.toProto(handOver));
            case MetadataCommand.ReassignPartitions reassign ->
                stored.setReassignPartitions(ReassignmentCodec.toProto(reassign));
            case MetadataCommand.JudgeBroker judge -> stored.setJudgeBroker(HealthVerdictCodec.toProto(judge));
            case MetadataCommand.HealingCommand healing -> HealingMetadataCodec.write(healing, stored);
            case MetadataCommand.ElectLeaders elect -> stored.setElectLeaders(LeadershipCommandCodec.toProto(elect));
        }
        return stored.build();
    }

    /** Throws {@link UnknownMetadataFormatException} unless the input is a command that this version knows. */
    public static MetadataCommand fromProto(StoredCommand stored) {
        requireKnown(stored);
        try {
            return decode(stored);
        } catch (IllegalArgumentException e) {
            throw new UnknownMetadataFormatException(
                    "impossible value in command " + stored.getCommandCase() + ": " + e.getMessage(), e);
        }
    }

    private static MetadataCommand decode(StoredCommand stored) {
        return switch (stored.getCommandCase()) {
            case NO_OP -> new MetadataCommand.NoOp();
            case ADD_MISSING_REPLICAS -> new MetadataCommand.AddMissingReplicas();
            case FORM_CLUSTER ->
                new MetadataCommand.FormCluster(
                        stored.getFormCluster().getClusterId(),
                        stored.getFormCluster().getMetadataVersion());
            case RAISE_METADATA_VERSION ->
                new MetadataCommand.RaiseMetadataVersion(
                        stored.getRaiseMetadataVersion().getVersion(),
                        stored.getRaiseMetadataVersion().getIsNewCluster());
            case FORGET_BROKER ->
                new MetadataCommand.ForgetBroker(
                        brokerRef(stored.getForgetBroker().getBroker()));
            case ANNOUNCE_KAFKA_ADDRESSES ->
                new MetadataCommand.AnnounceKafkaAddresses(
                        brokerRef(stored.getAnnounceKafkaAddresses().getBroker()),
                        stored.getAnnounceKafkaAddresses().getAddressesList().stream()
                                .map(MetadataFieldCodec::address)
                                .toList());
            case REGISTER_BROKER -> registerBroker(stored.getRegisterBroker());
            case UNFENCE_BROKER ->
                new MetadataCommand.UnfenceBroker(
                        brokerRef(stored.getUnfenceBroker().getBroker()),
                        stored.getUnfenceBroker().getLostList().stream()
                                .map(MetadataCommandCodec::lostReplica)
                                .toList());
            case REPORT_LOGS ->
                new MetadataCommand.ReportLogs(
                        brokerRef(stored.getReportLogs().getBroker()),
                        stored.getReportLogs().getLostList().stream()
                                .map(MetadataCommandCodec::lostReplica)
                                .toList());
            case FENCE_BROKERS ->
                new MetadataCommand.FenceBrokers(
                        brokerRefs(stored.getFenceBrokers().getBrokersList()));
            case UNDRAIN_BROKER -> new MetadataCommand.UndrainBroker(brokerRef(stored.getUndrainBroker()));
            case DRAIN_BROKER ->
                new MetadataCommand.DrainBroker(
                        brokerRef(stored.getDrainBroker().getBroker()),
                        stored.getDrainBroker().getOnlyIfSafe());
            case CREATE_TOPIC -> TopicCreationCodec.fromProto(stored.getCreateTopic());
            case DELETE_TOPIC ->
                new MetadataCommand.DeleteTopic(
                        stored.getDeleteTopic().getName(),
                        optionalTopicId(stored.getDeleteTopic().getTopicId()));
            case ADD_PARTITIONS -> TopicCreationCodec.fromProto(stored.getAddPartitions());
            case PLACE_TOPIC -> TopicCreationCodec.fromProto(stored.getPlaceTopic());
            case PLACE_PARTITIONS -> TopicCreationCodec.fromProto(stored.getPlacePartitions());
            case CHANGE_TOPICS ->
                new MetadataCommand.ChangeTopics(stored.getChangeTopics().getChangesList().stream()
                        .map(MetadataCommandCodec::fromProto)
                        .toList());
            case ALTER_TOPIC -> TopicCreationCodec.fromProto(stored.getAlterTopic());
            case ALTER_ACCESS ->
                new MetadataCommand.AlterAccess(
                        AccessItems.entries(stored.getAlterAccess().getPutList()),
                        AccessItems.entries(stored.getAlterAccess().getRemoveList()));
            case ALTER_MIRROR ->
                new MetadataCommand.AlterMirror(MirrorMetadataCodec.fromProto(stored.getAlterMirror()));
            case ALTER_SETTINGS -> DynamicSettingsCodec.fromProto(stored.getAlterSettings());
            case COMMIT_REMOTE_LOG -> RemoteLogMetadataCodec.fromProto(stored.getCommitRemoteLog());
            case CONFIRM_TAIL -> RemoteLogMetadataCodec.fromProto(stored.getConfirmTail());
            case ADVANCE_DELETED_TOPIC -> RemoteLogMetadataCodec.fromProto(stored.getAdvanceDeletedTopic());
            case NAME_STORE_MARKER ->
                new MetadataCommand.NameStoreMarker(RemoteLogMetadataCodec.fromProto(stored.getNameStoreMarker()));
            case RESTORE_FROM_STORAGE ->
                new MetadataCommand.RestoreFromStorage(RestoreCommandCodec.fromProto(stored.getRestoreFromStorage()));
            case ALTER_ISR ->
                new MetadataCommand.AlterIsr(stored.getAlterIsr().getProposalsList().stream()
                        .map(MetadataCommandCodec::proposal)
                        .toList());
            case ALLOCATE_PRODUCER_IDS ->
                new MetadataCommand.AllocateProducerIds(
                        brokerRef(stored.getAllocateProducerIds().getBroker()),
                        stored.getAllocateProducerIds().getCount());
            case ELECT_PREFERRED_LEADERS ->
                new MetadataCommand.ElectPreferredLeaders(
                        stored.getElectPreferredLeaders().getPartitionsMax());
            case REPORT_MISSING_RECORDS -> LeadershipCommandCodec.fromProto(stored.getReportMissingRecords());
            case HAND_OVER -> LeadershipCommandCodec.fromProto(stored.getHandOver());
            case REASSIGN_PARTITIONS -> ReassignmentCodec.fromProto(stored.getReassignPartitions());
            case ELECT_LEADERS -> LeadershipCommandCodec.fromProto(stored.getElectLeaders());
            case REPORT_DIRECTORIES -> LogDirectoryCommandCodec.fromProto(stored.getReportDirectories());
            case ASSIGN_DIRECTORIES -> LogDirectoryCommandCodec.fromProto(stored.getAssignDirectories());
            case MOVE_REPLICAS -> HealingMetadataCodec.fromProto(stored.getMoveReplicas());
            case OBSERVE_BROKER -> HealingMetadataCodec.fromProto(stored.getObserveBroker());
            case SET_STAND_IN -> HealingMetadataCodec.fromProto(stored.getSetStandIn());
            case SET_MAINTENANCE -> HealingMetadataCodec.fromProto(stored.getSetMaintenance());
            case JUDGE_BROKER -> HealthVerdictCodec.fromProto(stored.getJudgeBroker());
            case RETIRE_BROKER -> HealingMetadataCodec.fromProto(stored.getRetireBroker());
            case COMMAND_NOT_SET -> throw new UnknownMetadataFormatException("a command that names nothing");
        };
    }

    private static void requireKnown(StoredCommand stored) {
        MetadataFieldCodec.requireKnown("command " + stored.getCommandCase(), stored);
        for (Object value : stored.getAllFields().values()) {
            MetadataFieldCodec.requireKnown("command " + stored.getCommandCase(), (Message) value);
        }
    }

    private static StoredCommand.RegisterBroker registerBroker(MetadataCommand.RegisterBroker register) {
        return StoredCommand.RegisterBroker.newBuilder()
                .setBrokerId(register.id().value())
                .setIncarnation(MetadataFieldCodec.bytes(register.incarnation()))
                .setClusterId(register.clusterId())
                .setAddress(MetadataFieldCodec.address(register.address()))
                .addAllDirectories(MetadataFieldCodec.directoryBytes(register.directories()))
                .setHasOfflineDirectories(!register.isComplete())
                .setReplaceLive(register.replaceLive())
                .build();
    }

    private static MetadataCommand.RegisterBroker registerBroker(StoredCommand.RegisterBroker stored) {
        return new MetadataCommand.RegisterBroker(
                new BrokerId(stored.getBrokerId()),
                uuid(stored.getIncarnation()),
                stored.getClusterId(),
                MetadataFieldCodec.address(stored.getAddress()),
                MetadataFieldCodec.directoryIds(stored.getDirectoriesList()),
                !stored.getHasOfflineDirectories(),
                stored.getReplaceLive());
    }

    private static StoredCommand.UnfenceBroker unfenceBroker(MetadataCommand.UnfenceBroker unfence) {
        StoredCommand.UnfenceBroker.Builder stored =
                StoredCommand.UnfenceBroker.newBuilder().setBroker(brokerRef(unfence.broker()));
        unfence.lost().forEach(lost -> stored.addLost(lostReplica(lost)));
        return stored.build();
    }

    static StoredCommand.LostReplica lostReplica(LostReplica lost) {
        StoredCommand.LostReplica.Builder stored = StoredCommand.LostReplica.newBuilder()
                .setTopicId(MetadataFieldCodec.bytes(lost.partition().topic()))
                .setPartition(lost.partition().partition())
                .setCause(MetadataFieldCodec.cause(lost.cause()))
                .setLastRecordEpoch(lost.lastRecordEpoch())
                .setLogEndOffset(lost.logEndOffset());
        lost.missing()
                .ifPresent(missing -> stored.getMissingBuilder()
                        .setIsOldCopy(missing.isOldCopy())
                        .setHadTail(missing.hadTail()));
        lost.foundIn().ifPresent(directory -> stored.setDirectory(MetadataFieldCodec.bytes(directory)));
        return stored.build();
    }

    static LostReplica lostReplica(StoredCommand.LostReplica stored) {
        return new LostReplica(
                new PartitionId(topicId(stored.getTopicId()), stored.getPartition()),
                MetadataFieldCodec.cause(stored.getCause()),
                stored.getLastRecordEpoch(),
                stored.getLogEndOffset(),
                stored.hasMissing()
                        ? Optional.of(new LostReplica.Missing(
                                stored.getMissing().getIsOldCopy(),
                                stored.getMissing().getHadTail()))
                        : Optional.empty(),
                stored.getDirectory().isEmpty()
                        ? Optional.empty()
                        : Optional.of(MetadataFieldCodec.directoryId(stored.getDirectory())));
    }

    private static StoredCommand.AlterIsr.Proposal proposal(IsrProposal proposal) {
        StoredCommand.AlterIsr.Proposal.Builder stored = StoredCommand.AlterIsr.Proposal.newBuilder()
                .setTopicId(MetadataFieldCodec.bytes(proposal.partition().topic()))
                .setPartition(proposal.partition().partition())
                .setLeader(brokerRef(proposal.leader()))
                .setLeaderEpoch(proposal.leaderEpoch())
                .setPartitionEpoch(proposal.partitionEpoch())
                .addAllMembers(storedRefs(proposal.members()))
                .setCommitMode(MetadataFieldCodec.commitMode(proposal.commitMode()));
        if (!proposal.epochGap().isEmpty()) {
            stored.setEpochGap(MetadataFieldCodec.epochGap(proposal.epochGap()));
        }
        return stored.build();
    }

    private static IsrProposal proposal(StoredCommand.AlterIsr.Proposal stored) {
        MetadataFieldCodec.requireKnown("command ALTER_ISR", stored);
        return new IsrProposal(
                new PartitionId(topicId(stored.getTopicId()), stored.getPartition()),
                brokerRef(stored.getLeader()),
                stored.getLeaderEpoch(),
                stored.getPartitionEpoch(),
                brokerRefs(stored.getMembersList()),
                MetadataFieldCodec.commitMode(stored.getCommitMode()),
                MetadataFieldCodec.epochGap(stored.getEpochGap()));
    }

    private static Optional<TopicId> optionalTopicId(ByteString bytes) {
        return bytes.isEmpty() ? Optional.empty() : Optional.of(topicId(bytes));
    }
}
