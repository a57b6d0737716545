package io.lograft.broker.remote.inspect;

import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.VerificationCursor;
import io.lograft.proto.v1.VerifyStorageRequest;
import io.lograft.proto.v1.VerifyStorageResponse;
import io.lograft.wire.WireBytes;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Checks the remote storage bucket against the cluster metadata: first the backups, then each partition's objects, and
 * then the listing of object keys. A call blocks for a few seconds, and returns a cursor for the next call. The cursor
 * holds all state, so any broker can continue the check. Thread-safe.
 */
public record BucketVerifier(AsyncObjectStore store, BucketVerifierMetadataView metadata, LongSupplier nowMs) {
    /**
     * Runs one step of a verification. Throws only if the store or the controller is unavailable.
     *
     * @param topic empty for all
     */
    public VerifyStorageResponse verify(Optional<TopicId> topic, VerifyStorageRequest request)
            throws ObjectStoreException {
        BucketVerificationCallState step = new BucketVerificationCallState(this, request.getQuick());
        ClusterImage image = metadata.confirmed();
        if (topic.isEmpty() && !request.hasCursor()) {
            new BackupVerifier(step, image).run();
        }
        VerificationCursor cursor = request.getCursor();
        if (!cursor.hasAfterKey()) {
            cursor = verifyPartitions(step, image, topic, cursor);
        }
        if (!cursor.hasAfterKey()) {
            return step.finish().setCursor(cursor).build();
        }
        String prefix =
                topic.map(id -> RemoteObjectKeys.ofTopic(image.clusterId(), id)).orElse(image.clusterId() + "/");
        Optional<String> afterKey = new OrphanedObjectScanner(step).run(prefix, cursor.getAfterKey());
        VerifyStorageResponse.Builder response = step.finish();
        afterKey.ifPresent(key -> response.getCursorBuilder().setAfterKey(key));
        return response.build();
    }

    private static VerificationCursor verifyPartitions(
            BucketVerificationCallState step, ClusterImage image, Optional<TopicId> topic, VerificationCursor cursor)
            throws ObjectStoreException {
        PartitionId first = cursor.getTopicId().isEmpty()
                ? new PartitionId(new TopicId(0, 0), 0)
                : new PartitionId(WireBytes.topicId(cursor.getTopicId()), cursor.getPartition());
        for (RemoteLogRecord pointer : topic.map(image.remote()::logs).orElseGet(image.remote()::logs)) {
            PartitionId id = pointer.id();
            if (id.compareTo(first) < 0
                    || BucketVerifierMetadataView.pointer(image, id).isEmpty()) {
                continue;
            }
            VerificationCursor.Builder next = VerificationCursor.newBuilder()
                    .setTopicId(WireBytes.topicId(id.topic()))
                    .setPartition(id.partition());
            if (step.isOver()) {
                return next.build();
            }
            boolean isBegun = id.equals(first) && cursor.getEndOffset() > 0;
            long end = isBegun ? cursor.getEndOffset() : pointer.extent().endOffset();
            String name = BucketVerifierMetadataView.name(image, id.topic()).orElseThrow();
            long reached =
                    new RemotePartitionVerifier(step, name, pointer, isBegun ? cursor.getOffset() : 0, end).run();
            if (reached < end) {
                return next.setOffset(reached).setEndOffset(end).build();
            }
            step.finishedPartition();
        }
        return VerificationCursor.newBuilder().setAfterKey("").build();
    }
}
