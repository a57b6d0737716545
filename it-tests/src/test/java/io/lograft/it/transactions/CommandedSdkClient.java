package io.lograft.it.transactions;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.OffsetReset;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionException;
import io.lograft.client.TransactionalProducer;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/** Lograft's SDK. Arguments: the brokers' addresses, and the group. */
final class CommandedSdkClient extends CommandedClient {
    private final Lograft cluster;
    private final Consumer consumer;
    private final List<CompletableFuture<Void>> sent = new ArrayList<>();
    private TransactionalProducer producer;

    private CommandedSdkClient(String bootstrap, String group) {
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
        this.cluster = Lograft.connect(bootstrap);
        this.consumer = cluster.consumer(
                group,
                ConsumerOptions.builder()
                        .autoCommit(Duration.ZERO)
                        .offsetReset(OffsetReset.ERROR)
                        .build());
    }

    public static void main(String[] arguments) throws IOException {
        new CommandedSdkClient(arguments[0], arguments[1]).serve();
    }

    @Override
    void init(String id, int timeoutMs) {
        if (producer != null) {
            producer.close();
        }
        producer = cluster.transactionalProducer(
                id,
                Duration.ofMillis(timeoutMs),
                ProducerOptions.builder()
                        .deliveryTimeout(Duration.ofMillis(CALL_TIMEOUT_MS))
                        .build());
    }

    @Override
    void begin() {
        sent.clear();
        producer.begin();
    }

    @Override
    void send(String topic, int partition, String key, String value) {
        sent.add(producer.send(ProducerRecord.of(topic, key, value).withPartition(partition))
                .thenAccept(written -> onAcknowledged(value, written.offset())));
    }

    @Override
    void flush() {
        // A record that fails must make the commit fail, so its error is not reported here.
        sent.forEach(record -> record.exceptionally(_ -> null).join());
    }

    @Override
    void sendOffsets(List<Position> offsets) {
        Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>();
        offsets.forEach(position -> all.put(partitionOf(position), OffsetAndMetadata.of(position.offset())));
        producer.sendOffsets(consumer, all);
    }

    @Override
    void commit() {
        producer.commit();
    }

    @Override
    void abort() {
        producer.abort();
    }

    @Override
    void assign(List<Position> positions) {
        consumer.assign(positions.stream().map(CommandedSdkClient::partitionOf).toList());
        positions.forEach(position -> consumer.seek(partitionOf(position), position.offset()));
    }

    @Override
    List<String> poll() {
        return consumer.poll(Duration.ofMillis(POLL_MS)).stream()
                .map(record ->
                        new Position(record.topic(), record.partition(), record.offset()) + " " + record.valueText())
                .toList();
    }

    @Override
    List<Position> committed() {
        List<Position> positions = new ArrayList<>();
        consumer.committed(consumer.assignment())
                .forEach((partition, offset) ->
                        positions.add(new Position(partition.topic(), partition.partition(), offset.offset())));
        return positions;
    }

    @Override
    boolean isDefinite(RuntimeException error) {
        return error instanceof TransactionException failure && failure.code() != ErrorCode.OUTCOME_UNKNOWN;
    }

    private static TopicPartition partitionOf(Position position) {
        return new TopicPartition(position.topic(), position.partition());
    }
}
