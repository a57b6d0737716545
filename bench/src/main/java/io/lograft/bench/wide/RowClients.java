package io.lograft.bench.wide;

import io.lograft.bench.load.BenchPayload;
import io.lograft.bench.run.BenchTrial;
import io.lograft.client.Lograft;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Opens the clients of a round, which are closed at its end. They have their defaults besides the given settings. */
final class RowClients {
    static final BenchPayload VALUES = BenchPayload.json(200);

    private RowClients() {}

    static KafkaProducer<byte[], byte[]> producer(BenchTrial trial, Map<String, Object> settings) throws Exception {
        return trial.closeAtEnd(trial.kafkaClient().producer(settings));
    }

    static KafkaConsumer<byte[], byte[]> consumer(BenchTrial trial, Map<String, Object> settings) throws Exception {
        return trial.closeAtEnd(trial.kafkaClient().consumer(settings));
    }

    /** Returns a consumer at the start of all partitions, which commits only when it is told to. */
    static KafkaConsumer<byte[], byte[]> assigned(BenchTrial trial, String topic, Map<String, Object> settings)
            throws Exception {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(Map.of("auto.offset.reset", "earliest", "enable.auto.commit", false));
        return trial.closeAtEnd(trial.kafkaClient().assigned(topic, all));
    }

    static Admin admin(BenchTrial trial) throws Exception {
        return trial.brokers().topics().admin();
    }

    static Lograft sdk(BenchTrial trial) throws Exception {
        return trial.closeAtEnd(trial.sdk()).cluster();
    }

    static byte[] key(long number) {
        return ("k" + number).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a record of 200 bytes with a random key. */
    static ProducerRecord<byte[], byte[]> anyRecord(String topic) {
        int number = ThreadLocalRandom.current().nextInt(1_000_000);
        return new ProducerRecord<>(topic, key(number), VALUES.value(number));
    }

    /** Returns the same value for each of a topic's partitions. */
    static <T> Map<TopicPartition, T> forPartitions(String topic, int count, T value) {
        return IntStream.range(0, count)
                .boxed()
                .collect(Collectors.toMap(index -> new TopicPartition(topic, index), _ -> value));
    }

    static void configure(BenchTrial trial, ConfigResource.Type type, String name, String key, String value)
            throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin(trial)
                .incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }
}
