package io.lograft.it.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Real brokers find damage that no client reads, repair it from each other, and report what stays. */
@Tag("storage")
class ScrubRepairTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @TempDir
    Path directory;

    @Test
    void replicasThatAreAllDamagedHealEachOther() throws Exception {
        brokers.start(directory, "log.scrub.interval.ms=1000");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Producer producer = cluster.producer()) {
            cluster.admin()
                    .createTopic(NewTopic.of("orders")
                            .withPartitions(1)
                            .withReplication(3)
                            .withConfig("min.insync.replicas", "3"));
            for (int i = 0; i < 4; i++) {
                producer.send(ProducerRecord.of("orders", "x".repeat(500_000))).join();
            }
        }
        byte[] sound = Files.readAllBytes(segment(1));

        for (int id : brokers.ids()) {
            try (RandomAccessFile file = new RandomAccessFile(segment(id).toFile(), "rw")) {
                int position = id * (sound.length / 4) - 10;
                file.seek(position);
                file.write(~sound[position]);
            }
        }

        for (int id : brokers.ids()) {
            Eventually.holds(
                    PATIENCE,
                    "the repair at broker " + id,
                    () -> brokers.said(id).contains("orders-0: the scrub has repaired"));
            assertThat(segment(id)).hasBinaryContent(sound);
            assertThat(brokers.said(id)).doesNotContain("this replica is lost");
        }
        brokers.stop(brokers.ids());
    }

    @Test
    void damageThatAConsumerMeetsInTheLastCopyIsATroubleUntilItsRecordsAreDeleted() throws Exception {
        brokers.start(directory);
        Operator operator = new Operator(brokers);
        operator.runs("topic create orders --partitions 1 --replicas 1");
        Stream.of("first", "second", "third").forEach(line -> operator.pipes(line, "produce orders"));
        int holder = brokers.ids().stream()
                .filter(id -> Files.exists(segment(id)))
                .findFirst()
                .orElseThrow();
        brokers.stop(List.of(holder));
        Files.writeString(
                segment(holder), Files.readString(segment(holder), ISO_8859_1).replace("second", "sekond"), ISO_8859_1);
        brokers.restart(List.of(holder));
        operator.awaitsHealth();

        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Consumer consumer = cluster.consumer()) {
            consumer.assign(consumer.partitionsOf("orders"));
            consumer.seekToBeginning();
            Eventually.holds(
                    PATIENCE,
                    "the first record is read",
                    () -> !consumer.poll(Duration.ofMillis(200)).isEmpty());
            operator.sees("cluster health", "1 replica is damaged.*orders-0 on broker " + holder + " at offset 1");
        }

        operator.runs("topic delete-records orders --partition 0 --before 2");
        operator.awaitsHealth();
        brokers.stop(brokers.ids());
    }

    private Path segment(int broker) {
        return brokers.logDirectory(broker).resolve("orders-0/00000000000000000000.log");
    }
}
