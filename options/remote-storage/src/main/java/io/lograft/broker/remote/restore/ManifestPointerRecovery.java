package io.lograft.broker.remote.restore;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.service.RemoteStorageUse;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.model.ShellCommand;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Updates cluster metadata that was restored from a backup, so that each partition points to its newest manifest (list
 * of uploaded objects) in remote storage. Otherwise a leader would treat all uploads since the backup as orphans, and
 * delete them. No broker of the cluster may run meanwhile.
 *
 * @param image the metadata with the updated manifest pointers
 * @param movedCount how many pointers have changed
 * @param notes sentences for the operator
 */
public record ManifestPointerRecovery(ClusterImage image, int movedCount, List<String> notes) {
    /** The metadata version from which a backup can hold manifest pointers. */
    private static final int FIRST_VERSION_WITH_UPLOADS = 5;

    /** Blocks, and changes nothing in the store. Throws {@link RequestFailedException} if it cannot be read. */
    public static ManifestPointerRecovery of(ClusterImage old, RestoreBucketLister bucket) {
        try {
            return TaskQueue.runAlone("manifest-recovery", () -> recover(old, bucket));
        } catch (ObjectStoreException unreadable) {
            throw RestoreFailures.failed(unreadable.getMessage(), unreadable);
        }
    }

    private static ManifestPointerRecovery recover(ClusterImage old, RestoreBucketLister bucket) {
        if (RemoteStorageUse.hasBegun(old) && !bucket.hasKeys(old.clusterId() + "/")) {
            throw RestoreFailures.failed(
                    "remote storage has nothing of cluster " + old.clusterId() + "; check remote.storage.url");
        }
        NewestManifestFinder manifests = new NewestManifestFinder(bucket, old);
        List<Optional<RestorableRemoteLog>> logs =
                manifests.eachPartition(selected -> checked(old, selected.id(), selected.keys(), selected.manifests()));
        List<RestorableRemoteLog> found =
                logs.stream().flatMap(Optional::stream).toList();
        // The cluster was upgraded after the backup, or it could not have uploaded.
        ClusterImage upgraded = found.isEmpty() || old.metadataVersion() >= FIRST_VERSION_WITH_UPLOADS
                ? old
                : old.apply(
                        old.index() + 1,
                        List.of(new MetadataRecord.ClusterRecord(
                                old.clusterId(), FIRST_VERSION_WITH_UPLOADS, false, false)));
        Set<String> notes = new TreeSet<>();
        noteOnNewerBackup(old, bucket).ifPresent(notes::add);
        int unverifiedCount = RestorableRemoteLog.unverifiedCount(found);
        if (unverifiedCount > 0) {
            notes.add(RestoreReport.ofUnverified(unverifiedCount));
        }
        return withPointers(PostBackupTopicRecovery.addTo(upgraded, found, notes::add), found, notes);
    }

    private static Optional<String> noteOnNewerBackup(ClusterImage old, RestoreBucketLister bucket) {
        return LoadedClusterBackup.versions(bucket, old.clusterId()).reversed().stream()
                .findFirst()
                .filter(newest -> newest.order() > old.index())
                .map(newest -> "remote storage has a newer backup, up to index " + newest.order() + ", of "
                        + Instant.ofEpochMilli(newest.timeMs()).truncatedTo(ChronoUnit.SECONDS)
                        + "; to undo fewer changes, download and restore " + newest.key());
    }

    private static ManifestPointerRecovery withPointers(
            ClusterImage old, List<RestorableRemoteLog> logs, Set<String> notes) {
        List<MetadataRecord> records = new ArrayList<>();
        Set<PartitionId> stored = new HashSet<>();
        for (RestorableRemoteLog log : logs) {
            stored.add(log.id());
            if (RestoreMetadataCommandHandler.isNew(old, log.id().topic())) {
                continue;
            }
            if (log.isOutdatedIn(old)) {
                // An older manifest would bring deleted records back, and have the later objects swept.
                notes.add("the last upload of " + log.name()
                        + " is damaged in remote storage; when the cluster runs again, run: lograft storage verify");
            } else if (!log.isGivenUpIn(old)
                    && !log.pointer().equals(old.remote().log(log.id()))) {
                records.add(log.pointer());
                notes.addAll(notesOn(old, log));
            }
        }
        for (RemoteLogRecord pointer : old.remote().logs()) {
            if (pointer.hasManifest() && !stored.contains(pointer.id()) && !isPurging(old, pointer.id())) {
                records.add(new RemoteLogRecord(pointer.id(), pointer.generation() + 1, "", RemoteExtent.NONE));
                notes.add(old.nameOf(pointer.id()) + " has no records in remote storage any more");
            }
        }

        return new ManifestPointerRecovery(old.apply(old.index() + 1, records), records.size(), List.copyOf(notes));
    }

    private static boolean isPurging(ClusterImage old, PartitionId id) {
        return old.remote().deletedTopics().containsKey(id.topic())
                && !old.remote().isRestorable(id.topic());
    }

    /** Objects whose manifest is lost would be swept, though they may be the only copy of their records. */
    private static Optional<RestorableRemoteLog> checked(
            ClusterImage old, PartitionId id, List<ObjectStore.Listed> keys, RestoreManifestSelection found) {
        RemoteLogRecord known = old.remote().log(id);
        // These metadata may be older than the partition's first upload, or than its topic.
        boolean mayHaveUploaded = known.generation() == 0
                && !RestoreManifestSelection.ofKind(keys, RemoteObjectKeys.OBJECT)
                        .isEmpty();
        boolean isAtStake = (known.hasManifest() || mayHaveUploaded) && !isPurging(old, id);
        if (found.chosen().isEmpty() && (isAtStake || found.unreadable().isPresent())) {
            throw RestoreFailures.failed(found.unreadable().orElse(old.nameOf(id) + " has objects but no manifest")
                    + "; to go on without this partition's records, move the keys below "
                    + RemoteObjectKeys.ofPartition(old.clusterId(), id) + " away");
        }
        return found.chosen();
    }

    private static List<String> notesOn(ClusterImage old, RestorableRemoteLog log) {
        List<String> notes = new ArrayList<>(log.damage().stream().toList());
        String name = log.topic().name();
        if (old.topic(log.id().topic()).isEmpty()) {
            notes.add("topic " + name + " is deleted in these metadata, and has uploaded since; to keep it, run: "
                    + ShellCommand.lograft("topic restore").argument(name));
        }
        return notes;
    }
}
