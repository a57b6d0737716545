package io.lograft.metadata.legacy;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommand.CreateTopic;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.LinkRecord;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.control.ChangeTopicsCommandHandler;
import io.lograft.metadata.control.HealthVerdictEnforcer;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.control.MetadataCommandResult;
import io.lograft.metadata.control.PartitionChangeBuilder;
import io.lograft.metadata.control.PreferredLeaderElector;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Decides a command of an old Raft log as the release that appended it did. */
public final class LegacyLogReader {
    private final ClusterImage image;
    private final long index;
    private final PartitionChangeBuilder.Factory drafts;

    private LegacyLogReader(ClusterImage image, long index) {
        this.image = image;
        this.index = index;
        this.drafts = LegacyElection.rulesOf(image);
    }

    /**
     * Returns true if the command needs old rules. Only the controllers of 0.2.0 and before sent {@link
     * MetadataCommand.ElectPreferredLeaders}, but the voters of all releases carry it out at any version.
     */
    public static boolean reads(ClusterImage image, MetadataCommand command) {
        boolean isFormed = !image.clusterId().isEmpty();
        return isFormed
                && (image.metadataVersion() < MetadataVersion.OLDEST_SERVED
                        || command instanceof MetadataCommand.ElectPreferredLeaders);
    }

    /** Returns the records and a reply for a command that this class {@link #reads}. */
    public static MetadataCommandResult decide(ClusterImage image, long index, MetadataCommand command) {
        if (LegacyRefusals.refuses(image, command)) {
            return MetadataCommandResult.refused(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "the cluster's metadata version " + image.metadataVersion() + " does not allow this change");
        }
        MetadataCommandResult decision = new LegacyLogReader(image, index).decide(command);
        return HealthVerdictEnforcer.enforce(image, index, decision, LegacyElection.rulesForVerdicts(image));
    }

    private MetadataCommandResult decide(MetadataCommand command) {
        return switch (command) {
            case MetadataCommand.ChangeTopics batch ->
                ChangeTopicsCommandHandler.decide(
                        image, batch, (draft, part) -> decide(draft, draft.index() + 1, part));
            case MetadataCommand.ElectPreferredLeaders(int partitionsMax) -> electPreferred(partitionsMax);
            case MetadataCommand.ElectLeaders _ -> dispatch(withoutAdoption(), command);
            case CreateTopic topic -> create(topic, renamed -> renamed);
            case MetadataCommand.PlaceTopic place ->
                corrected(
                        command,
                        create(place.topic(), renamed -> new MetadataCommand.PlaceTopic(renamed, place.replicas())));
            case MetadataCommand.AlterMirror(MirrorChange.LinkNew change) -> linkNew(change);
            case MetadataCommand.RestoreFromStorage(RestoreStep step) -> restore(step);
            default -> corrected(command, dispatch(image, command));
        };
    }

    private MetadataCommandResult dispatch(ClusterImage view, MetadataCommand command) {
        return MetadataCommandDispatcher.dispatch(view, index, command, drafts);
    }

    private MetadataCommandResult corrected(MetadataCommand command, MetadataCommandResult today) {
        return new MetadataCommandResult(new LegacyRecords(image).correct(command, today.records()), today.reply());
    }

    private MetadataCommandResult electPreferred(int partitionsMax) {
        List<PartitionId> partitions = PreferredLeaderElector.misplaced(image).values().stream()
                .flatMap(List::stream)
                .sorted()
                .limit(Math.max(0, partitionsMax))
                .toList();
        return new MetadataCommandResult(
                dispatch(image, new MetadataCommand.ElectLeaders(partitions, PartitionElectionKind.PREFERRED))
                        .records(),
                MetadataCommandReply.ok(new MetadataCommandReply.PartitionsChanged(partitions.size())));
    }

    /** Hides that the metadata come from a backup, which only the index shows, so that elections keep a move's target. */
    private ClusterImage withoutAdoption() {
        return LegacyFeature.REPLICA_ADOPTION.isMissingIn(image) && MetadataBackupRestorer.awaitsResume(image)
                ? ClusterImage.empty().apply(1, image.toRecords())
                : image;
    }

    /** Shows all mirrors as ended, so that they keep no names. */
    private ClusterImage withoutMirrorOwnership() {
        return image.apply(
                index,
                image.mirrors().all().stream()
                        .<MetadataRecord>map(
                                mirror -> new MetadataRecord.MirrorRecord(mirror.withState(Mirror.State.ENDED)))
                        .toList());
    }

    private MetadataCommandResult create(CreateTopic topic, Function<CreateTopic, MetadataCommand> toCommand) {
        MetadataCommandResult created = underName(
                topic.name(),
                topic.id(),
                name -> toCommand.apply(new CreateTopic(
                        topic.id(),
                        name,
                        topic.partitionCount(),
                        topic.replicationFactor(),
                        topic.configs(),
                        topic.defaults(),
                        topic.placementSeed(),
                        topic.internal(),
                        topic.validateOnly(),
                        false)));
        return corrected(topic, created);
    }

    private MetadataCommandResult linkNew(MirrorChange.LinkNew change) {
        if (image.mirrors()
                .named(change.link().mirror())
                .filter(mirror -> mirror.state() == Mirror.State.RUNNING)
                .isEmpty()) {
            return dispatch(image, new MetadataCommand.AlterMirror(change));
        }
        MetadataCommandResult created = decide(change.topic());
        List<MetadataRecord> records = new ArrayList<>(created.records());
        if (!records.isEmpty()) {
            records.addFirst(new LinkRecord(change.link()));
        }
        return new MetadataCommandResult(records, created.reply());
    }

    private MetadataCommandResult restore(RestoreStep step) {
        MetadataCommandResult restored = switch (step) {
            case RestoreStep.Create(DeletedTopicRecord shape, long seed) ->
                underName(
                        shape.topic().name(),
                        shape.topic().id(),
                        name -> new MetadataCommand.RestoreFromStorage(new RestoreStep.Create(
                                name.equals(shape.topic().name()) ? shape : shape.with(named(shape.topic(), name)),
                                seed)));
            case RestoreStep.Undelete undelete
            when undelete.newName().isEmpty()
                    && image.topic(undelete.id()).isEmpty()
                    && image.remote().deletedTopics().containsKey(undelete.id()) ->
                underName(
                        image.remote()
                                .deletedTopics()
                                .get(undelete.id())
                                .topic()
                                .name(),
                        undelete.id(),
                        name -> new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(
                                undelete.id(),
                                undelete.placementSeed(),
                                name,
                                undelete.timeMs(),
                                undelete.exchanges())));
            default -> dispatch(withoutMirrorOwnership(), new MetadataCommand.RestoreFromStorage(step));
        };
        // Only the result shows whether the topic is created again, and with which settings.
        boolean hasNewerSettings = restored.records().stream()
                .anyMatch(record ->
                        record instanceof TopicRecord topic && LegacySettings.refusesForTopic(image, topic.configs()));
        return hasNewerSettings
                ? MetadataCommandResult.refused(
                        ErrorCode.INVALID_CONFIG, "the topic's settings need a later metadata version")
                : corrected(new MetadataCommand.RestoreFromStorage(step), restored);
    }

    /** Creates a topic. If its name is free and was not reserved yet, the handlers see another name. */
    private MetadataCommandResult underName(String name, TopicId id, Function<String, MetadataCommand> creation) {
        if (!isReservedOnlyLater(name) || image.topic(name).isPresent()) {
            return dispatch(withoutMirrorOwnership(), creation.apply(name));
        }
        MetadataCommandResult created = dispatch(withoutMirrorOwnership(), creation.apply(name + "-" + id));
        return new MetadataCommandResult(
                created.records().stream()
                        .map(record -> record instanceof TopicRecord topic ? named(topic, name) : record)
                        .toList(),
                created.reply());
    }

    private boolean isReservedOnlyLater(String name) {
        return InternalTopic.named(name)
                .filter(topic -> switch (topic) {
                    case OFFSETS -> false;
                    case TRANSACTIONS, QUEUES -> LegacyFeature.COORDINATOR_TOPICS.isMissingIn(image);
                    case SCHEMAS -> LegacyFeature.SCHEMAS.isMissingIn(image);
                })
                .isPresent();
    }

    private static TopicRecord named(TopicRecord topic, String name) {
        return new TopicRecord(
                topic.id(),
                name,
                topic.minInsyncReplicas(),
                topic.flushMode(),
                topic.configs(),
                topic.internal(),
                topic.growth(),
                topic.restoredEpoch(),
                topic.restoredMs());
    }
}
