package io.lograft.broker.remote.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.access.AccessEntry;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.cluster.ClusterTask;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.remote.restore.ClusterRestoreSteps.Offsets;
import io.lograft.broker.remote.restore.ClusterRestoreSteps.Step;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.EpochStart;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores another cluster's backup into this empty cluster, by executing {@link ClusterRestoreSteps}. If the broker
 * that runs the restore dies, another broker resumes the work. Owned by: the event loop passed in with its context, but
 * any thread may call {@link #run}.
 */
public final class ClusterRestore {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterRestore.class);

    /** Stores users, ACLs and quotas in the name of the caller. */
    public interface Access {
        CompletableFuture<MetadataCommandReply> put(List<AccessEntry> entries);
    }

    /**
     * Adds the schemas of a backup to the registry. It may be repeated, and fails with a
     * {@link RequestFailedException}.
     */
    public interface Schemas {
        /**
         * Restores the schemas, and then makes the next schema id jump {@code jumpCount} times, which is 0 before
         * metadata version 7.
         */
        CompletableFuture<Void> put(SchemaRegistryBackupFile backup, int jumpCount);
    }

    private final RestoreContext context;
    private final Schemas schemas;
    private final Optional<String> ownUrl;
    private final GroupOffsetRestorer offsets;
    private final CleanupConfig cleanup;

    private CompletableFuture<?> lastRun = completedFuture(null);

    /** {@code ownUrl} is this broker's {@code remote.storage.url}, and {@code cleanup} its default for topics. */
    public ClusterRestore(
            RestoreContext context,
            Optional<String> ownUrl,
            CleanupConfig cleanup,
            GroupOffsetRestorer offsets,
            Schemas schemas) {
        this.cleanup = cleanup;
        this.schemas = schemas;
        this.context = context;
        this.ownUrl = ownUrl;
        this.offsets = offsets;
    }

    /** Begins when the restores before it on this broker are over. See {@link RestoreFailures#of} for its failures. */
    public CompletableFuture<RestoreClusterResponse> run(RestoreClusterRequest request, Access access) {
        return completedFuture(null).thenComposeAsync(nothing -> enqueue(request, access), context.loop());
    }

    private CompletableFuture<RestoreClusterResponse> enqueue(RestoreClusterRequest request, Access access) {
        CompletableFuture<RestoreClusterResponse> run = lastRun.handle((before, failure) -> null)
                .thenCompose(turn -> context.currentImage())
                .thenCompose(image -> sourceOf(request, image))
                .thenCompose(source -> isRestored(image())
                        ? handleAlreadyRestored(request, source)
                        : LoadedClusterBackup.read(context.bucket(), source)
                                .thenCompose(backup -> restore(request, backup, access)))
                .thenCompose(report -> request.getExecute() ? onceSaved(report) : completedFuture(report));
        lastRun = run;
        return run;
    }

    /** Clients start when the restore has answered. By then, the cluster's newest backup must not be one from before it. */
    private CompletableFuture<RestoreClusterResponse> onceSaved(RestoreClusterResponse report) {
        return LoadedClusterBackup.metadataOf(context.bucket(), image().clusterId())
                .thenCompose(newest -> newest.content()
                                .filter(saved -> isRestored(saved.image()))
                                .isPresent()
                        ? completedFuture(null)
                        : save(image()))
                .handle((saved, failure) -> {
                    if (failure == null) {
                        return report;
                    }
                    log(report);
                    throw RestoreFailures.failed(
                            "the cluster is restored, but has no backup of its own yet; run the command again before you"
                                    + " start clients, and read its warnings in the brokers' logs: "
                                    + FutureErrors.unwrap(failure).getMessage(),
                            failure);
                });
    }

    private static boolean isRestored(ClusterImage image) {
        return image.remote().origin().filter(OriginRecord::isComplete).isPresent();
    }

    /** Any broker may write this backup, because the metadata's index orders them. */
    private CompletableFuture<Void> save(ClusterImage image) {
        long wallMs = context.clock().wallMs();
        String key = new BackupObjectKeys.Version(
                        BackupObjectKeys.METADATA.prefix(image.clusterId()), image.index(), wallMs)
                .key();
        return context.bucket().store().put(key, List.of(ByteBuffer.wrap(new MetadataBackup(image, wallMs).toBytes())));
    }

    /** Returns the task that continues a restore whose broker has died. */
    public ClusterTask continuation() {
        return new StalledRestoreResumeTask(this, context.clock());
    }

    /** Returns true while a restore runs on this broker. */
    boolean isRunning() {
        return !lastRun.isDone();
    }

    /** Continues the restore and logs its result. It never takes over the source's objects, as only an operator may decide that. */
    CompletableFuture<RestoreClusterResponse> continueWithoutCaller() {
        LOG.info("continuing the restore of this cluster, which has made no progress");
        RestoreClusterRequest request = RestoreClusterRequest.newBuilder()
                .setUrl(ownUrl.orElse(""))
                .setExecute(true)
                .build();
        return enqueue(request, entries -> completedFuture(withoutCaller(image())))
                .whenComplete(ClusterRestore::logOutcome);
    }

    /** Only a caller may change users and ACLs. Once that step is over, what is missing was left out on purpose. */
    private static MetadataCommandReply withoutCaller(ClusterImage image) {
        boolean isOver = !image.remote().logs().isEmpty()
                || image.topics().stream().anyMatch(topic -> topic.restoredEpoch() > 0);
        return isOver
                ? MetadataCommandReply.OK
                : MetadataCommandReply.refused(
                        ErrorCode.RESTORE_FAILED,
                        "it has stopped before the users and ACLs; run \"lograft cluster restore\" again");
    }

    private static void logOutcome(RestoreClusterResponse report, Throwable failure) {
        if (failure != null) {
            RestoreFailures.of(failure)
                    .ifPresentOrElse(
                            refused ->
                                    LOG.warn("the restore of this cluster is not complete: {}", refused.getMessage()),
                            () -> LOG.warn("the restore of this cluster has failed", failure));
            return;
        }
        log(report);
    }

    private static void log(RestoreClusterResponse report) {
        LOG.info("restored from cluster {}", report.getSourceClusterId());
        report.getNotesList().forEach(note -> LOG.warn("restore: {}", note));
        report.getGroupsAtRiskList()
                .forEach(group -> LOG.warn(
                        "restore: {} may skip records whose output is lost: {}", group.getName(), group.getReason()));
    }

    private ClusterImage image() {
        return context.image().get();
    }

    private CompletableFuture<String> sourceOf(RestoreClusterRequest request, ClusterImage image) {
        if (image.remote().origin().isEmpty()) {
            refuse(RestoreMetadataCommandHandler.whyNotEmpty(image));
        }
        return new RestoreSourceResolver(ownUrl, context.bucket())
                .find(request.getUrl(), image)
                .thenApply(source -> {
                    refuse(RestoreMetadataCommandHandler.blockedReason(image(), source));
                    return source;
                });
    }

    private static void refuse(Optional<String> blockedReason) {
        if (blockedReason.isPresent()) {
            throw RestoreFailures.failed(blockedReason.get());
        }
    }

    /** Nothing is restored twice, or what was deleted since would come back. */
    private CompletableFuture<RestoreClusterResponse> handleAlreadyRestored(
            RestoreClusterRequest request, String source) {
        boolean takesOver = request.getExecute()
                && request.getTakeOver()
                && image().remote().takenOver().isEmpty();
        CompletableFuture<Optional<String>> blockedReason = takesOver
                ? LoadedClusterBackup.read(context.bucket(), source).thenCompose(backup -> takeOver(finderIn(backup)))
                : completedFuture(Optional.empty());
        return blockedReason.thenCompose(why -> RestoreVerificationProgress.read(
                        context.bucket().store(), image().clusterId())
                .thenApply(progress -> RestoreReport.ofState(source, image())
                        .setWasComplete(true)
                        .addAllNotes(why.stream().toList())
                        .addAllNotes(progress.map(known -> known.describe(image())).stream()
                                .toList())
                        .build()));
    }

    /** Takes over the source's objects, or returns the reason why it must not. */
    private CompletableFuture<Optional<String>> takeOver(RestorableRemoteLogFinder finder) {
        return finder.all().thenApply(finder::takeOverBlockedReason).thenCompose(blockedReason -> {
            RestoreStep finish = new RestoreStep.Finish(finished(blockedReason.isEmpty(), finder.saved()));
            return context.accepted(context.quorum().submit(new MetadataCommand.RestoreFromStorage(finish)))
                    .thenApply(done -> blockedReason);
        });
    }

    /** A clock that is behind the source's must not make objects look older than they are. */
    private RestorableRemoteLogFinder finderIn(LoadedClusterBackup backup) {
        return new RestorableRemoteLogFinder(
                context.bucket(),
                backup.image(),
                Math.max(context.clock().wallMs(), backup.metadata().timeMs()));
    }

    /** The source may itself have taken over the objects of a cluster before it. */
    private OriginRecord finished(boolean takesOver, ClusterImage saved) {
        List<String> takenOver = new ArrayList<>();
        if (takesOver) {
            takenOver.add(saved.clusterId());
            takenOver.addAll(saved.remote().takenOver());
        }
        return new OriginRecord(
                saved.clusterId(),
                true,
                takenOver,
                takenOver.isEmpty() ? 0 : context.clock().wallMs());
    }

    private CompletableFuture<RestoreClusterResponse> restore(
            RestoreClusterRequest request, LoadedClusterBackup backup, Access access) {
        RestorableRemoteLogFinder finder = finderIn(backup);
        HeldRecordRecovery heldRecords =
                new HeldRecordRecovery(context.bucket(), backup.point().content());
        CompletableFuture<List<RestorableRemoteLogFinder.Found>> newest = finder.all();
        return newest.thenCompose(heldRecords::applyToAll).thenCompose(found -> {
            int uploadedEpoch = found.stream()
                    .flatMap(one -> one.log().stream())
                    .flatMap(log -> log.pointer().extent().epochs().stream())
                    .mapToInt(EpochStart::epoch)
                    .reduce(0, Math::max);
            long numberingMs = MetadataBackupRestorer.numberingMs(
                    backup.image(),
                    uploadedEpoch,
                    backup.metadata().timeMs(),
                    context.clock().wallMs());
            ClusterRestorePlan plan = new ClusterRestorePlan(
                    backup.image(),
                    found,
                    numberingMs,
                    new RestoredSettings(backup.image(), image()).topicDefaults(cleanup));
            Optional<String> blockedReason = finder.takeOverBlockedReason(found).filter(why -> request.getTakeOver());
            ClusterRestoreSteps steps = new ClusterRestoreSteps(
                    backup,
                    plan,
                    () -> finished(request.getTakeOver() && blockedReason.isEmpty(), backup.image()),
                    MetadataBackupRestorer.nextProducerId(backup.image(), numberingMs),
                    context.clock().wallMs(),
                    context.random());
            Run run = new Run(steps, new RestoreManifestCopier(context, finder, heldRecords), access);
            int unverifiedCount = RestorableRemoteLog.unverifiedCount(
                    found.stream().flatMap(one -> one.log().stream()).toList());
            CompletableFuture<Void> done = request.getExecute()
                    ? scheduleVerification(unverifiedCount).thenCompose(saved -> AsyncLoops.repeat(run::takeStep))
                    : completedFuture(null);
            return done.thenApply(nothing -> RestoreReport.ofCluster(backup, plan, steps.offsetPlan(image()), image())
                    .addAllNotes(HeldRecordRecovery.note(newest.join(), found).stream()
                            .toList())
                    .addAllNotes(steps.notes())
                    .addAllNotes(verificationNote(unverifiedCount).stream().toList())
                    .addAllNotes(blockedReason.stream().toList())
                    .build());
        });
    }

    /** This comes before the steps, because {@link RestoreVerificationTask} looks only once after the restore. */
    private CompletableFuture<Void> scheduleVerification(int unverifiedCount) {
        return unverifiedCount > 0 && image().supports(Feature.RESTORE_VERIFICATION)
                ? RestoreVerificationProgress.START.save(context.bucket().store(), image().clusterId())
                : completedFuture(null);
    }

    private Optional<String> verificationNote(int unverifiedCount) {
        if (unverifiedCount == 0) {
            return Optional.empty();
        }
        return Optional.of(
                image().supports(Feature.RESTORE_VERIFICATION)
                        ? RestoreReport.ofVerifiedLater(unverifiedCount)
                        : RestoreReport.ofUnverified(unverifiedCount));
    }

    /** One attempt, which takes one step at a time. */
    private final class Run {
        private final ClusterRestoreSteps steps;
        private final RestoreManifestCopier copies;
        private final Access access;

        Run(ClusterRestoreSteps steps, RestoreManifestCopier copies, Access access) {
            this.steps = steps;
            this.copies = copies;
            this.access = access;
        }

        /** Runs the next step. Yields false once none is left. */
        CompletableFuture<Boolean> takeStep() {
            Step step = steps.next(image());
            CompletableFuture<Void> done = switch (step) {
                case Step.Decide(MetadataCommand command) ->
                    context.accepted(context.quorum().submit(command));
                case Step.ClaimNumber(Optional<String> since) ->
                    new RestoreNumberAllocator(context.bucket())
                            .claim(image().clusterId(), since)
                            .thenAccept(steps::claimed);
                case Step.RestoreSchemas(SchemaRegistryBackupFile saved, int jumpCount) ->
                    schemas.put(saved, jumpCount);
                case Step.GrantAccess(List<AccessEntry> entries) -> context.accepted(access.put(entries));
                case Step.CopyManifests(List<RestorableRemoteLog> logs) ->
                    AsyncLoops.each(logs, RestoreBucketLister.CONCURRENCY, copies::of)
                            .thenAccept(pointers -> steps.copied(
                                    pointers.stream().flatMap(Optional::stream).toList()));
                case Step.RestoreOffsets(List<Offsets> all) ->
                    AsyncLoops.each(all, RestoreBucketLister.CONCURRENCY, this::restoreOffsets)
                            .thenAccept(refusals -> {
                                for (int i = 0; i < all.size(); i++) {
                                    if (refusals.get(i).isPresent()) {
                                        steps.refused(
                                                all.get(i), refusals.get(i).get());
                                    }
                                }
                            });
                case Step.Done() -> completedFuture(null);
            };
            return done.thenApply(nothing -> !(step instanceof Step.Done));
        }

        /** Restores the offsets of one group or queue, and returns the coordinator's refusal, if any. */
        private CompletableFuture<Optional<RequestFailedException>> restoreOffsets(Offsets one) {
            return (one.isQueue()
                            ? offsets.start(one.name(), one.offsets())
                            : offsets.commit(one.name(), one.offsets()))
                    .handle((done, failure) -> Optional.ofNullable(failure)
                            .map(failed ->
                                    RestoreFailures.of(failed).orElseThrow(() -> new CompletionException(failed))));
        }
    }
}
