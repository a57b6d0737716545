package io.lograft.broker.kafka.transaction;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles the Kafka requests of a transactional producer to its coordinator: InitProducerId, AddPartitionsToTxn,
 * AddOffsetsToTxn and EndTxn.
 */
public final class TransactionalProducerHandlers {
    private final KafkaMetadataView cluster;
    private final TransactionCoordinatorService transactions;
    private final TransactionRejectionReporter refusals = new TransactionRejectionReporter();

    public TransactionalProducerHandlers(KafkaMetadataView cluster, TransactionCoordinatorService transactions) {
        this.cluster = cluster;
        this.transactions = transactions;
    }

    /** Handles an InitProducerId request that has a transactional id. */
    public void init(KafkaRequestContext call) {
        InitProducerIdRequestData request = call.request();
        Optional<TransactionalProducerIdAndEpoch> present = request.producerId() < 0
                ? Optional.empty()
                : Optional.of(new TransactionalProducerIdAndEpoch(request.producerId(), request.producerEpoch()));
        CompletableFuture<TransactionReply> reply = present.isPresent() == (request.producerEpoch() >= 0)
                ? transactions.init(request.transactionalId(), request.transactionTimeoutMs(), present)
                : CompletableFuture.completedFuture(new TransactionReply.Refused(
                        ErrorCode.INVALID_REQUEST, "a producer id and its epoch must be sent together"));
        call.respondWith(reply.thenApply(done -> {
            if (done instanceof TransactionReply.Refused refused && refused.code() == ErrorCode.INVALID_REQUEST) {
                // The response has no message, and the code does not tell which limit was reached.
                refusals.refused(call, refused.message());
            }
            return new InitProducerIdResponseData()
                    .setErrorCode(code(call, done))
                    .setProducerId(granted(done).producerId())
                    .setProducerEpoch(granted(done).epoch());
        }));
    }

    /** Adds all partitions or none, as clients expect. */
    public void addPartitions(KafkaRequestContext call) {
        AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
        AddPartitionsToTxnRequestData request = call.request();
        List<TransactionParticipant> participants = new ArrayList<>();
        List<AddPartitionsToTxnPartitionResult> accepted = new ArrayList<>();
        boolean isAnyRefused = false;
        for (AddPartitionsToTxnTopic topic : request.v3AndBelowTopics()) {
            AddPartitionsToTxnTopicResult results = new AddPartitionsToTxnTopicResult().setName(topic.name());
            Optional<Failure> denial = call.caller().authorize(Operation.WRITE, Resource.topic(topic.name()));
            Optional<TopicImage> known = cluster.image().topic(topic.name());
            for (int number : topic.partitions()) {
                AddPartitionsToTxnPartitionResult result =
                        new AddPartitionsToTxnPartitionResult().setPartitionIndex(number);
                results.resultsByPartition().add(result);
                if (denial.isPresent()
                        || number < 0
                        || known.flatMap(found -> found.partition(number)).isEmpty()) {
                    isAnyRefused = true;
                    result.setPartitionErrorCode(KafkaErrors.code(
                            call.api(), denial.map(Failure::code).orElse(ErrorCode.UNKNOWN_PARTITION)));
                } else {
                    accepted.add(result);
                    participants.add(new TransactionParticipant.Partition(
                            new PartitionId(known.orElseThrow().id(), number)));
                }
            }
            response.resultsByTopicV3AndBelow().add(results);
        }
        TransactionalProducerIdAndEpoch producer =
                new TransactionalProducerIdAndEpoch(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
        CompletableFuture<Short> outcome = isAnyRefused
                ? CompletableFuture.completedFuture(Errors.OPERATION_NOT_ATTEMPTED.code())
                : transactions
                        .add(
                                request.v3AndBelowTransactionalId(),
                                producer,
                                participants,
                                call.connection().number())
                        .thenApply(reply -> code(call, reply));
        call.respondWith(outcome.thenApply(code -> {
            accepted.forEach(result -> result.setPartitionErrorCode(code));
            return response;
        }));
    }

    public void addOffsets(KafkaRequestContext call) {
        AddOffsetsToTxnRequestData request = call.request();
        call.respondWith(transactions
                .add(
                        request.transactionalId(),
                        new TransactionalProducerIdAndEpoch(request.producerId(), request.producerEpoch()),
                        List.of(new TransactionParticipant.Group(request.groupId())),
                        call.connection().number())
                .thenApply(reply -> new AddOffsetsToTxnResponseData().setErrorCode(code(call, reply))));
    }

    public void end(KafkaRequestContext call) {
        EndTxnRequestData request = call.request();
        transactions
                .end(
                        request.transactionalId(),
                        new TransactionalProducerIdAndEpoch(request.producerId(), request.producerEpoch()),
                        request.committed() ? Outcome.COMMIT : Outcome.ABORT,
                        KafkaProtocolConstants.flow(call.api(), call.version()),
                        call.connection().number())
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        call.connection().fail(failure);
                    } else if (reply instanceof TransactionReply.Overtaken) {
                        call.connection()
                                .end("its EndTxn may be late, as a newer connection has begun the open transaction");
                    } else {
                        call.respond(new EndTxnResponseData()
                                .setErrorCode(code(call, reply))
                                .setProducerId(granted(reply).producerId())
                                .setProducerEpoch(granted(reply).epoch()));
                    }
                });
    }

    /** Returns the granted producer id and epoch, or -1 for both if the request was rejected. */
    private static TransactionalProducerIdAndEpoch granted(TransactionReply reply) {
        return reply instanceof TransactionReply.Granted granted
                ? granted.producer()
                : new TransactionalProducerIdAndEpoch(-1, (short) -1);
    }

    static short code(KafkaRequestContext call, TransactionReply reply) {
        return reply instanceof TransactionReply.Refused refused
                ? KafkaErrors.inVersion(call.api(), call.version(), KafkaErrors.code(call.api(), refused.code()))
                : Errors.NONE.code();
    }
}
