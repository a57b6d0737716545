package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.StorageProblem;
import io.lograft.proto.v1.UnnamedKeys;
import io.lograft.proto.v1.VerifyStorageResponse;
import io.lograft.wire.WireBytes;
import java.util.Map;
import java.util.TreeMap;

/**
 * The time limit, counters and problems found in one call to {@link BucketVerifier}, which verifies remote storage in a
 * series of short calls. Not thread-safe.
 */
final class BucketVerificationCallState {
    private static final long DURATION_MS = 5_000;
    private static final int FINDINGS_MAX = 1_000;

    private final BucketVerifier verifier;
    private final boolean isQuick;
    private final long endMs;
    private final VerifyStorageResponse.Builder response = VerifyStorageResponse.newBuilder();
    private final Map<TopicId, UnnamedKeys.Builder> unnamed = new TreeMap<>();
    private boolean hasAdvanced;

    BucketVerificationCallState(BucketVerifier verifier, boolean isQuick) {
        this.verifier = verifier;
        this.isQuick = isQuick;
        this.endMs = verifier.nowMs().getAsLong() + DURATION_MS;
    }

    AsyncObjectStore store() {
        return verifier.store();
    }

    BucketVerifierMetadataView metadata() {
        return verifier.metadata();
    }

    boolean isQuick() {
        return isQuick;
    }

    /** Returns true once a limit is reached, but never before the cursor has moved, however slow the store is. */
    boolean isOver() {
        boolean isFull = response.getProblemsCount() + unnamed.size() >= FINDINGS_MAX;
        return hasAdvanced && (isFull || verifier.nowMs().getAsLong() >= endMs);
    }

    void advanced() {
        hasAdvanced = true;
    }

    void verified(RemoteObject object) {
        response.setObjectCount(response.getObjectCount() + 1)
                .setSizeBytes(response.getSizeBytes() + object.sizeBytes());
    }

    void verifiedBackup() {
        response.setBackupCount(response.getBackupCount() + 1);
    }

    void finishedPartition() {
        response.setPartitionCount(response.getPartitionCount() + 1);
        advanced();
    }

    void found(StorageProblem problem) {
        response.addProblems(problem);
    }

    /** {@code name} is empty for an unknown topic. */
    void foundOrphan(TopicId topic, String name, ObjectStore.Listed key) {
        UnnamedKeys.Builder keys = unnamed.computeIfAbsent(
                topic,
                first -> UnnamedKeys.newBuilder()
                        .setTopicId(WireBytes.topicId(topic))
                        .setTopic(name)
                        .setFirstKey(key.key()));
        keys.setKeyCount(keys.getKeyCount() + 1).setSizeBytes(keys.getSizeBytes() + key.sizeBytes());
    }

    VerifyStorageResponse.Builder finish() {
        unnamed.values().forEach(response::addUnnamedKeys);
        return response;
    }
}
