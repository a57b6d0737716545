package io.lograft.broker.gateway.queue;

import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.gateway.EmbeddedClientPool;
import io.lograft.broker.gateway.SimpleApiQueues;
import io.lograft.broker.gateway.SimpleApiRecordConverter;
import io.lograft.broker.gateway.SimpleApiRequestMemory;
import io.lograft.client.LograftException;
import io.lograft.client.ReadMemory;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.DeliveryOutcome;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.QueueOptions;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.ReceiveOneRequest;
import io.lograft.proto.v1.ReceiveOneResponse;
import io.lograft.proto.v1.SettleOneRequest;
import io.lograft.proto.v1.SettleOneResponse;
import io.lograft.proto.v1.WorkResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Receives and acknowledges the records of queues for callers of the simple API. It calls the SDK with the caller's
 * permissions and leaves authorization to the queue's coordinator, which alone knows the queue's topics. All methods
 * block. Thread-safe.
 */
public record SimpleApiQueueClient(SimpleApiQueues.Clients clients) implements SimpleApiQueues {
    private static final int WAIT_MS_DEFAULT = 2_000;
    private static final int WAIT_MS_MAX = 30_000;

    @Override
    public WorkSession openWork(ServerCallStreamObserver<WorkResponse> responses, SimpleApiRequestMemory memory) {
        return new SimpleApiQueueWorkerSession(responses, memory, clients);
    }

    @Override
    public ReceiveOneResponse receiveOne(
            ReceiveOneRequest request, Optional<RenewableCaller> user, ReadMemory memory, BooleanSupplier isCancelled) {
        SimpleApiQueueRequestValidator.checkQueue(request.getQueue(), request.getTopicsList());
        int waitMs = request.getMaxWaitMs() == 0 ? WAIT_MS_DEFAULT : request.getMaxWaitMs();
        SimpleApiQueueRequestValidator.check(
                waitMs > 0 && waitMs <= WAIT_MS_MAX, "max_wait_ms " + waitMs + " is not in 0.." + WAIT_MS_MAX);
        QueueOptions options =
                QueueOptions.defaults().withReceipts().withRecordsMax(1).withMemory(memory);
        try (EmbeddedClientPool.Lease client = clients.of(user);
                QueueConsumer worker = client.cluster().queue(request.getQueue(), options)) {
            ReceiveOneResponse.Builder response = ReceiveOneResponse.newBuilder();
            for (Delivery delivery : worker.subscribe(request.getTopicsList()).receive(Duration.ofMillis(waitMs))) {
                if (isCancelled.getAsBoolean()) {
                    delivery.release();
                } else {
                    response.setRecord(SimpleApiRecordConverter.fromSdk(delivery.record()))
                            .setAttempt(delivery.attempt())
                            .setReceipt(delivery.receipt());
                }
            }
            if (!response.hasRecord()) {
                worker.currentWarnings().stream().findFirst().ifPresent(response::setWarning);
            }
            return response.build();
        }
    }

    @Override
    public SettleOneResponse settleOne(SettleOneRequest request, Optional<RenewableCaller> user) {
        SimpleApiQueueRequestValidator.checkQueue(request.getQueue(), List.of());
        DeliveryOutcome outcome = SimpleApiQueueRequestValidator.outcome(request);
        try (EmbeddedClientPool.Lease client = clients.of(user)) {
            client.cluster().queues().settle(request.getQueue(), request.getReceipt(), outcome);
            return SettleOneResponse.getDefaultInstance();
        } catch (IllegalArgumentException beyondRetention) {
            throw new LograftException(ErrorCode.INVALID_REQUEST, beyondRetention.getMessage(), beyondRetention);
        }
    }
}
