package io.lograft.broker.kafka.transaction;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.group.TopicPattern;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.transaction.TransactionListFilter;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's ListTransactions, DescribeTransactions and WriteTxnMarkers (abort only) requests for admin clients.
 */
public final class TransactionAdminHandlers {
    /** Kafka's names of states. No transaction is ever in the last two here. */
    private static final Set<String> STATES = Stream.concat(
                    Stream.of(TransactionalIdOverview.State.values()).map(TransactionalIdOverview.State::label),
                    Stream.of("PrepareEpochFence", "Dead"))
            .collect(Collectors.toUnmodifiableSet());

    private static final Set<String> IDLE_STATES = Set.of(
            TransactionalIdOverview.State.EMPTY.label(),
            TransactionalIdOverview.State.COMPLETE_COMMIT.label(),
            TransactionalIdOverview.State.COMPLETE_ABORT.label());

    private final KafkaMetadataView cluster;
    private final TransactionCoordinatorService transactions;

    public TransactionAdminHandlers(KafkaMetadataView cluster, TransactionCoordinatorService transactions) {
        this.cluster = cluster;
        this.transactions = transactions;
    }

    /** Lists the ids that are coordinated here, and that the caller may see. */
    public void list(KafkaRequestContext call) {
        ListTransactionsRequestData request = call.request();
        ListTransactionsResponseData response = new ListTransactionsResponseData()
                .setUnknownStateFilters(request.stateFilters().stream()
                        .filter(state -> !STATES.contains(state))
                        .toList());
        if (TopicPattern.validationError(KafkaProtocolConstants.orEmpty(request.transactionalIdPattern()))
                .isPresent()) {
            call.respond(response.setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code()));
            return;
        }
        call.respondWith(transactions
                .list(call.caller().identity().name(), search(request, call.caller()))
                .handle((found, failure) -> failure == null
                        ? response.setTransactionStates(found.stream()
                                .map(TransactionAdminHandlers::listed)
                                .toList())
                        : response.setErrorCode(listingError(call, failure))));
    }

    /** A client would ask again for ever if a listing that is too long got a retriable code. */
    private static short listingError(KafkaRequestContext call, Throwable failure) {
        return FutureErrors.unwrap(failure) instanceof IllegalArgumentException
                ? Errors.INVALID_REQUEST.code()
                : KafkaErrors.code(call.api(), ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    private static TransactionListFilter search(ListTransactionsRequestData request, Caller caller) {
        Set<String> states = Set.copyOf(request.stateFilters());
        String pattern = KafkaProtocolConstants.orEmpty(request.transactionalIdPattern());
        Predicate<String> ids = pattern.isEmpty() ? any -> true : TopicPattern.matcher(pattern);
        long nowMs = System.currentTimeMillis();
        Predicate<TransactionalIdOverview> filter =
                each -> (states.isEmpty() || states.contains(each.state().label()))
                        && (request.durationFilter() < 0
                                || (each.startedAtMs() >= 0 && nowMs - each.startedAtMs() > request.durationFilter()))
                        && ids.test(each.transactionalId())
                        && caller.may(Operation.DESCRIBE, Resource.transactionalId(each.transactionalId()));
        boolean isOpenOnly =
                request.durationFilter() >= 0 || (!states.isEmpty() && Collections.disjoint(states, IDLE_STATES));
        return new TransactionListFilter(isOpenOnly, new HashSet<>(request.producerIdFilters()), filter);
    }

    private static ListTransactionsResponseData.TransactionState listed(TransactionalIdOverview transaction) {
        return new ListTransactionsResponseData.TransactionState()
                .setTransactionalId(transaction.transactionalId())
                .setProducerId(transaction.producer().producerId())
                .setTransactionState(transaction.state().label());
    }

    public void describe(KafkaRequestContext call) {
        DescribeTransactionsRequestData request = call.request();
        // An id that is named again would repeat all its partitions.
        call.respondWith(KafkaRequestContext.all(
                request.transactionalIds().stream()
                        .distinct()
                        .map(id -> transactions.describe(id).thenApply(reply -> described(call, id, reply)))
                        .toList(),
                all -> new DescribeTransactionsResponseData().setTransactionStates(all)));
    }

    private DescribeTransactionsResponseData.TransactionState described(
            KafkaRequestContext call, String id, TransactionReply reply) {
        DescribeTransactionsResponseData.TransactionState result =
                new DescribeTransactionsResponseData.TransactionState()
                        .setTransactionalId(id)
                        .setErrorCode(TransactionalProducerHandlers.code(call, reply));
        if (!(reply instanceof TransactionReply.Described(TransactionalIdOverview transaction))) {
            return result;
        }
        for (TransactionParticipant participant : transaction.participants()) {
            if (participant instanceof TransactionParticipant.Partition(PartitionId partition)) {
                cluster.image()
                        .topic(partition.topic())
                        .map(TopicImage::name)
                        .filter(call.caller()::maySee)
                        .ifPresent(name -> topicOf(result, name).partitions().add(partition.partition()));
            }
        }
        return result.setTransactionState(transaction.state().label())
                .setTransactionTimeoutMs(transaction.timeoutMs())
                .setTransactionStartTimeMs(transaction.startedAtMs())
                .setProducerId(transaction.producer().producerId())
                .setProducerEpoch(transaction.producer().epoch());
    }

    private static TopicData topicOf(DescribeTransactionsResponseData.TransactionState result, String name) {
        if (result.topics().find(name) == null) {
            result.topics().add(new TopicData().setTopic(name));
        }
        return result.topics().find(name);
    }

    /**
     * Serves WriteTxnMarkers, but only as an operator's abort. A manual commit could break a transaction's atomicity.
     */
    public void abort(KafkaRequestContext call) {
        WriteTxnMarkersRequestData request = call.request();
        call.respondWith(KafkaRequestContext.all(
                request.markers().stream().map(marker -> abort(call, marker)).toList(),
                all -> new WriteTxnMarkersResponseData().setMarkers(all)));
    }

    private CompletableFuture<WritableTxnMarkerResult> abort(KafkaRequestContext call, WritableTxnMarker marker) {
        return KafkaRequestContext.all(
                marker.topics().stream()
                        .map(topic -> abort(call, marker, topic))
                        .toList(),
                all -> new WritableTxnMarkerResult()
                        .setProducerId(marker.producerId())
                        .setTopics(all));
    }

    private CompletableFuture<WritableTxnMarkerTopicResult> abort(
            KafkaRequestContext call, WritableTxnMarker marker, WritableTxnMarkerTopic topic) {
        TransactionalProducerIdAndEpoch producer =
                new TransactionalProducerIdAndEpoch(marker.producerId(), marker.producerEpoch());
        List<CompletableFuture<WritableTxnMarkerPartitionResult>> results = new ArrayList<>();
        for (int number : topic.partitionIndexes()) {
            CompletableFuture<Short> outcome = marker.transactionResult()
                    ? CompletableFuture.completedFuture(Errors.INVALID_REQUEST.code())
                    : transactions
                            .abortAt(cluster.partition(topic.name(), Uuid.ZERO_UUID, number), producer)
                            .thenApply(reply -> TransactionalProducerHandlers.code(call, reply));
            results.add(outcome.thenApply(code -> new WritableTxnMarkerPartitionResult()
                    .setPartitionIndex(number)
                    .setErrorCode(code)));
        }
        return KafkaRequestContext.all(
                results,
                all -> new WritableTxnMarkerTopicResult().setName(topic.name()).setPartitions(all));
    }
}
