package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;
import static io.lograft.broker.remote.format.RemoteObjectDownloader.awaitUnlessLost;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.task.ClusterTask;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.Backoff;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the old objects that a cluster's restore has not looked at, while the cluster serves. Each run is one
 * {@link InheritedObjectScope}, with a pause before the next. The progress is stored after each partition, so another
 * broker repeats at most one. Owned by: the restore's loop.
 *
 * <p>It sends one request at a time, and a run ends after 10,000 objects.
 */
public final class RestoreVerificationTask implements ClusterTask {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreVerificationTask.class);
    private static final Schedule SCHEDULE = new Schedule(1_000, 0, new Backoff(10_000, 600_000));

    /** How far the verification of one partition has come. */
    private record Cursor(PartitionId id, long offset, long lostCount) {}

    private final RestoreContext context;
    private final TaskQueue runs;
    private Optional<Cursor> cursor = Optional.empty();

    /** Also read by the loop that starts the runs. */
    private volatile boolean isFinished;

    public RestoreVerificationTask(RestoreContext context) {
        this.context = context;
        this.runs = new TaskQueue(context.loop(), 1);
    }

    /** Returns the pointer of a partition that needs verifying. A restore has checked compacted logs completely. */
    static Optional<RemoteLogRecord> tierOf(ClusterImage image, PartitionId id) {
        boolean isKept = image.topic(id.topic()).isPresent() || image.remote().isRestorable(id.topic());
        return Optional.of(image.remote().log(id))
                .filter(pointer ->
                        isKept && pointer.hasManifest() && !pointer.extent().isBackup());
    }

    @Override
    public String name() {
        return "restore_verification";
    }

    @Override
    public Schedule schedule() {
        return SCHEDULE;
    }

    @Override
    public boolean isEnabled(ClusterImage image) {
        return image.remote().origin().filter(OriginRecord::isComplete).isPresent();
    }

    @Override
    public CompletableFuture<RunResult> run(ClusterImage image) {
        return isFinished ? completedFuture(RunResult.IDLE) : runs.supply(() -> verifySome(image));
    }

    private RunResult verifySome(ClusterImage image) {
        Optional<RestoreVerificationProgress> unfinished =
                RestoreVerificationProgress.read(store(), image.clusterId()).filter(progress -> !progress.isComplete());
        isFinished = unfinished.isEmpty();
        unfinished.ifPresent(progress -> continueFrom(progress, image));
        return RunResult.DONE;
    }

    private void continueFrom(RestoreVerificationProgress progress, ClusterImage image) {
        List<PartitionId> remaining = progress.remaining(image);
        if (remaining.isEmpty()) {
            replace(
                    progress,
                    new RestoreVerificationProgress(progress.partitionCount(), progress.lostCount(), Optional.empty()));
            return;
        }
        PartitionId id = remaining.getFirst();
        RemoteLogRecord pointer = image.remote().log(id);
        Cursor from = cursor.filter(begun -> begun.id().equals(id)).orElseGet(() -> new Cursor(id, 0, 0));
        Cursor reached = check(pointer, from);
        cursor = Optional.of(reached);
        if (reached.offset() >= pointer.extent().endOffset()) {
            replace(
                    progress,
                    new RestoreVerificationProgress(
                            progress.partitionCount() + 1,
                            progress.lostCount() + reached.lostCount(),
                            remaining.stream().skip(1).findFirst()));
        }
    }

    private Cursor check(RemoteLogRecord pointer, Cursor from) {
        long endOffset = pointer.extent().endOffset();
        if (from.offset() >= endOffset) {
            return from;
        }
        RemoteObjectDownloader downloads = context.bucket().downloads();
        Optional<RemoteManifest> manifest = awaitUnlessLost(downloads.manifestDespiteLostPages(pointer.manifestKey()));
        List<RemoteObject> entries = manifest.map(RemoteManifest::entries).orElse(List.of());
        if (entries.isEmpty()) {
            // A leader that rebuilds a lost manifest opens the objects itself, and reports those that it lacks.
            long lostCount = manifest.isPresent() ? 0 : report(from.id(), List.of(pointer.manifestKey()));
            return new Cursor(from.id(), endOffset, from.lostCount() + lostCount);
        }
        InheritedObjectScope scope = new InheritedObjectScope(
                context.bucket(), RemoteObjectKeys.ofPartition(image().clusterId(), from.id()), from.offset());
        List<RemoteObject> lost = new MissingObjectFinder(downloads, scope).find(entries, 1);
        return new Cursor(
                from.id(), scope.offset(), from.lostCount() + report(from.id(), stillNeeded(from.id(), lost)));
    }

    /** Records may have expired during the check, or their topic may have been purged. */
    private List<String> stillNeeded(PartitionId id, List<RemoteObject> lost) {
        long startOffset = tierOf(image(), id)
                .map(pointer -> pointer.extent().startOffset())
                .orElse(Long.MAX_VALUE);
        return lost.stream()
                .filter(entry -> entry.nextOffset() > startOffset)
                .map(RemoteObject::key)
                .toList();
    }

    /** Logs the lost keys, and returns their count. */
    private int report(PartitionId id, List<String> lost) {
        if (!lost.isEmpty()) {
            LOG.warn(
                    "restore: {} lacks {} in remote storage: {}",
                    image().nameOf(id),
                    Amount.of(lost.size(), "object"),
                    Amount.some(lost));
        }
        return lost.size();
    }

    private void replace(RestoreVerificationProgress former, RestoreVerificationProgress next) {
        String clusterId = image().clusterId();
        next.save(store(), clusterId);
        LOG.info("restore: {}", next.describe(image()));
        await(store().delete(List.of(former.key(clusterId))));
    }

    private ClusterImage image() {
        return context.image().get();
    }

    private AsyncObjectStore store() {
        return context.bucket().store();
    }
}
