package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Supplies up-to-date cluster metadata to {@link BucketVerifier}, which checks the objects in remote storage against
 * that metadata. Calls may block. Thread-safe.
 *
 * @param barrier returns a future that completes once this broker's metadata image has every change committed before
 *     the call
 */
public record BucketVerifierMetadataView(Supplier<ClusterImage> image, Supplier<CompletableFuture<?>> barrier) {
    /**
     * Returns an image that the controller has confirmed as current. An older one would reference objects that have
     * expired since.
     */
    ClusterImage confirmed() throws ObjectStoreException {
        try {
            barrier.get().join();
            return image.get();
        } catch (CompletionException unconfirmed) {
            throw new ObjectStoreException(
                    ObjectStoreException.Kind.UNAVAILABLE,
                    "no controller confirms which objects the store should have",
                    unconfirmed);
        }
    }

    /**
     * Returns the display name of a topic that exists, or that is deleted but restorable. Returns empty for any other
     * topic.
     */
    static Optional<String> name(ClusterImage image, TopicId topic) {
        return image.topic(topic)
                .map(TopicImage::name)
                .or(() -> Optional.ofNullable(image.remote().deletedTopics().get(topic))
                        .filter(deleted -> !deleted.isPurging())
                        .map(deleted -> deleted.topic().name() + " (deleted)"));
    }

    /**
     * Returns the metadata record that references the partition's manifest, or empty if remote storage is not expected
     * to have a manifest for it.
     */
    static Optional<RemoteLogRecord> pointer(ClusterImage image, PartitionId id) {
        return name(image, id.topic()).map(known -> image.remote().log(id)).filter(RemoteLogRecord::hasManifest);
    }
}
