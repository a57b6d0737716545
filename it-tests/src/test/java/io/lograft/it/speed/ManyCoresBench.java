package io.lograft.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.ReplicatedTopics;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What a record costs three brokers that believe to have 2 cores, and 16, with Kafka's producer and consumer. On a smaller
 * machine this shows the cost of the threads, and not what they gain. {@code -Dbench.cores=2,64} chooses other counts.
 */
class ManyCoresBench {
    private static final int WARM_UP_SECONDS = Integer.getInteger("bench.warm.seconds", 20);
    private static final int SECONDS = 8;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    private record Load(String topic, int recordBytes, int batchBytes, int perSecond, int count) {
        static Load keyed(int perSecond, int seconds) {
            return new Load("keyed", 200, 16 << 10, perSecond, perSecond * seconds);
        }
    }

    static List<String> cores() {
        return List.of(System.getProperty("bench.cores", "2,16").split(",", -1));
    }

    @ParameterizedTest
    @MethodSource("cores")
    @Timeout(600)
    void costOfARecord(String cores, @TempDir Path directory) throws Exception {
        brokers.byLauncher("-Xmx1g -XX:CICompilerCount=2 -XX:ActiveProcessorCount=" + cores)
                .start(directory);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            ReplicatedTopics.create(cluster.admin(), new NewTopic("keyed", 100, 3, Map.of()));
            ReplicatedTopics.create(cluster.admin(), new NewTopic("bulk", 6, 3, Map.of()));
            ReplicatedTopics.create(cluster.admin(), new NewTopic("sdk", 6, 3, Map.of()));
        }
        String prefix = "threads of " + cores + " cores, ";
        run(prefix + "warming up", Load.keyed(3_000, WARM_UP_SECONDS));
        run(prefix + "5,000 keyed records a second", Load.keyed(5_000, SECONDS));
        run(prefix + "1,000 keyed records a second", Load.keyed(1_000, SECONDS));
        run(prefix + "1 KiB at full speed", new Load("bulk", 1_024, 128 << 10, Integer.MAX_VALUE, 400_000));
        FarClient.main(new String[] {brokers.bootstrap(), "sdk"});
        System.out.println(prefix + "resident at most: " + BrokerCosts.residentMegabytesMax(brokers) + " MB");
    }

    private void run(String title, Load load) throws Exception {
        String servers = brokers.kafkaBootstrap();
        try (var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", servers, "batch.size", load.batchBytes(), "linger.ms", 5),
                        new ByteArraySerializer(),
                        new ByteArraySerializer());
                var consumer = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", servers),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(producer.partitionsFor(load.topic()).stream()
                    .map(each -> new TopicPartition(load.topic(), each.partition()))
                    .toList());
            consumer.assignment().forEach(consumer::position);
            BrokerCosts before = BrokerCosts.of(brokers);
            CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> write(producer, load));
            int read = 0;
            while (read < load.count() && !writing.isCompletedExceptionally()) {
                read += consumer.poll(Duration.ofSeconds(1)).count();
            }
            writing.join();
            assertThat(read).isEqualTo(load.count());
            System.out.println(title + ": " + BrokerCosts.of(brokers).forEachSince(before, read));
        }
    }

    private static void write(KafkaProducer<byte[], byte[]> producer, Load load) {
        byte[] value = new byte[load.recordBytes()];
        CompletableFuture<Void> written = new CompletableFuture<>();
        long startNs = System.nanoTime();
        for (int i = 0; i < load.count(); i++) {
            LockSupport.parkNanos(startNs + i * 1_000_000_000L / load.perSecond() - System.nanoTime());
            byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
            producer.send(new ProducerRecord<>(load.topic(), key, value), (place, failure) -> {
                if (failure != null) {
                    written.completeExceptionally(failure);
                }
            });
        }
        producer.flush();
        written.complete(null);
        written.join();
    }
}
