package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.access.AccessEntry;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.metadata.codec.MetadataCommandSplitter;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.OffsetGapPlanner;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.EpochStart;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.RestoreClusterResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * One attempt to restore a cluster from a backup. {@link #execute} has its steps. Finished steps show in the metadata and
 * at the coordinators, so any broker can resume an interrupted restore with a new attempt. Owned by: its task.
 *
 * <p>The source's restore point and schemas count for the restored cluster until it has
 * saved its own.
 */
final class ClusterRestoreAttempt {
    /** An interruption costs the work on so many partitions or groups at most. */
    private static final int BATCH_SIZE = 64;

    /** The parts of this cluster that take what the metadata's commands do not restore, and hear of each step. */
    record Targets(
            ClusterRestore.Schemas schemas,
            ClusterRestore.Access access,
            GroupOffsetRestorer offsets,
            Consumer<String> progress) {}

    /** The offsets of one group or queue. */
    private record Offsets(String name, boolean isQueue, List<BackedUpGroupOffset> offsets) {}

    private final RestoreContext context;
    private final LoadedClusterBackup backup;
    private final Targets targets;
    private final RestoreManifestCopier copier;
    private final ClusterRestorePlan plan;
    private final long numberingMs;
    private final long wallMs;
    private final int unverifiedCount;
    private final boolean takesOver;
    private final Optional<String> whyNoTakeOver;
    private final List<String> notes = new ArrayList<>();
    private boolean isExecuted;

    /** Finds the logs in the bucket, and plans the restore. It changes nothing. */
    ClusterRestoreAttempt(
            RestoreContext context,
            LoadedClusterBackup backup,
            Targets targets,
            CleanupConfig cleanup,
            boolean wantsTakeOver) {
        this.context = context;
        this.backup = backup;
        this.targets = targets;
        targets.progress()
                .accept("finding the records of "
                        + Amount.of(backup.image().topics().size(), "topic") + " in remote storage");
        RestorableRemoteLogFinder finder = RestorableRemoteLogFinder.in(backup, context);
        HeldRecordRecovery heldRecords =
                new HeldRecordRecovery(context.bucket(), backup.point().content());
        List<RestorableRemoteLogFinder.Found> newest = finder.all();
        List<RestorableRemoteLogFinder.Found> found = heldRecords.applyToAll(newest);
        HeldRecordRecovery.note(newest, found).ifPresent(notes::add);
        List<RestorableRemoteLog> logs =
                found.stream().flatMap(one -> one.log().stream()).toList();
        int uploadedEpoch = logs.stream()
                .flatMap(log -> log.pointer().extent().epochs().stream())
                .mapToInt(EpochStart::epoch)
                .reduce(0, Math::max);
        this.copier = new RestoreManifestCopier(context, finder, heldRecords);
        this.wallMs = context.clock().wallMs();
        this.numberingMs = MetadataBackupRestorer.numberingMs(
                backup.image(), uploadedEpoch, backup.metadata().timeMs(), wallMs);
        this.plan = new ClusterRestorePlan(
                backup.image(),
                found,
                numberingMs,
                new RestoredSettings(backup.image(), image()).topicDefaults(cleanup));
        this.unverifiedCount = RestorableRemoteLog.unverifiedCount(logs);
        this.whyNoTakeOver = finder.takeOverBlockedReason(found).filter(why -> wantsTakeOver);
        this.takesOver = wantsTakeOver && whyNoTakeOver.isEmpty();
    }

    /**
     * Restores what the cluster still lacks, by the constructor's plan. Begin and Finish record the restore's state in
     * the metadata. If another broker finishes first, the remaining steps do nothing.
     */
    void execute() {
        isExecuted = true;
        targets.progress().accept("restoring schemas, settings and users");
        scheduleVerification();
        int jumpCount = claimJumpCount();
        restoreSchemas(jumpCount);
        submit(new RestoreStep.Begin(
                backup.image().clusterId(), MetadataBackupRestorer.nextProducerId(backup.image(), numberingMs)));
        restoreSettingsAndAccess();
        copyManifests();
        adoptLogStarts();
        beginEarliestReset();
        createTopics(jumpCount);
        restoreOffsets();
        finish(context, backup.image(), takesOver);
    }

    /** Describes what the attempt has restored, or would restore. */
    RestoreClusterResponse report() {
        return RestoreReport.ofCluster(backup, plan, offsetPlan(), image())
                .addAllNotes(notes)
                .addAllNotes(image().earliestReset(context.clock().wallMs()).map(EarliestResetPeriod::note).stream()
                        .toList())
                .addAllNotes(verificationNote().stream().toList())
                .addAllNotes(whyNoTakeOver.stream().toList())
                .build();
    }

    /** This comes before the other steps, because {@link RestoreVerificationTask} looks only once after the restore. */
    private void scheduleVerification() {
        if (unverifiedCount > 0) {
            RestoreVerificationProgress.START.save(context.bucket().store(), image().clusterId());
        }
    }

    private Optional<String> verificationNote() {
        return unverifiedCount == 0 ? Optional.empty() : Optional.of(RestoreReport.ofVerifiedLater(unverifiedCount));
    }

    /** Returns how many times offsets and schema ids jump ahead, so that none is reused. It is 0 after the restore. */
    private int claimJumpCount() {
        RestoreNumberAllocator numbers = new RestoreNumberAllocator(context.bucket());
        return isUnfinished()
                ? numbers.claim(image().clusterId(), backup.lastKnownRestore())
                        + numbers.copyRestoreJumpsAfter(backup.image())
                : 0;
    }

    /** They come first, so an id that has another schema here refuses the restore before it has begun. */
    private void restoreSchemas(int jumpCount) {
        if (image().remote().origin().isEmpty()) {
            await(targets.schemas().put(backup.schemas().orElse(SchemaRegistryBackupFile.EMPTY), jumpCount));
        }
    }

    /** The settings come before the topics, as they may hold their retention. */
    private void restoreSettingsAndAccess() {
        RestoredSettings missing = new RestoredSettings(backup.image(), image());
        missing.settings().forEach(this::submit);
        for (List<AccessEntry> entries : missing.access()) {
            if (isUnfinished()) {
                RestoreContext.awaitAccepted(targets.access().put(entries));
            }
        }
    }

    /** A manifest lists one partition's objects. Each batch of copies is then recorded in the metadata ("adopted"). */
    private void copyManifests() {
        List<RestorableRemoteLog> logs = Stream.concat(plan.topics().stream(), plan.deletedTopics().stream())
                .flatMap(topic -> topic.logs().stream())
                .filter(log -> lacksPointer(log.id()))
                .toList();
        inBatches(
                "adopting the records of partitions",
                logs,
                batch -> adopt(Task.each(batch, RestoreBucketLister.CONCURRENCY, copier::of).stream()
                        .flatMap(Optional::stream)
                        .toList()));
    }

    /** A partition whose records have expired while the store was down has a start, but no manifest. */
    private void adoptLogStarts() {
        adopt(backup.image().remote().logs().stream()
                .filter(pointer -> !pointer.hasManifest() && pointer.extent().endOffset() > 0)
                .filter(pointer -> lacksPointer(pointer.id()))
                .toList());
    }

    private boolean lacksPointer(PartitionId id) {
        ClusterImage image = image();
        return RestoreMetadataCommandHandler.isNew(image, id.topic())
                && image.remote().log(id).generation() == 0;
    }

    private void adopt(List<RemoteLogRecord> pointers) {
        submitInParts(pointers, part -> new RestoreStep.Adopt(part, List.of()));
    }

    /** Groups that are newer than the restore point have no offsets. */
    private void beginEarliestReset() {
        if (image().supports(Feature.EARLIEST_RESET)) {
            String period = EarliestResetPeriod.from(context.clock().wallMs()).toString();
            submit(new MetadataCommand.AlterSettings(
                    SettingsOwner.ALL_BROKERS,
                    new TreeMap<>(Map.of(GroupSettingTable.EARLIEST_RESET.key(), period)),
                    new TreeSet<>(),
                    false));
        }
    }

    /** A deleted topic jumps too, because the source may have restored it since the backup. */
    private void createTopics(int jumpCount) {
        List<DeletedTopicRecord> deleted = missing(plan.deletedTopics(), jumpCount);
        List<DeletedTopicRecord> existing = missing(plan.topics(), jumpCount);
        submitInParts(deleted, part -> new RestoreStep.Adopt(List.of(), part));
        inBatches(
                "creating topics",
                existing,
                batch -> batch.forEach(topic ->
                        submit(new RestoreStep.Create(topic, context.random().getAsLong()))));
    }

    private List<DeletedTopicRecord> missing(List<ClusterRestorePlan.PlannedTopic> topics, int jumpCount) {
        ClusterImage image = image();
        ToLongFunction<PartitionId> reached = backup.reachedOffsets();
        return topics.stream()
                .filter(topic -> RestoreMetadataCommandHandler.isNew(image, topic.id()))
                .map(topic -> topic.resumedAt(topic.logs().isEmpty() ? 0 : wallMs))
                .map(shape -> jumpCount == 0 ? shape : OffsetGapPlanner.afterUploads(image, shape, reached, jumpCount))
                .toList();
    }

    private void restoreOffsets() {
        OffsetRestorePlan offsets = offsetPlan();
        List<Offsets> all = new ArrayList<>();
        offsets.groups().forEach((group, saved) -> all.add(new Offsets(group, false, saved)));
        offsets.queues().forEach((queue, saved) -> all.add(new Offsets(queue, true, saved)));
        inBatches("restoring the offsets of groups and queues", all, batch -> {
            var refusals = Task.each(batch, RestoreBucketLister.CONCURRENCY, this::tryToRestore);
            for (int i = 0; i < batch.size(); i++) {
                if (refusals.get(i).isPresent()) {
                    noteOrThrow(batch.get(i), refusals.get(i).get());
                }
            }
        });
    }

    /** Returns the coordinator's refusal, if any. */
    private Optional<RequestFailedException> tryToRestore(Offsets one) {
        try {
            if (one.isQueue()) {
                targets.offsets().start(one.name(), one.offsets());
            } else {
                targets.offsets().commit(one.name(), one.offsets());
            }
            return Optional.empty();
        } catch (RequestFailedException refusal) {
            return Optional.of(refusal);
        }
    }

    /**
     * Throws if another attempt can succeed. Otherwise the name is only noted, because a restore that never ends would
     * keep the cluster from writing backups.
     */
    private void noteOrThrow(Offsets offsets, RequestFailedException refusal) {
        String message = "the offsets of " + (offsets.isQueue() ? "queue " : "group ")
                + TopicNameAndConfigValidator.abbreviate(offsets.name()) + " are not restored: " + refusal.getMessage();
        boolean isPermanent = switch (refusal.code()) {
            case INCONSISTENT_GROUP_PROTOCOL, INVALID_GROUP_ID, INVALID_REQUEST -> true;
            default -> false;
        };
        if (!isPermanent) {
            throw RestoreFailures.failed(message, refusal);
        }
        notes.add(message);
    }

    /**
     * Returns the plan for restoring group offsets. If an earlier attempt has already adopted the remote logs, the plan
     * uses the ranges adopted then, because a source cluster that still runs may have uploaded more since.
     */
    private OffsetRestorePlan offsetPlan() {
        SortedMap<PartitionId, RemoteExtent> extents = plan.extents();
        if (isExecuted) {
            ClusterImage image = image();
            extents.keySet().removeIf(id -> image.partition(id).isEmpty());
            extents.replaceAll((id, planned) -> image.remote().log(id).extent());
        }
        return new OffsetRestorePlan(backup, plan.topics(), extents);
    }

    /** Ends the restore of this metadata. The source may itself have taken over the objects of a cluster before it. */
    static void finish(RestoreContext context, ClusterImage saved, boolean takesOver) {
        List<String> takenOver = new ArrayList<>();
        if (takesOver) {
            takenOver.add(saved.clusterId());
            takenOver.addAll(saved.remote().takenOver());
        }
        OriginRecord origin = new OriginRecord(
                saved.clusterId(), true, takenOver, takesOver ? context.clock().wallMs() : 0);
        context.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Finish(origin)));
    }

    private <T> void inBatches(String activity, List<T> items, Consumer<List<T>> work) {
        for (int from = 0; from < items.size() && isUnfinished(); from += BATCH_SIZE) {
            targets.progress().accept(activity + ", " + from + " of " + items.size());
            work.accept(items.subList(from, Math.min(items.size(), from + BATCH_SIZE)));
        }
    }

    private <T> void submitInParts(List<T> items, Function<List<T>, RestoreStep> step) {
        for (List<T> part :
                MetadataCommandSplitter.of(items, some -> new MetadataCommand.RestoreFromStorage(step.apply(some)))) {
            if (!part.isEmpty()) {
                submit(step.apply(part));
            }
        }
    }

    private void submit(RestoreStep step) {
        submit(new MetadataCommand.RestoreFromStorage(step));
    }

    private void submit(MetadataCommand command) {
        if (isUnfinished()) {
            context.submit(command);
        }
    }

    /** Another broker may finish first. Nothing is restored after that, or what was deleted since would come back. */
    private boolean isUnfinished() {
        return !ClusterRestore.isRestored(image());
    }

    private ClusterImage image() {
        return context.image().get();
    }
}
