package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.access.AccessEntry;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.task.ClusterTask;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests to restore another cluster's backup into this empty cluster, each with a
 * {@link ClusterRestoreAttempt}. If the broker that runs the restore dies, another broker resumes the work. Thread-safe.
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
         * Restores the schemas, and then makes the next schema id jump {@code jumpCount} times.
         */
        CompletableFuture<Void> put(SchemaRegistryBackupFile backup, int jumpCount);
    }

    private final RestoreContext context;
    private final Schemas schemas;
    private final Optional<String> ownUrl;
    private final GroupOffsetRestorer offsets;
    private final CleanupConfig cleanup;
    private final TaskQueue runs;

    /** What the running restore does. Owned by: the loop. */
    private String step = "";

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
        this.runs = new TaskQueue(context.loop(), 1);
    }

    /** Begins when the restores before it on this broker are over. See {@link RestoreFailures#of} for its failures. */
    public CompletableFuture<RestoreClusterResponse> run(RestoreClusterRequest request, Access access) {
        return runs.supply(() -> restore(request, access));
    }

    /** Returns what this broker's restore does now, as a phrase for the operator; empty if it runs none. */
    public CompletableFuture<String> step() {
        return CompletableFuture.supplyAsync(() -> isRunning() ? step : "", context.loop());
    }

    private RestoreClusterResponse restore(RestoreClusterRequest request, Access access) {
        step = "reading the backup";
        String source = sourceOf(request, context.currentImage());
        RestoreClusterResponse report =
                isRestored(image()) ? handleAlreadyRestored(request, source) : attempt(request, source, access);
        if (request.getExecute()) {
            step = "saving this cluster's first backup";
            saveFirstBackup(report);
        }
        return report;
    }

    private RestoreClusterResponse attempt(RestoreClusterRequest request, String source, Access access) {
        ClusterRestoreAttempt attempt = new ClusterRestoreAttempt(
                context,
                LoadedClusterBackup.read(context.bucket(), source),
                new ClusterRestoreAttempt.Targets(schemas, access, offsets, now -> step = now),
                cleanup,
                request.getTakeOver());
        if (request.getExecute()) {
            attempt.execute();
        }
        return attempt.report();
    }

    /** Clients start when the restore has answered. By then, the cluster's newest backup must not be one from before it. */
    private void saveFirstBackup(RestoreClusterResponse report) {
        try {
            var newest = LoadedClusterBackup.metadataOf(context.bucket(), image().clusterId());
            if (newest.content().filter(saved -> isRestored(saved.image())).isEmpty()) {
                save(image());
            }
        } catch (RuntimeException failure) {
            log(report);
            throw RestoreFailures.failed(
                    "the cluster is restored, but has no backup of its own yet; run the command again before you"
                            + " start clients, and read its warnings in the brokers' logs: " + failure.getMessage(),
                    failure);
        }
    }

    static boolean isRestored(ClusterImage image) {
        return image.remote().origin().filter(OriginRecord::isComplete).isPresent();
    }

    /** Any broker may write this backup, because the metadata's index orders them. */
    private void save(ClusterImage image) {
        long wallMs = context.clock().wallMs();
        String key = new BackupObjectKeys.Version(
                        BackupObjectKeys.METADATA.prefix(image.clusterId()), image.index(), wallMs)
                .key();
        await(context.bucket().store().put(key, List.of(ByteBuffer.wrap(new MetadataBackup(image, wallMs).toBytes()))));
    }

    /** Returns the task that continues a restore whose broker has died. */
    public ClusterTask continuation() {
        return new StalledRestoreResumeTask(this, context.clock());
    }

    /** Returns true while a restore runs on this broker. */
    boolean isRunning() {
        return !runs.isIdle();
    }

    /** Continues the restore and logs its result. It never takes over the source's objects, as only an operator may decide that. */
    CompletableFuture<ClusterTask.RunResult> continueWithoutCaller() {
        LOG.info("continuing the restore of this cluster, which has made no progress");
        RestoreClusterRequest request = RestoreClusterRequest.newBuilder()
                .setUrl(ownUrl.orElse(""))
                .setExecute(true)
                .build();
        return runs.supply(() -> {
            try {
                log(restore(request, entries -> completedFuture(withoutCaller(image()))));
                return ClusterTask.RunResult.DONE;
            } catch (RequestFailedException | ObjectStoreException refused) {
                LOG.warn("the restore of this cluster is not complete: {}", refused.getMessage());
                return ClusterTask.RunResult.UNFINISHED;
            }
        });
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

    private String sourceOf(RestoreClusterRequest request, ClusterImage image) {
        if (image.remote().origin().isEmpty()) {
            refuse(RestoreMetadataCommandHandler.whyNotEmpty(image));
        }
        String source = new RestoreSourceResolver(ownUrl, context.bucket()).find(request.getUrl(), image);
        refuse(RestoreMetadataCommandHandler.blockedReason(image(), source));
        return source;
    }

    private static void refuse(Optional<String> blockedReason) {
        if (blockedReason.isPresent()) {
            throw RestoreFailures.failed(blockedReason.get());
        }
    }

    /** Nothing is restored twice, or what was deleted since would come back. */
    private RestoreClusterResponse handleAlreadyRestored(RestoreClusterRequest request, String source) {
        boolean takesOver = request.getExecute()
                && request.getTakeOver()
                && image().remote().takenOver().isEmpty();
        Optional<String> blockedReason = takesOver ? takeOver(source) : Optional.empty();
        var progress = RestoreVerificationProgress.read(context.bucket().store(), image().clusterId());
        return RestoreReport.ofState(source, image())
                .setWasComplete(true)
                .addAllNotes(blockedReason.stream().toList())
                .addAllNotes(
                        progress.map(known -> known.describe(image())).stream().toList())
                .build();
    }

    /** Takes over the source's objects, or returns the reason why it must not. */
    private Optional<String> takeOver(String source) {
        LoadedClusterBackup backup = LoadedClusterBackup.read(context.bucket(), source);
        RestorableRemoteLogFinder finder = RestorableRemoteLogFinder.in(backup, context);
        Optional<String> blockedReason = finder.takeOverBlockedReason(finder.all());
        ClusterRestoreAttempt.finish(context, backup.image(), blockedReason.isEmpty());
        return blockedReason;
    }
}
