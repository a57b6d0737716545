package io.lograft.broker.remote.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.cluster.ClusterTask;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.metadata.command.Feature;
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
 * broker repeats at most one. Owned by: its current run, of which there is one at a time.
 *
 * <p>It sends one request at a time, and a run ends after 10,000 objects.
 */
public final class RestoreVerificationTask implements ClusterTask {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreVerificationTask.class);
    private static final Schedule SCHEDULE = new Schedule(1_000, 0, new Backoff(10_000, 600_000));

    /** How far the verification of one partition has come. */
    private record Cursor(PartitionId id, long offset, long lostCount) {}

    private final RestoreContext context;
    private Optional<Cursor> cursor = Optional.empty();
    private boolean isFinished;

    public RestoreVerificationTask(RestoreContext context) {
        this.context = context;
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
        return image.supports(Feature.RESTORE_VERIFICATION)
                && image.remote().origin().filter(OriginRecord::isComplete).isPresent();
    }

    @Override
    public CompletableFuture<RunResult> run(ClusterImage image) {
        if (isFinished) {
            return completedFuture(RunResult.IDLE);
        }
        return RestoreVerificationProgress.read(store(), image.clusterId())
                .thenCompose(progress -> {
                    isFinished = progress.map(RestoreVerificationProgress::isComplete)
                            .orElse(true);
                    return isFinished ? completedFuture(null) : continueFrom(progress.orElseThrow(), image);
                })
                .thenApply(done -> RunResult.DONE);
    }

    private CompletableFuture<Void> continueFrom(RestoreVerificationProgress progress, ClusterImage image) {
        List<PartitionId> remaining = progress.remaining(image);
        if (remaining.isEmpty()) {
            return replace(
                    progress,
                    new RestoreVerificationProgress(progress.partitionCount(), progress.lostCount(), Optional.empty()));
        }
        PartitionId id = remaining.getFirst();
        RemoteLogRecord pointer = image.remote().log(id);
        Cursor from = cursor.filter(begun -> begun.id().equals(id)).orElseGet(() -> new Cursor(id, 0, 0));
        return check(pointer, from).thenCompose(reached -> {
            cursor = Optional.of(reached);
            if (reached.offset() < pointer.extent().endOffset()) {
                return completedFuture(null);
            }
            return replace(
                    progress,
                    new RestoreVerificationProgress(
                            progress.partitionCount() + 1,
                            progress.lostCount() + reached.lostCount(),
                            remaining.stream().skip(1).findFirst()));
        });
    }

    private CompletableFuture<Cursor> check(RemoteLogRecord pointer, Cursor from) {
        long endOffset = pointer.extent().endOffset();
        if (from.offset() >= endOffset) {
            return completedFuture(from);
        }
        return RemoteObjectDownloader.unlessLost(
                        context.bucket().downloads().manifestDespiteLostPages(pointer.manifestKey()))
                .thenCompose(manifest -> {
                    List<RemoteObject> entries =
                            manifest.map(RemoteManifest::entries).orElse(List.of());
                    if (entries.isEmpty()) {
                        // A leader that rebuilds a lost manifest opens the objects itself, and reports those that it
                        // lacks.
                        long lostCount = manifest.isPresent() ? 0 : report(from.id(), List.of(pointer.manifestKey()));
                        return completedFuture(new Cursor(from.id(), endOffset, from.lostCount() + lostCount));
                    }
                    InheritedObjectScope scope = new InheritedObjectScope(
                            context.bucket(),
                            RemoteObjectKeys.ofPartition(image().clusterId(), from.id()),
                            from.offset());
                    return new MissingObjectFinder(context.bucket().downloads(), scope)
                            .find(entries, 1)
                            .thenApply(lost -> new Cursor(
                                    from.id(),
                                    scope.offset(),
                                    from.lostCount() + report(from.id(), stillNeeded(from.id(), lost))));
                });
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

    private CompletableFuture<Void> replace(RestoreVerificationProgress former, RestoreVerificationProgress next) {
        String clusterId = image().clusterId();
        return next.save(store(), clusterId).thenCompose(saved -> {
            LOG.info("restore: {}", next.describe(image()));
            return store().delete(List.of(former.key(clusterId)));
        });
    }

    private ClusterImage image() {
        return context.image().get();
    }

    private AsyncObjectStore store() {
        return context.bucket().store();
    }
}
