package io.lograft.broker.queue.store;

import io.lograft.broker.coordinator.CoordinatorKind;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.wire.ErrorCodes;
import java.util.HexFormat;

/**
 * Routes requests for stored queue state to a partition of {@code __share_group_state}, and builds their error
 * responses for the coordinator runtime.
 */
public final class QueueStateRequestRouter implements CoordinatorKind<AskAboutQueueRequest, AskAboutQueueResponse> {
    public static final QueueStateRequestRouter KIND = new QueueStateRequestRouter();

    private QueueStateRequestRouter() {}

    /**
     * Returns the key that selects the store's partition. One queue's partitions are spread, so that they do not wait
     * for the same fsync.
     */
    public static String keyOf(AskAboutQueueRequest request) {
        return request.getTopicId().isEmpty()
                ? request.getQueue()
                : request.getQueue() + ":"
                        + HexFormat.of().formatHex(request.getTopicId().toByteArray()) + ":" + request.getPartition();
    }

    @Override
    public InternalTopic topic() {
        return InternalTopic.QUEUES;
    }

    @Override
    public int partitionOf(AskAboutQueueRequest request, int partitionCount) {
        return request.hasListState()
                ? request.getPartition() % partitionCount
                : CoordinatorTopic.partitionOf(keyOf(request), partitionCount);
    }

    @Override
    public AskAboutQueueResponse refusal(ErrorCode code, String message) {
        return AskAboutQueueResponse.newBuilder()
                .setFailure(ErrorCodes.failure(code, message))
                .build();
    }

    @Override
    public boolean isBulky(AskAboutQueueRequest request) {
        return request.hasWrite();
    }
}
