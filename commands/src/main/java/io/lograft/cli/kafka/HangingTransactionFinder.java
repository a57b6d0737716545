package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.KafkaToolClients.await;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds hanging transactions for {@code kafka-transactions.sh}: those that are open in a partition, but that no
 * coordinator will end there.
 *
 * @param topic empty for all topics
 * @param partition empty for all partitions
 * @param broker the broker whose replicas are queried; empty for the leaders
 */
record HangingTransactionFinder(Optional<String> topic, Optional<Integer> partition, Optional<Integer> broker) {
    private static final int PARTITIONS_IN_A_REQUEST = 500;

    /** A producer's open transaction in one partition. */
    record Suspect(TopicPartition partition, ProducerState producer) {}

    /** Returns the hanging transactions whose last record is older than {@code beforeMs}. */
    List<Suspect> run(Admin admin, long beforeMs) {
        DescribeProducersOptions options = new DescribeProducersOptions();
        broker.ifPresent(options::brokerId);
        List<Suspect> suspects = new ArrayList<>();
        partitions(admin).stream()
                .gather(Gatherers.windowFixed(PARTITIONS_IN_A_REQUEST))
                .forEach(portion -> suspects.addAll(
                        suspects(await(admin.describeProducers(portion, options).all()), beforeMs)));
        if (suspects.isEmpty()) {
            return suspects;
        }
        ListTransactionsOptions theirs = new ListTransactionsOptions()
                .filterProducerIds(suspects.stream()
                        .map(suspect -> suspect.producer().producerId())
                        .toList());
        List<String> ids = await(admin.listTransactions(theirs).all()).stream()
                .map(TransactionListing::transactionalId)
                .toList();
        return unknownTo(
                ids.isEmpty()
                        ? List.of()
                        : await(admin.describeTransactions(ids).all()).values(),
                suspects);
    }

    private List<TopicPartition> partitions(Admin admin) {
        if (partition.isPresent()) {
            TopicPartition only = new TopicPartition(topic.orElseThrow(), partition.get());
            TransactionTool.checkExist(admin, List.of(only));
            return List.of(only);
        }
        Set<String> names =
                topic.map(Set::of).orElseGet(() -> await(admin.listTopics().names()));
        return await(admin.describeTopics(names).allTopicNames()).values().stream()
                .flatMap(described -> described.partitions().stream()
                        .filter(one ->
                                broker.isEmpty() || one.replicas().stream().anyMatch(node -> node.id() == broker.get()))
                        .map(one -> new TopicPartition(described.name(), one.partition())))
                .toList();
    }

    static List<Suspect> suspects(Map<TopicPartition, PartitionProducerState> partitions, long beforeMs) {
        return partitions.entrySet().stream()
                .flatMap(entry -> entry.getValue().activeProducers().stream()
                        .filter(producer ->
                                producer.currentTransactionStartOffset().isPresent()
                                        && producer.lastTimestamp() < beforeMs)
                        .map(producer -> new Suspect(entry.getKey(), producer)))
                .toList();
    }

    /**
     * Returns the suspects that no coordinator knows. A coordinator lists a partition while the transaction is open or
     * its marker is pending.
     */
    static List<Suspect> unknownTo(Collection<TransactionDescription> known, List<Suspect> suspects) {
        return suspects.stream()
                .filter(suspect -> known.stream()
                        .noneMatch(transaction ->
                                transaction.producerId() == suspect.producer().producerId()
                                        && transaction.topicPartitions().contains(suspect.partition())))
                .sorted(Comparator.comparingLong(suspect -> suspect.producer().lastTimestamp()))
                .toList();
    }
}
