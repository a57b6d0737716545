package io.lograft.broker.kafka.source;

import io.lograft.broker.mirror.SourceClusterClient.Producer;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;

/**
 * Reads which producers have written to partitions of a mirror's source. The names only add to a finding that the
 * partitions' ends have shown, so whatever the source does not tell is left out.
 *
 * @param coordinators all brokers, because any of them may have a producer's transactional id
 */
record MirrorProducerReader(MirrorSourceConnections connections, Node leader, Collection<Node> coordinators) {
    private static final int PARTITIONS_PER_REQUEST = 500;

    CompletableFuture<List<Producer>> read(List<TopicPartition> partitions) {
        if (!connections.supports(leader, ApiKeys.LIST_TRANSACTIONS, 0)) {
            return CompletableFuture.completedFuture(List.of());
        }
        Map<Long, String> transactionalIds = new HashMap<>();
        List<Producer> producers = new ArrayList<>();
        return KafkaMirrorSourceClient.inParts(
                        List.copyOf(coordinators), 1, part -> listTransactions(part.getFirst(), transactionalIds))
                .thenCompose(listed -> KafkaMirrorSourceClient.inParts(
                        partitions,
                        PARTITIONS_PER_REQUEST,
                        part -> describe(part, transactionalIds).thenAccept(producers::addAll)))
                .thenApply(done -> producers);
    }

    private CompletableFuture<Void> listTransactions(Node coordinator, Map<Long, String> ids) {
        return connections
                .sendRequest(
                        coordinator,
                        new ListTransactionsRequest.Builder(new ListTransactionsRequestData()),
                        ListTransactionsResponse.class)
                .thenAccept(response -> response.data()
                        .transactionStates()
                        .forEach(one -> ids.put(one.producerId(), one.transactionalId())));
    }

    private CompletableFuture<List<Producer>> describe(
            List<TopicPartition> partitions, Map<Long, String> transactionalIds) {
        DescribeProducersRequest.Builder request =
                new DescribeProducersRequest.Builder(new DescribeProducersRequestData());
        partitions.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())))
                .forEach((topic, numbers) -> request.addTopic(topic).setPartitionIndexes(numbers));
        return connections
                .sendRequest(leader, request, DescribeProducersResponse.class)
                .thenApply(response -> {
                    List<Producer> producers = new ArrayList<>();
                    for (var topic : response.data().topics()) {
                        for (var partition : topic.partitions()) {
                            partition
                                    .activeProducers()
                                    .forEach(state -> producers.add(new Producer(
                                            new TopicPartition(topic.name(), partition.partitionIndex()),
                                            state.producerId(),
                                            Optional.ofNullable(transactionalIds.get(state.producerId())),
                                            state.lastTimestamp(),
                                            state.currentTxnStartOffset() >= 0)));
                        }
                    }
                    return producers;
                });
    }
}
