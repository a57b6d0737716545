package io.lograft.it.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Real brokers find damage that no client reads, repair it from each other, and report what stays. */
@Tag("storage")
@Tag("long")
class ScrubRepairTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final List<String> RECORDS = List.of("first", "second", "third", "fourth");

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @TempDir
    Path directory;

    private final Operator operator = new Operator(brokers);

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
                    () -> brokers.said(id).contains("are repaired from broker"));
            assertThat(segment(id)).hasBinaryContent(sound);
            assertThat(brokers.said(id)).doesNotContain("this replica is lost");
        }
        brokers.stop(brokers.ids());
    }

    @Test
    void aConsumerHasTwoReplicasRepairEachOtherInsteadOfGivingOneUp() throws Exception {
        List<Integer> holders = startWithRecords(2);
        brokers.stop(holders);
        misspell(holders.getFirst(), "second");
        misspell(holders.getLast(), "third");
        brokers.restart(holders);
        operator.awaitsHealth();

        assertThat(operator.runs("consume orders --from-beginning --until-end").lines())
                .isEqualTo(RECORDS);

        assertThat(holders).noneMatch(id -> brokers.said(id).contains("this replica is lost"));
        Eventually.holds(
                PATIENCE,
                "the repair",
                () -> holders.stream().anyMatch(id -> brokers.said(id).contains("are repaired from broker")));
        brokers.stop(brokers.ids());
    }

    @Test
    void damageInTheLastCopyIsATroubleUntilItsRecordsAreDeleted() throws Exception {
        int holder = startWithRecords(1).getFirst();
        brokers.stop(List.of(holder));
        misspell(holder, "second");
        brokers.restart(List.of(holder));
        operator.awaitsHealth();

        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            cluster.admin()
                    .reassignPartitions(
                            Map.of(new TopicPartition("orders", 0), List.of(holder, holder % 3 + 1)),
                            ReassignmentOptions.unlimited());
        }
        operator.sees("cluster health", "damaged.*orders-0 on broker " + holder + " at offset 1");
        operator.sees("partition explain orders:0", "give-up-range orders:0 --offsets 1-1");

        operator.runs("topic delete-records orders:0 --before 2");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            Eventually.holds(
                    PATIENCE,
                    "the new replica is in sync",
                    () -> cluster.admin()
                                    .describeTopic("orders")
                                    .partitions()
                                    .getFirst()
                                    .isr()
                                    .size()
                            == 2);
        }
        operator.awaitsHealth();
        brokers.stop(brokers.ids());
    }

    /** Writes a batch for each record, and returns the brokers that have them. */
    private List<Integer> startWithRecords(int replicas) throws IOException {
        brokers.start(directory);
        operator.runs("topic create orders --partitions 1 --replicas " + replicas);
        RECORDS.forEach(record -> operator.pipes(record, "produce orders"));
        return brokers.ids().stream().filter(id -> Files.exists(segment(id))).toList();
    }

    private void misspell(int broker, String record) throws IOException {
        String bytes = Files.readString(segment(broker), ISO_8859_1);
        Files.writeString(segment(broker), bytes.replace(record, record.toUpperCase(Locale.ROOT)), ISO_8859_1);
    }

    private Path segment(int broker) {
        return brokers.logDirectory(broker).resolve("orders-0/00000000000000000000.log");
    }
}
