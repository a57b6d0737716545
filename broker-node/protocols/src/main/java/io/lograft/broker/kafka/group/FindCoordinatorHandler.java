package io.lograft.broker.kafka.group;

import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.kafka.transaction.TransactionRejectionReporter;
import io.lograft.broker.transaction.service.TransactionCoordinatorService;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.command.BrokerAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's FindCoordinator request for groups and transactional ids. */
public final class FindCoordinatorHandler implements KafkaRequestHandler {
    private final KafkaMetadataView cluster;
    private final GroupCoordinatorService groups;
    private final TransactionCoordinatorService transactions;
    private final TransactionRejectionReporter refusals = new TransactionRejectionReporter();

    public FindCoordinatorHandler(
            KafkaMetadataView cluster, GroupCoordinatorService groups, TransactionCoordinatorService transactions) {
        this.transactions = transactions;
        this.cluster = cluster;
        this.groups = groups;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        FindCoordinatorRequestData request = call.request();
        List<String> keys = call.version() >= KafkaProtocolConstants.BATCHED_FIND_COORDINATOR_VERSION
                ? request.coordinatorKeys()
                : List.of(request.key());
        int listener = call.connection().listener();
        List<CompletableFuture<FindCoordinatorResponseData.Coordinator>> found = keys.stream()
                .map(key -> switch (request.keyType()) {
                    case KafkaProtocolConstants.GROUP_KEY ->
                        groups.find(key).thenApply(coordinator -> result(key, coordinator, listener));
                    case KafkaProtocolConstants.TRANSACTION_KEY ->
                        transactions.find(key).thenApply(coordinator -> ofTransaction(call, key, coordinator));
                    default ->
                        CompletableFuture.completedFuture(refused(
                                key,
                                Errors.INVALID_REQUEST,
                                "only consumer groups and transactional ids have coordinators"));
                })
                .toList();
        call.respondWith(KafkaRequestContext.all(found, all -> {
            if (call.version() >= KafkaProtocolConstants.BATCHED_FIND_COORDINATOR_VERSION) {
                return new FindCoordinatorResponseData().setCoordinators(all);
            }
            FindCoordinatorResponseData.Coordinator one = all.getFirst();
            return new FindCoordinatorResponseData()
                    .setErrorCode(one.errorCode())
                    .setErrorMessage(one.errorMessage())
                    .setNodeId(one.nodeId())
                    .setHost(one.host())
                    .setPort(one.port());
        }));
    }

    private FindCoordinatorResponseData.Coordinator result(String key, LeaderLookupResult coordinator, int listener) {
        return switch (coordinator) {
            case LeaderLookupResult.Found found -> {
                Optional<BrokerAddress> address = cluster.address(found.broker(), listener);
                yield address.isEmpty()
                        ? refused(
                                key,
                                Errors.COORDINATOR_NOT_AVAILABLE,
                                "broker " + found.broker() + " has not advertised an address for Kafka clients yet")
                        : new FindCoordinatorResponseData.Coordinator()
                                .setKey(key)
                                .setNodeId(found.broker().value())
                                .setHost(address.get().host())
                                .setPort(address.get().port());
            }
            case LeaderLookupResult.Missing missing ->
                refused(key, KafkaErrors.of(ApiKeys.FIND_COORDINATOR, missing.code()), missing.message());
        };
    }

    private FindCoordinatorResponseData.Coordinator ofTransaction(
            KafkaRequestContext call, String key, LeaderLookupResult coordinator) {
        if (coordinator instanceof LeaderLookupResult.Missing missing
                && !missing.code().isRetriable()) {
            refusals.refused(call, missing.message());
            return refused(key, TransactionRejectionReporter.findCoordinatorError(call.version()), missing.message());
        }
        return result(key, coordinator, call.connection().listener());
    }

    private static FindCoordinatorResponseData.Coordinator refused(String key, Errors error, String message) {
        return new FindCoordinatorResponseData.Coordinator()
                .setKey(key)
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .setNodeId(-1)
                .setHost("")
                .setPort(-1);
    }
}
