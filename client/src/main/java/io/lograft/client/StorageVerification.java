package io.lograft.client;

import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * The result of {@link StorageAdmin#verify}, which compares the objects in remote storage with the metadata.
 *
 * <pre>{@code
 * StorageVerification found = admin.storage().verify("orders", StorageVerification.Depth.FULL, sofar -> {});
 * found.problems().forEach(problem -> System.err.println(problem.message()));
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param objectCount the number of intact objects
 * @param sizeBytes the size of the records in the intact objects
 * @param problems the first 1,000 of {@code problemCount}
 * @param leftovers unreferenced keys, which take space but affect no record
 * @param backupCount the number of intact restore points (saved group offsets), metadata backups and schema backups.
 *     Backups are checked only when all topics are verified
 */
public record StorageVerification(
        int partitionCount,
        long objectCount,
        long sizeBytes,
        long problemCount,
        List<Damage> problems,
        List<Leftovers> leftovers,
        int backupCount) {

    /** How much is downloaded. */
    public enum Depth {
        /** Every byte. */
        FULL,
        /** The manifests, and the footer of each object. It finds missing and truncated objects, but no damaged record. */
        QUICK
    }

    /**
     * A missing or damaged object, page or manifest, which affects the offsets from {@code baseOffset} to below {@code
     * nextOffset}.
     *
     * @param topic its name, followed by "(deleted)" if it is deleted. Empty for a backup, which has only a key and a message
     */
    public record Damage(String topic, int partition, long baseOffset, long nextOffset, String key, String message) {}

    /**
     * Keys of one topic that no manifest names.
     *
     * @param topic empty if the cluster does not know the topic. It then never deletes these keys
     */
    public record Leftovers(TopicId topicId, Optional<String> topic, long keyCount, long sizeBytes, String firstKey) {
        Leftovers plus(Leftovers later) {
            return new Leftovers(topicId, topic, keyCount + later.keyCount, sizeBytes + later.sizeBytes, firstKey);
        }
    }
}
