package io.lograft.broker.kafka.produce;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.transaction.TransactionalProducerHandlers;
import io.lograft.broker.service.ProducerIdAllocator;
import io.lograft.model.ErrorCode;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's InitProducerId request. An idempotent producer always gets a new id with epoch 0, even if it has
 * bumped its epoch locally after a sequence gap. A transactional producer gets its id from its coordinator.
 */
public final class InitProducerIdHandler implements KafkaRequestHandler {
    private final ProducerIdAllocator ids;
    private final TransactionalProducerHandlers transactions;

    public InitProducerIdHandler(ProducerIdAllocator ids, TransactionalProducerHandlers transactions) {
        this.ids = ids;
        this.transactions = transactions;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        InitProducerIdRequestData request = call.request();
        if (request.transactionalId() != null) {
            transactions.init(call);
            return;
        }
        ids.next()
                .whenComplete((id, failure) -> call.respond(
                        failure == null
                                ? new InitProducerIdResponseData()
                                        .setProducerId(id)
                                        .setProducerEpoch((short) 0)
                                : failed(KafkaErrors.of(call.api(), ErrorCode.CONTROLLER_UNAVAILABLE))));
    }

    private static InitProducerIdResponseData failed(Errors error) {
        return new InitProducerIdResponseData()
                .setErrorCode(error.code())
                .setProducerId(-1)
                .setProducerEpoch((short) -1);
    }
}
