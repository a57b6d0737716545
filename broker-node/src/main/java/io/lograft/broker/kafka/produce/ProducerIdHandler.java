package io.lograft.broker.kafka.produce;

import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.transaction.NoTransactions;
import io.lograft.broker.service.ProducerIds;
import io.lograft.model.ErrorCode;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Gives idempotent producers their ids. A client that raised its epoch by itself, after a gap, is none the wiser here.
 */
public final class ProducerIdHandler implements RequestHandler {
    private final ProducerIds ids;
    private final NoTransactions transactions;

    public ProducerIdHandler(ProducerIds ids, NoTransactions transactions) {
        this.ids = ids;
        this.transactions = transactions;
    }

    @Override
    public void handle(Call call) {
        InitProducerIdRequestData request = call.request();
        if (request.transactionalId() != null) {
            // The answer has no message, and every client gives up at this error.
            transactions.refused(call);
            call.answer(failed(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
            return;
        }
        ids.next()
                .whenComplete((id, failure) -> call.answer(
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
