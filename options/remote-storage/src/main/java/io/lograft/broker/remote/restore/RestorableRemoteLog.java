package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;

/**
 * A partition's log in remote storage, as a restore finds it by listing the bucket rather than from the metadata.
 *
 * @param missing the keys of the data objects and manifest pages that the log's manifest lists, but that are not in the
 *     bucket
 * @param isVerified false if old objects or pages were not looked at, so that more may be missing
 * @param rebuilt the manifest, if it is not in the bucket and was rebuilt from the data objects
 */
record RestorableRemoteLog(
        RemoteLogRecord pointer,
        RemoteManifest.Topic topic,
        List<String> missing,
        boolean isVerified,
        Optional<RemoteManifest> rebuilt) {
    static int unverifiedCount(List<RestorableRemoteLog> logs) {
        return (int) logs.stream().filter(log -> !log.isVerified()).count();
    }

    PartitionId id() {
        return pointer.id();
    }

    RemoteManifest manifest(RestoreBucketLister bucket) {
        return rebuilt.orElseGet(() -> await(bucket.downloads().manifestDespiteLostPages(pointer.manifestKey())));
    }

    RestorableRemoteLog withExtentOf(RemoteManifest manifest) {
        return new RestorableRemoteLog(manifest.pointer(pointer.manifestKey()), topic, missing, isVerified, rebuilt);
    }

    /** Returns the epoch of the leader that wrote the manifest. */
    int leaderEpoch() {
        return Math.toIntExact(
                RestoreManifestSelection.nameOf(pointer.manifestKey()).leaderEpoch());
    }

    /**
     * Returns true if the image shows that the partition has abandoned this manifest, although it is not deleted from
     * remote storage yet.
     */
    boolean isGivenUpIn(ClusterImage image) {
        RemoteLogRecord known = image.remote().log(id());
        return !known.hasManifest() && known.generation() >= pointer.generation();
    }

    /**
     * Returns true if the image names a later manifest than this one. The object store must then have lost the later
     * manifest.
     */
    boolean isOutdatedIn(ClusterImage image) {
        RemoteLogRecord known = image.remote().log(id());
        return known.hasManifest()
                && RestoreManifestSelection.OLDEST_FIRST.compare(pointer.manifestKey(), known.manifestKey()) < 0;
    }

    /** Returns the objects among these keys that were uploaded after the manifest was written. */
    List<Listed> laterObjects(List<Listed> keys) {
        int epoch = leaderEpoch();
        return RestoreManifestSelection.ofKind(keys, RemoteObjectKeys.OBJECT).stream()
                .filter(object -> !RemoteObjectKeys.isTrimmed(object.key()))
                .filter(object -> {
                    RemoteObjectKeys.Name name = RestoreManifestSelection.nameOf(object.key());
                    return name.leaderEpoch() > epoch
                            || (name.leaderEpoch() == epoch
                                    && name.number() >= pointer.extent().endOffset());
                })
                .toList();
    }

    String name() {
        return topic.name() + "-" + id().partition();
    }

    /** A sentence for the operator if it is not whole. */
    Optional<String> damage() {
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(name() + " lacks " + Amount.of(missing.size(), "object") + " in remote storage: "
                        + Amount.some(missing));
    }
}
