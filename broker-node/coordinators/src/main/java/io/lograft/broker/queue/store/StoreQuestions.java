package io.lograft.broker.queue.store;

import io.lograft.broker.coordinator.CoordinatorKind;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.wire.ErrorCodes;
import java.util.HexFormat;

/** How the coordinators' runtime routes and refuses the questions to the store. */
public final class StoreQuestions implements CoordinatorKind<AskAboutQueueRequest, AskAboutQueueResponse> {
    public static final StoreQuestions KIND = new StoreQuestions();

    private StoreQuestions() {}

    /** Decides the store's partition. The partitions of one queue are spread, so that they share no fsync's wait. */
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
