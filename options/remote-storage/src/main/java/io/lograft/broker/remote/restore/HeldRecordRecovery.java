package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.restore.RestorableRemoteLogFinder.Found;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.Amount;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Undoes the deletions that came after a restore point, as far as a partition's manifest holds their records. So the
 * groups and queues of the point find the records at their offsets. Without a point, all held records come back.
 */
record HeldRecordRecovery(RestoreBucketLister bucket, Optional<RestorePoint> point) {

    /** Returns the partitions with the starts that they are restored with. */
    List<Found> applyToAll(List<Found> found) {
        return Task.each(
                found,
                RestoreBucketLister.CONCURRENCY,
                one -> one.log()
                        .filter(log -> log.pointer().extent().startOffset() > startOf(log.id()))
                        .map(log -> log.withExtentOf(applyTo(log.manifest(bucket))))
                        .map(longer -> new Found(one.id(), Optional.of(longer), one.notes(), one.leavesRecords()))
                        .orElse(one));
    }

    private long startOf(PartitionId id) {
        return point.map(saved -> saved.starts().get(id)).orElse(0L);
    }

    /** Returns a manifest that holds nothing, and starts as near to the point's start as the objects allow. */
    RemoteManifest applyTo(RemoteManifest manifest) {
        long start = manifest.extent().startOffset();
        long wanted =
                Math.min(start, Math.max(startOf(manifest.id()), manifest.held().firstOffset(start)));
        // A manifest that was extended by later objects may have other objects at its last held offsets.
        long seam = manifest.entries().isEmpty()
                ? start
                : manifest.entries().getFirst().baseOffset();
        List<RemoteObject> needed = manifest.held().entries().reversed().stream()
                .filter(entry -> entry.nextOffset() > wanted && entry.nextOffset() <= seam)
                .toList();
        List<Boolean> isPresent = Task.each(
                needed,
                RestoreBucketLister.PARTITION_REQUESTS_MAX,
                entry -> await(bucket.downloads().isPresent(entry)));
        List<RemoteObject> entries = new ArrayList<>(manifest.entries());
        long first = seam;
        for (int i = 0; i < needed.size() && isPresent.get(i) && needed.get(i).nextOffset() == first; i++) {
            entries.addFirst(needed.get(i));
            first = needed.get(i).baseOffset();
        }
        return startingAt(Math.min(start, Math.max(wanted, first)), entries, manifest);
    }

    private static RemoteManifest startingAt(long start, List<RemoteObject> entries, RemoteManifest manifest) {
        RemoteExtent before = manifest.extent();
        RemoteExtent extent = start == before.startOffset()
                ? before
                : new RemoteExtent(
                        before.isBackup(),
                        start,
                        before.endOffset(),
                        entries.stream().mapToLong(RemoteObject::sizeBytes).sum(),
                        entries.stream()
                                .mapToLong(RemoteObject::maxTimestampMs)
                                .max()
                                .orElse(-1),
                        before.uploadedMs(),
                        before.epochs());
        return new RemoteManifest(
                manifest.id(),
                manifest.generation(),
                manifest.topic(),
                extent,
                manifest.tombstonesNeededFrom(),
                entries,
                HeldObjects.NONE);
    }

    /** Returns a sentence for the operator if {@link #applyToAll} has brought records back. */
    static Optional<String> note(List<Found> before, List<Found> after) {
        List<String> topics = IntStream.range(0, before.size())
                .filter(i -> !before.get(i).equals(after.get(i)))
                .mapToObj(i -> after.get(i).log().orElseThrow().topic().name())
                .distinct()
                .sorted()
                .toList();
        return topics.isEmpty()
                ? Optional.empty()
                : Optional.of("records that were deleted after the restore point come back in " + Amount.some(topics));
    }
}
