package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Keyed records on real brokers that all die at once. A killed process keeps its page cache, so the test itself takes
 * from the segments what a power cut could.
 */
@Tag("faults")
@Tag("long")
class JournalRecoveryTest {
    private static final String TOPIC = "keyed";
    private static final int PARTITIONS = 20;
    private static final int ROUNDS = 10;
    private static final int PAGE_BYTES = 4_096;
    private static final int TORN_BYTES = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @TempDir
    Path directory;

    @Test
    void acknowledgedRecordsComeBackFromTheJournalsAndADamagedBlockIsRepaired() throws Exception {
        brokers.start(directory);
        List<String> written = write();

        brokers.kill(brokers.ids());
        for (int id : brokers.ids()) {
            assertThat(cutSegments(brokers.logDirectory(id)))
                    .as("segments that rely on journal %d", id)
                    .isEqualTo(PARTITIONS);
        }
        try (RandomAccessFile journal = new RandomAccessFile(
                journals(brokers.logDirectory(3)).getFirst().toFile(), "rw")) {
            journal.seek(PAGE_BYTES);
            journal.write(0);
        }
        brokers.restart(brokers.ids());

        Eventually.holds(PATIENCE, "the repair", () -> brokers.said(3).contains("are repaired from"));
        assertThat(brokers.said(3)).contains(".log is damaged at position");
        assertThat(brokers.said(1) + brokers.said(2)).doesNotContain("this replica is lost", "are damaged");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            awaitInSync(cluster);
            assertThat(read(cluster, written.size())).containsExactlyInAnyOrderElementsOf(written);
        }
        brokers.stop(List.of(1));
        assertThat(journals(brokers.logDirectory(1))).isEmpty();
    }

    private List<String> write() {
        List<String> written = new ArrayList<>();
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Producer producer = cluster.producer()) {
            cluster.admin()
                    .createTopic(NewTopic.of(TOPIC)
                            .withPartitions(PARTITIONS)
                            .withReplication(3)
                            .withConfig("min.insync.replicas", "3"));
            for (int round = 0; round < ROUNDS; round++) {
                List<CompletableFuture<?>> sent = new ArrayList<>();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    written.add(round + "/" + partition);
                    sent.add(producer.send(
                            ProducerRecord.of(TOPIC, written.getLast()).withPartition(partition)));
                }
                sent.forEach(CompletableFuture::join);
            }
        }
        return written;
    }

    /** Cuts each segment off within the first batch that the journal has. Returns how many it has cut. */
    private static int cutSegments(Path logDirectory) throws IOException {
        NioFileStore store = new NioFileStore(logDirectory);
        DirectoryJournals journals = new DirectoryJournals(store);
        int count = 0;
        for (int partition = 0; partition < PARTITIONS; partition++) {
            for (JournaledSegmentMark mark : JournaledSegmentMark.among(store.list(TOPIC + "-" + partition))) {
                String path = String.format(Locale.ROOT, "%s-%d/%020d.log", TOPIC, partition, mark.segmentBase());
                try (LogFile segment = store.open(path, FileStore.OpenMode.WRITE)) {
                    List<Integer> positions = new ArrayList<>();
                    journals.forEachEntry(mark, (entry, batches) -> positions.add(entry.position()));
                    segment.truncate(positions.getFirst() + TORN_BYTES);
                    count++;
                }
            }
        }
        return count;
    }

    private static List<Path> journals(Path logDirectory) throws IOException {
        try (Stream<Path> files = Files.list(logDirectory)) {
            return files.filter(file -> file.toString().endsWith(".journal")).toList();
        }
    }

    private static List<String> read(Lograft cluster, int count) {
        List<String> values = new ArrayList<>();
        try (Consumer consumer = cluster.consumer(
                ConsumerOptions.builder().offsetReset(OffsetReset.EARLIEST).build())) {
            consumer.assignTopics(List.of(TOPIC));
            Eventually.holds(PATIENCE, "all records are read", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.valueText()));
                return values.size() >= count;
            });
        }
        return values;
    }

    private static void awaitInSync(Lograft cluster) {
        Eventually.holds(
                PATIENCE,
                "all replicas are in sync",
                () -> cluster.admin().describeTopic(TOPIC).partitions().stream()
                        .allMatch(partition -> partition.isr().size() == 3));
    }
}
