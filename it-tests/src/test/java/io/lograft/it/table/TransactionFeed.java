package io.lograft.it.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lograft.broker.schema.SchemaRecordEncoder;
import io.lograft.client.Lograft;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TransactionalProducer;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.SchemaDefinition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Writes transactions to "orders", and aborts every third. The values have two versions of an Avro schema, and some are
 * tombstones or have no schema.
 */
final class TransactionFeed implements AutoCloseable {
    private static final String TOPIC = "orders";
    private static final int RECORDS_EACH = 40;

    private final Lograft cluster;
    private final TransactionalProducer producer;
    private final List<SchemaRecordEncoder> versions = new ArrayList<>();

    /** What the reader should print for a value, by its bytes. */
    private final Map<String, String> meanings = new ConcurrentHashMap<>();

    private int count;
    private boolean isOpen;

    TransactionFeed(String bootstrap) throws IOException {
        cluster = Lograft.connect(bootstrap);
        for (String more : List.of("", ",{'name':'more','type':'string','default':''}")) {
            SchemaDefinition schema = SchemaDefinition.of(
                    "AVRO",
                    "{'type':'record','name':'Order','fields':[{'name':'text','type':'string'}%s]}"
                            .formatted(more)
                            .replace('\'', '"'));
            versions.add(SchemaRecordEncoder.of(
                    cluster.admin().schemas(), cluster.admin().schemas().register(TOPIC + "-value", schema), ""));
        }
        producer = cluster.transactionalProducer("feed");
    }

    /** Ends the open transaction, and leaves the next one open with its records. */
    void next() throws IOException {
        end();
        producer.begin();
        isOpen = true;
        count++;
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (int index = 0; index < RECORDS_EACH; index++) {
            String key = count + "/" + index;
            sent.add(producer.send(ProducerRecord.of(TOPIC, key.getBytes(UTF_8), valueOf(key, index))));
        }
        sent.forEach(CompletableFuture::join);
    }

    private byte[] valueOf(String key, int index) throws IOException {
        if (index == 0) {
            return null;
        }
        boolean hasMore = count > 5 && index % 2 == 0;
        String json = "{\"text\":\"" + key + (hasMore ? "\",\"more\":\"+\"}" : "\"}");
        byte[] value =
                index == 1 ? key.getBytes(UTF_8) : versions.get(hasMore ? 1 : 0).encode(json);
        meanings.put(new String(value, UTF_8), index == 1 ? "error:" + key : key + (hasMore ? "+" : ""));
        return value;
    }

    void end() {
        if (isOpen && count % 3 == 0) {
            producer.abort();
        } else if (isOpen) {
            producer.commit();
        }
        isOpen = false;
    }

    /** All that Kafka's consumer reads with read_committed, as {@link TableWorkers#rowsOf} would print it. */
    List<String> readByKafka(String bootstrap) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed");
        List<String> rows = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(consumer.partitionsFor(TOPIC).stream()
                    .map(partition -> new TopicPartition(TOPIC, partition.partition()))
                    .toList());
            consumer.seekToBeginning(List.of());
            Eventually.holds(Operator.WAIT, "Kafka's consumer has all committed records", () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> rows.add(rowOf(record)));
                return rows.size() >= (count - count / 3) * RECORDS_EACH;
            });
        }
        return rows;
    }

    private String rowOf(ConsumerRecord<String, byte[]> record) {
        String value = record.value() == null ? "tombstone" : meanings.get(new String(record.value(), UTF_8));
        return record.partition() + " " + record.offset() + " "
                + record.leaderEpoch().orElseThrow() + " " + record.timestamp() + " " + record.key() + " " + value;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
