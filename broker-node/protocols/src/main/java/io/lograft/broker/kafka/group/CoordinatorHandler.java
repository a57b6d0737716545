package io.lograft.broker.kafka.group;

import io.lograft.broker.group.service.GroupCoordination;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaFields;
import io.lograft.broker.kafka.transaction.TransactionRefusals;
import io.lograft.broker.transaction.service.TransactionCoordination;
import io.lograft.broker.transport.Destination;
import io.lograft.metadata.command.BrokerAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's FindCoordinator request for groups and transactional ids. */
public final class CoordinatorHandler implements RequestHandler {
    private final KafkaCluster cluster;
    private final GroupCoordination groups;
    private final TransactionCoordination transactions;
    private final TransactionRefusals refusals = new TransactionRefusals();

    public CoordinatorHandler(KafkaCluster cluster, GroupCoordination groups, TransactionCoordination transactions) {
        this.transactions = transactions;
        this.cluster = cluster;
        this.groups = groups;
    }

    @Override
    public void handle(Call call) {
        FindCoordinatorRequestData request = call.request();
        List<String> keys =
                call.version() >= KafkaFields.SEVERAL_COORDINATORS ? request.coordinatorKeys() : List.of(request.key());
        int listener = call.connection().listener();
        List<CompletableFuture<FindCoordinatorResponseData.Coordinator>> found = keys.stream()
                .map(key -> switch (request.keyType()) {
                    case KafkaFields.GROUP_KEY ->
                        groups.find(key).thenApply(coordinator -> answer(key, coordinator, listener));
                    case KafkaFields.TRANSACTION_KEY ->
                        transactions.find(key).thenApply(coordinator -> ofTransaction(call, key, coordinator));
                    default ->
                        CompletableFuture.completedFuture(refused(
                                key,
                                Errors.INVALID_REQUEST,
                                "only consumer groups and transactional ids have coordinators"));
                })
                .toList();
        call.answerWith(Call.all(found, all -> {
            if (call.version() >= KafkaFields.SEVERAL_COORDINATORS) {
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

    private FindCoordinatorResponseData.Coordinator answer(String key, Destination coordinator, int listener) {
        return switch (coordinator) {
            case Destination.Found found -> {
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
            case Destination.Missing missing ->
                refused(key, KafkaErrors.of(ApiKeys.FIND_COORDINATOR, missing.code()), missing.message());
        };
    }

    private FindCoordinatorResponseData.Coordinator ofTransaction(Call call, String key, Destination coordinator) {
        if (coordinator instanceof Destination.Missing missing
                && !missing.code().isRetriable()) {
            refusals.refused(call, missing.message());
            return refused(key, TransactionRefusals.ofCoordinatorSearch(call.version()), missing.message());
        }
        return answer(key, coordinator, call.connection().listener());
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
