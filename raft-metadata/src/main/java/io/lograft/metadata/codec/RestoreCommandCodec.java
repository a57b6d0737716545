package io.lograft.metadata.codec;

import com.google.protobuf.Message;
import io.lograft.metadata.command.MetadataRecord.CopyRestoreRecord;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.StoredCommand;
import io.lograft.proto.v1.StoredRecord;

/**
 * Converts the metadata commands that restore a topic or a cluster to and from protobuf. Also converts the metadata
 * records that say how a cluster was restored. Stateless and thread-safe.
 */
final class RestoreCommandCodec {
    private RestoreCommandCodec() {}

    static StoredCommand.RestoreFromStorage toProto(RestoreStep step) {
        var stored = StoredCommand.RestoreFromStorage.newBuilder();
        switch (step) {
            case RestoreStep.Undelete undelete ->
                stored.getUndeleteBuilder()
                        .setTopicId(MetadataFieldCodec.bytes(undelete.id()))
                        .setPlacementSeed(undelete.placementSeed())
                        .setNewName(undelete.newName())
                        .setTimeMs(undelete.timeMs())
                        .setExchanges(undelete.exchanges());
            case RestoreStep.Begin begin ->
                stored.getBeginBuilder().setSource(begin.source()).setNextProducerId(begin.nextProducerId());
            case RestoreStep.Adopt adopt ->
                stored.getAdoptBuilder()
                        .addAllLogs(adopt.logs().stream()
                                .map(RemoteLogMetadataCodec::toProto)
                                .toList())
                        .addAllDeletedTopics(adopt.deletedTopics().stream()
                                .map(RemoteLogMetadataCodec::toProto)
                                .toList());
            case RestoreStep.Create create ->
                stored.getCreateBuilder()
                        .setTopic(RemoteLogMetadataCodec.toProto(create.topic()))
                        .setPlacementSeed(create.placementSeed());
            case RestoreStep.AdoptReplicas found ->
                stored.getAdoptReplicasBuilder()
                        .setBrokerId(found.broker().value())
                        .setDirectory(MetadataFieldCodec.bytes(found.directory()))
                        .addAllLogs(found.logs().stream()
                                .map(MetadataCommandCodec::lostReplica)
                                .toList());
            case RestoreStep.SkipLost skip ->
                stored.getSkipLostBuilder()
                        .setNumber(skip.number())
                        .setIdentity(skip.identity())
                        .setTimeMs(skip.timeMs())
                        .addAllLogs(skip.logs().stream()
                                .map(MetadataCommandCodec::lostReplica)
                                .toList());
            case RestoreStep.SetSchemaIdFloor ids ->
                stored.getSetSchemaIdFloorBuilder().setFloor(ids.floor());
            case RestoreStep.Finish finish -> stored.setFinish(toProto(finish.origin()));
        }
        return stored.build();
    }

    static StoredRecord.Origin toProto(OriginRecord origin) {
        return StoredRecord.Origin.newBuilder()
                .setSource(origin.source())
                .setIsComplete(origin.isComplete())
                .addAllTakenOver(origin.takenOver())
                .setTakenOverMs(origin.takenOverMs())
                .build();
    }

    static RestoreStep fromProto(StoredCommand.RestoreFromStorage stored) {
        stored.getAllFields().values().forEach(step -> requireKnown((Message) step));
        return switch (stored.getStepCase()) {
            case UNDELETE ->
                new RestoreStep.Undelete(
                        MetadataFieldCodec.topicId(stored.getUndelete().getTopicId()),
                        stored.getUndelete().getPlacementSeed(),
                        stored.getUndelete().getNewName(),
                        stored.getUndelete().getTimeMs(),
                        stored.getUndelete().getExchanges());
            case BEGIN ->
                new RestoreStep.Begin(
                        stored.getBegin().getSource(), stored.getBegin().getNextProducerId());
            case ADOPT ->
                new RestoreStep.Adopt(
                        stored.getAdopt().getLogsList().stream()
                                .map(log -> RemoteLogMetadataCodec.fromProto(requireKnown(log)))
                                .toList(),
                        stored.getAdopt().getDeletedTopicsList().stream()
                                .map(topic -> RemoteLogMetadataCodec.fromProto(requireKnown(topic)))
                                .toList());
            case CREATE ->
                new RestoreStep.Create(
                        RemoteLogMetadataCodec.fromProto(
                                requireKnown(stored.getCreate().getTopic())),
                        stored.getCreate().getPlacementSeed());
            case ADOPT_REPLICAS ->
                new RestoreStep.AdoptReplicas(
                        new BrokerId(stored.getAdoptReplicas().getBrokerId()),
                        MetadataFieldCodec.directoryId(stored.getAdoptReplicas().getDirectory()),
                        stored.getAdoptReplicas().getLogsList().stream()
                                .map(log -> MetadataCommandCodec.lostReplica(requireKnown(log)))
                                .toList());
            case SKIP_LOST ->
                new RestoreStep.SkipLost(
                        stored.getSkipLost().getNumber(),
                        stored.getSkipLost().getIdentity(),
                        stored.getSkipLost().getTimeMs(),
                        stored.getSkipLost().getLogsList().stream()
                                .map(log -> MetadataCommandCodec.lostReplica(requireKnown(log)))
                                .toList());
            case SET_SCHEMA_ID_FLOOR ->
                new RestoreStep.SetSchemaIdFloor(stored.getSetSchemaIdFloor().getFloor());
            case FINISH -> new RestoreStep.Finish(fromProto(stored.getFinish()));
            case STEP_NOT_SET -> throw new IllegalArgumentException("no step is named");
        };
    }

    static OriginRecord fromProto(StoredRecord.Origin stored) {
        return new OriginRecord(
                stored.getSource(), stored.getIsComplete(), stored.getTakenOverList(), stored.getTakenOverMs());
    }

    static StoredRecord.CopyRestore toProto(CopyRestoreRecord restore) {
        return StoredRecord.CopyRestore.newBuilder()
                .setNumber(restore.number())
                .setIdentity(restore.identity())
                .setLeaderEpoch(restore.leaderEpoch())
                .setJumpCount(restore.jumpCount())
                .setHighestJumpCount(restore.highestJumpCount())
                .setDueSchemaJumpCount(restore.dueSchemaJumpCount())
                .setSchemaIdFloor(restore.schemaIdFloor())
                .build();
    }

    static CopyRestoreRecord fromProto(StoredRecord.CopyRestore stored) {
        return new CopyRestoreRecord(
                stored.getNumber(),
                stored.getIdentity(),
                stored.getLeaderEpoch(),
                stored.getJumpCount(),
                stored.getHighestJumpCount(),
                stored.getDueSchemaJumpCount(),
                stored.getSchemaIdFloor());
    }

    private static <M extends Message> M requireKnown(M part) {
        MetadataFieldCodec.requireKnown("command RESTORE_FROM_STORAGE", part);
        return part;
    }
}
