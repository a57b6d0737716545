package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.service.PartitionAdminService;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;

/** Handles Kafka's UnregisterBroker request, the equivalent of {@code broker forget}. */
public record UnregisterBrokerHandler(PartitionAdminService changes) implements KafkaRequestHandler {
    @Override
    public void handle(KafkaRequestContext call) {
        UnregisterBrokerRequestData request = call.request();
        call.respondWith(changes.forgetBroker(request.brokerId())
                .thenApply(reply -> new UnregisterBrokerResponseData()
                        .setErrorCode(KafkaErrors.code(call.api(), reply.error()))
                        .setErrorMessage(reply.isOk() ? null : reply.message())));
    }
}
