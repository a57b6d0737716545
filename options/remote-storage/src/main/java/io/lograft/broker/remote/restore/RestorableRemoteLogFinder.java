package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.format.RemoteObjectDownloader.awaitUnlessLost;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.EpochStart;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds, for each partition of a lost cluster, the log that can be restored from remote storage. If a partition's
 * manifest (its list of objects) is missing, this class rebuilds the manifest from the objects.
 *
 * @param saved the lost cluster's metadata backup. The manifests that it names may be much older than the newest in
 *     remote storage, because uploading records does not trigger a metadata backup
 */
record RestorableRemoteLogFinder(
        RestoreBucketLister bucket, ClusterImage saved, long wallMs, NewestManifestFinder manifests) {
    RestorableRemoteLogFinder(RestoreBucketLister bucket, ClusterImage saved, long wallMs) {
        this(bucket, saved, wallMs, new NewestManifestFinder(bucket, saved));
    }

    /** A clock that is behind the source's must not make objects look older than they are. */
    static RestorableRemoteLogFinder in(LoadedClusterBackup backup, RestoreContext context) {
        long wallMs = Math.max(context.clock().wallMs(), backup.metadata().timeMs());
        return new RestorableRemoteLogFinder(context.bucket(), backup.image(), wallMs);
    }

    /**
     * The restorable log found for one partition, if any, with notes for the operator.
     *
     * @param leavesRecords true if some of the partition's objects cannot be used, because an adjacent object is lost
     */
    record Found(PartitionId id, Optional<RestorableRemoteLog> log, List<String> notes, boolean leavesRecords) {

        Found with(String note) {
            return new Found(id, log, List.of(note), leavesRecords);
        }

        Found leaving(String note) {
            return new Found(id, log, List.of(note), true);
        }
    }

    /** Finds the logs of all partitions that have keys, or had uploaded records. */
    List<Found> all() {
        List<Found> listed = manifests.eachPartition(this::among);
        Set<PartitionId> seen = listed.stream().map(Found::id).collect(Collectors.toSet());
        List<PartitionId> unlisted = saved.remote().logs().stream()
                .filter(pointer -> pointer.extent().hasRecords() && !seen.contains(pointer.id()))
                .map(RemoteLogRecord::id)
                .toList();
        List<Found> others = Task.each(
                unlisted, RestoreBucketLister.CONCURRENCY, id -> withoutManifest(id, List.of(), Optional.empty()));
        return Stream.concat(listed.stream(), others.stream()).toList();
    }

    /** Why the objects must not be taken over, which would delete the only copy of some records. */
    Optional<String> takeOverBlockedReason(List<Found> found) {
        List<String> directories = found.stream()
                .filter(Found::leavesRecords)
                .map(one -> RemoteObjectKeys.ofPartition(saved.clusterId(), one.id()))
                .toList();
        return directories.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the objects are not taken over, because that could delete records which are not restored;"
                                + " first move the unused objects away from " + Amount.some(directories));
    }

    Found among(NewestManifestFinder.Selected selected) {
        List<Listed> objects = RestoreManifestSelection.ofKind(selected.keys(), RemoteObjectKeys.OBJECT);
        return selected.manifests()
                .chosen()
                .map(log -> log.pointer().extent().isBackup()
                        ? withLaterBackup(log, objects)
                        : withLaterObjects(log, objects))
                .orElseGet(() -> withoutManifest(
                        selected.id(), objects, selected.manifests().unreadable()));
    }

    /**
     * The newest manifest may be lost while an older one is not swept yet, or may never have been written. The later
     * objects may begin below that one's end, if it was never committed.
     */
    private Found withLaterObjects(RestorableRemoteLog log, List<Listed> objects) {
        RemoteExtent extent = log.pointer().extent();
        Found found = new Found(log.id(), Optional.of(log), List.of(), false);
        List<RemoteObject> opened = RemoteObjectChainSelector.withoutUnfinished(open(log.laterObjects(objects)), 0);
        Optional<RemoteObject> last = RemoteObjectChainSelector.last(opened, false)
                .filter(object -> object.nextOffset() > extent.endOffset());
        if (last.isEmpty()) {
            return found;
        }
        Optional<RestorableRemoteLog> longer = extended(log.manifest(bucket), last.get(), opened, log);
        return longer.isPresent()
                ? new Found(log.id(), longer, List.of(), false)
                : found.leaving(log.name() + " ends at offset " + extent.endOffset()
                        + ", because the object that follows is lost; the later objects are not used");
    }

    /**
     * Returns the manifest's log, extended by the later objects up to {@code last}. The result is empty if an object in
     * between is lost.
     */
    private Optional<RestorableRemoteLog> extended(
            RemoteManifest manifest, RemoteObject last, List<RemoteObject> later, RestorableRemoteLog log) {
        RemoteExtent extent = manifest.extent();
        List<RemoteObject> appended = RemoteObjectChainSelector.upTo(last, later, extent.endOffset());
        if (appended.getFirst().baseOffset() == extent.endOffset()) {
            return Optional.of(rebuilt(manifest, appended, log.missing(), log.isVerified()));
        }
        return awaitUnlessLost(bucket.downloads().objects(manifest.entries()))
                .flatMap(former -> RemoteObjectChainSelector.continuing(former, last, later, extent.startOffset()))
                .map(chain ->
                        rebuilt(withoutObjects(manifest), chain, missingIn(chain, log.missing()), log.isVerified()));
    }

    private static List<String> missingIn(List<RemoteObject> chain, List<String> missing) {
        return chain.stream().map(RemoteObject::key).filter(missing::contains).toList();
    }

    private static RemoteManifest withoutObjects(RemoteManifest manifest) {
        return new RemoteManifest(
                manifest.id(),
                manifest.generation(),
                manifest.topic(),
                manifest.extent(),
                0,
                List.of(),
                manifest.held());
    }

    /** An object of a backup may have missed a tombstone, or be part of a new upload of the whole log. So none is added. */
    private Found withLaterBackup(RestorableRemoteLog log, List<Listed> objects) {
        long end = log.pointer().extent().endOffset();
        Found found = new Found(log.id(), Optional.of(log), List.of(), false);
        List<RemoteObject> entries = log.manifest(bucket).entries();
        Set<String> named = awaitUnlessLost(bucket.downloads().objects(entries)).orElse(entries).stream()
                .map(RemoteObject::key)
                .collect(Collectors.toSet());
        List<RemoteObject> others = open(objects.stream()
                .filter(object ->
                        !named.contains(object.key()) && nameOf(object).leaderEpoch() >= log.leaderEpoch())
                .toList());
        return others.stream().anyMatch(object -> object.nextOffset() > end)
                ? found.leaving(
                        log.name() + " ends at offset " + end + "; a later upload has no manifest, and is not used")
                : found;
    }

    private Found withoutManifest(PartitionId id, List<Listed> own, Optional<String> unreadable) {
        RemoteLogRecord known = saved.remote().log(id);
        Optional<DeletedTopicRecord> topic = saved.topic(id.topic())
                .map(RestoreMetadataCommandHandler::asDeletedTopic)
                .or(() -> Optional.ofNullable(saved.remote().deletedTopics().get(id.topic())));
        Found nothing = new Found(id, Optional.empty(), List.of(), false);
        boolean isGivenUp = (!known.hasManifest() && known.generation() > 0)
                || topic.filter(DeletedTopicRecord::isPurging).isPresent();
        if (isGivenUp || (own.isEmpty() && !known.extent().hasRecords())) {
            return nothing;
        }
        if (topic.isEmpty()) {
            return nothing.leaving("the objects below " + RemoteObjectKeys.ofPartition(saved.clusterId(), id)
                    + " are not used, because they have no manifest and the backup lacks their topic");
        }
        RemoteManifest empty = emptyManifest(id, topic.get(), known);
        String problem = empty.topic().name() + "-" + id.partition() + " has no manifest"
                + unreadable.map(why -> " (" + why + ")").orElse("");
        List<Listed> inherited = inheritedObjects(id);
        List<Listed> all = Stream.concat(own.stream(), inherited.stream()).toList();
        Chain usable = chainOf(empty, own, inherited);
        if (usable.objects().isEmpty()) {
            String note = problem + " and no intact last object, so it comes back empty";
            return all.isEmpty() ? nothing.with(note) : nothing.leaving(note);
        }
        long first = usable.objects().getFirst().baseOffset();
        RestorableRemoteLog log = rebuilt(empty, usable.objects(), List.of(), true);
        Found found = new Found(id, Optional.of(log), List.of(), false);
        RemoteExtent extent = log.pointer().extent();
        String note = problem + ", so one is rebuilt from its objects, with the offsets " + extent.startOffset()
                + " to " + (extent.endOffset() - 1);
        if (first > known.extent().startOffset()
                && all.stream().anyMatch(object -> nameOf(object).number() < first)) {
            return found.leaving(note + "; the older objects are not used, because one is lost");
        }
        if (usable.hasUnfinished()) {
            return found.leaving(note + "; the later objects are not used, because one is missing");
        }
        return found.with(note + "; records that were deleted from its start may be back"
                + (extent.isBackup() ? ", and keys that were written again later may be missing" : ""));
    }

    /** If the cluster was itself restored, the partition's older objects are those of the clusters before it. */
    private List<Listed> inheritedObjects(PartitionId id) {
        RemoteExtent known = saved.remote().log(id).extent();
        return saved.remote().formerClusters().stream()
                .map(cluster -> bucket.listAll(RemoteObjectKeys.ofPartition(cluster, id)))
                .flatMap(keys -> RestoreManifestSelection.ofKind(keys, RemoteObjectKeys.OBJECT).stream())
                .filter(object -> nameOf(object).number() < known.endOffset())
                .toList();
    }

    /** Without a manifest, objects that look like those of an unfinished upload may also follow a lost one. */
    private record Chain(List<RemoteObject> objects, boolean hasUnfinished) {}

    private Chain chainOf(RemoteManifest empty, List<Listed> own, List<Listed> inherited) {
        RemoteExtent known = saved.remote().log(empty.id()).extent();
        List<RemoteObject> former = open(inherited);
        List<RemoteObject> opened = open(own);
        // Retention may have deleted the objects in front of the first.
        long first = Stream.concat(former.stream(), opened.stream())
                .mapToLong(RemoteObject::baseOffset)
                .min()
                .orElse(0);
        List<RemoteObject> objects =
                RemoteObjectChainSelector.withoutUnfinished(opened, Math.max(first, known.endOffset()));
        List<RemoteObject> all =
                Stream.concat(former.stream(), objects.stream()).toList();
        List<RemoteObject> ends = objects.stream().allMatch(RemoteObjectChainSelector::isTrimmed)
                ? Stream.concat(
                                former.stream().filter(object -> object.nextOffset() == known.endOffset()),
                                objects.stream())
                        .toList()
                : objects;
        List<RemoteObject> chain = RemoteObjectChainSelector.last(
                        ends, empty.extent().isBackup())
                .map(last -> RemoteObjectChainSelector.upTo(last, all, known.startOffset()))
                .orElse(List.of());
        long end = chain.isEmpty() ? 0 : chain.getLast().nextOffset();
        return new Chain(
                chain,
                opened.stream()
                        .anyMatch(object -> object.nextOffset() > end && RemoteObjectKeys.isAhead(object.key())));
    }

    private static RemoteManifest emptyManifest(PartitionId id, DeletedTopicRecord shape, RemoteLogRecord known) {
        SortedMap<String, String> settings = shape.topic().configs();
        boolean isBackup = known.hasManifest()
                ? known.extent().isBackup()
                : RetentionSettingTable.CLEANUP_POLICY
                        .ofTopic(settings)
                        .orElse(Set.of())
                        .contains(RetentionSettingTable.COMPACT);
        long start = known.extent().startOffset();
        int partitionCount = Math.max(shape.partitionCount(), id.partition() + 1);
        return new RemoteManifest(
                id,
                known.generation(),
                new RemoteManifest.Topic(shape.topic().name(), partitionCount, shape.replicationFactor(), settings),
                new RemoteExtent(isBackup, start, start, 0, -1, 0, List.of()),
                0,
                List.of(),
                HeldObjects.NONE);
    }

    /** The objects count as uploaded now, which keeps them at least long enough. */
    private List<RemoteObject> open(List<Listed> objects) {
        Function<Listed, Optional<RemoteObject>> open =
                object -> awaitUnlessLost(bucket.downloads().open(object, wallMs));
        return Task.each(objects, RestoreBucketLister.PARTITION_REQUESTS_MAX, open).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** A manifest followed by these objects. Its key is only a name, which tells the epoch of the last upload. */
    private RestorableRemoteLog rebuilt(
            RemoteManifest before, List<RemoteObject> chain, List<String> missing, boolean isVerified) {
        RemoteObject last = chain.getLast();
        List<RemoteObject> entries =
                Stream.concat(before.entries().stream(), chain.stream()).toList();
        List<EpochStart> epochs = new RemoteLeaderEpochFinder(bucket.downloads(), chain)
                .after(before.extent().epochs());
        RemoteExtent extent = new RemoteExtent(
                before.extent().isBackup(),
                Math.max(before.extent().startOffset(), entries.getFirst().baseOffset()),
                last.nextOffset(),
                entries.stream().mapToLong(RemoteObject::sizeBytes).sum(),
                entries.stream().mapToLong(RemoteObject::maxTimestampMs).max().orElse(-1),
                // The plan shows this time, and an object knows only those of its records.
                Math.clamp(
                        last.maxTimestampMs(),
                        Math.min(wallMs, Math.max(1, before.extent().uploadedMs())),
                        wallMs),
                epochs);
        RemoteManifest manifest = new RemoteManifest(
                before.id(), before.generation() + 1, before.topic(), extent, 0, entries, before.held());
        RemoteObjectKeys keys = new RemoteObjectKeys(
                RemoteObjectKeys.ofPartition(saved.clusterId(), before.id()),
                Math.toIntExact(RemoteObjectChainSelector.epochOf(last)));
        return new RestorableRemoteLog(
                manifest.pointer(keys.key(RemoteObjectKeys.MANIFEST, manifest.generation(), 0)),
                manifest.topic(),
                missing,
                isVerified,
                Optional.of(manifest));
    }

    private static RemoteObjectKeys.Name nameOf(Listed object) {
        return RestoreManifestSelection.nameOf(object.key());
    }
}
