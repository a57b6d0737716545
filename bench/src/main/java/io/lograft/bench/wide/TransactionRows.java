package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowClients.VALUES;
import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.RECORDS;
import static io.lograft.bench.wide.WideRow.both;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.load.BenchClientAdapter;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchTrial;
import io.lograft.client.TransactionalProducer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The rows with transactions that follow each other without a pause. A commit fails if one of its records has. */
final class TransactionRows {
    private TransactionRows() {}

    static List<WideRow> all() {
        return List.of(
                both("transactions of one record", CALLS, transactions(1, 1)),
                both("transactions over ten partitions", CALLS, transactions(1, 10)),
                both("16 transactional producers", CALLS, transactions(16, 1)),
                own("transactions of one record with the SDK", CALLS, TransactionRows::withSdk)
                        .besideKafka(transactions(1, 1)),
                both("consume, transform and produce, 100 records a transaction", RECORDS, TransactionRows::transform));
    }

    static KafkaProducer<byte[], byte[]> transactional(BenchTrial trial) throws Exception {
        KafkaProducer<byte[], byte[]> producer =
                RowClients.producer(trial, Map.of("transactional.id", trial.newName()));
        producer.initTransactions();
        return producer;
    }

    private static BenchCase.Steps transactions(int threads, int partitions) {
        return trial -> {
            String topic = trial.sharedTopic(10, Map.of(), _ -> {});
            RowLoads.repeat(trial, threads, thread -> {
                KafkaProducer<byte[], byte[]> producer = transactional(trial);
                return RowLoads.call(() -> {
                    producer.beginTransaction();
                    for (int i = 0; i < partitions; i++) {
                        producer.send(
                                new ProducerRecord<>(topic, (thread + i) % 10, RowClients.key(i), VALUES.value(i)));
                    }
                    producer.commitTransaction();
                });
            });
        };
    }

    private static void withSdk(BenchTrial trial) throws Exception {
        String topic = RowFixtures.topic(trial);
        TransactionalProducer producer = RowClients.sdk(trial).transactionalProducer(trial.newName());
        RowLoads.repeat(trial, () -> {
            producer.begin();
            producer.send(io.lograft.client.ProducerRecord.of(topic, RowClients.key(0), VALUES.value(0)));
            producer.commit();
        });
    }

    private static void transform(BenchTrial trial) throws Exception {
        RowFixtures.Filled from = RowFixtures.backlog(trial);
        String to = RowFixtures.topic(trial);
        KafkaProducer<byte[], byte[]> producer = transactional(trial);
        KafkaConsumer<byte[], byte[]> consumer = RowClients.assigned(
                trial,
                from.topic(),
                Map.of("group.id", trial.newName(), "max.poll.records", 100, "isolation.level", "read_committed"));
        RowLoads.repeat(trial, 1, from.count(), _ -> () -> {
            ConsumerRecords<byte[], byte[]> polled = consumer.poll(BenchClientAdapter.POLL);
            producer.beginTransaction();
            polled.forEach(record -> producer.send(new ProducerRecord<>(to, record.key(), record.value())));
            producer.sendOffsetsToTransaction(polled.nextOffsets(), consumer.groupMetadata());
            producer.commitTransaction();
            return polled.count();
        });
    }
}
