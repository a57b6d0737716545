package io.lograft.cli.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.journal.JournalId;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.cli.CoreCommandLine;
import io.lograft.cli.migration.files.KafkaConsumerOffsetsReader.Commit;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicListing;
import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.FakeGroupAdmin;
import io.lograft.model.BrokerId;
import io.lograft.model.ProbeTopicNames;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The source has ten batches of one record, from 1970. */
@Timeout(60)
@Tag("slow")
class KafkaImportCommandTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Map<String, String> NO_RETENTION = Map.of("retention.ms", "-1");

    @TempDir
    Path kafka;

    private final FakeGroupAdmin groups = new FakeGroupAdmin();
    private final FakeCluster cluster = groups.cluster(1);
    private String printed;

    @BeforeEach
    void writeSource() throws IOException {
        ByteArrayOutputStream segment = new ByteArrayOutputStream();
        for (int offset = 0; offset < 10; offset++) {
            segment.writeBytes(batch(offset, "old-" + offset));
        }
        Path partition = Files.createDirectory(kafka.resolve("orders-0"));
        Files.write(partition.resolve("00000000000000000000.log"), segment.toByteArray());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void recordsOfAProducerAreNotTakenForProgress() {
        arriveFirst("old-0", "new", "old-2");
        assertThat(run("--allow-deletion")).isOne();
        assertThat(printed).contains("orders-0 has another record at offset 1: something else writes to it");
        assertThat(cluster.records(ORDERS)).hasSize(3);

        assertThat(run("--allow-deletion")).isOne();
        assertThat(printed).contains("topic orders has other records: partition 0 differs from this Kafka at offset 1");
    }

    @Test
    void recordsOfAnEarlierAttemptAreNotWrittenAgain() {
        arriveFirst("old-0", "old-1");
        assertThat(run("--allow-deletion")).as(() -> printed).isZero();
        assertThat(cluster.records(ORDERS))
                .hasSize(10)
                .allMatch(record -> new String(record.value(), UTF_8).equals("old-" + record.offset()));
        assertThat(run()).as(() -> printed).isZero();
    }

    @Test
    void otherRecordsThatWereDeletedAreNotTakenForProgress() {
        arriveFirst("new", "new");
        assertThat(run("--allow-deletion")).isOne();
        cluster.deleteRecordsBelow(ORDERS, 2);
        assertThat(run("--allow-deletion")).isOne();
        assertThat(printed).contains("partition 0 begins at offset 2 here and at 0 in Kafka");
    }

    @Test
    void recordsThatRetentionWouldDeleteAreRefused() {
        assertThat(run("--dry-run")).isOne();
        assertThat(printed).containsPattern("orders +delete \\(this cluster's default\\) +604800000 ");
        assertThat(run()).isOne();
        assertThat(printed)
                .contains("orders-0: retention.ms=604800000 (from this cluster's default) deletes its oldest records")
                .contains("nothing was written");
        assertThat(run("--dry-run", "--config", "retention.ms=-1")).isZero();
        assertThat(printed).contains("-1 (--config)");
    }

    @Test
    void aNegativeOffsetIsNoneAndCostsNoOther() {
        cluster.createTopic("orders", 2);
        groups.group("billing", "consumer", 1);
        TopicPartition second = new TopicPartition("orders", 1);
        try (Lograft client = Lograft.connect(cluster.bootstrap())) {
            assertThat(new GroupOffsetImporter(client)
                            .run("billing", Map.of(ORDERS, new Commit(-2, ""), second, new Commit(5, ""))))
                    .isEqualTo(new GroupOffsetImporter.Result("billing", 1, 0, 1, ""));
        }
        assertThat(groups.committed("billing", second)).isEqualTo(5);
        assertThat(groups.committed("billing", ORDERS)).isNull();
    }

    @Test
    void aCopyThatLacksItsJournalIsRefusedEvenIfAnotherOneIsLonger(@TempDir Path crashed) throws IOException {
        Path partition = Files.createDirectory(crashed.resolve("orders-0"));
        Files.write(partition.resolve("00000000000000000000.log"), batch(0, "old-0"));
        Files.createFile(partition.resolve(new JournaledSegmentMark(0, new JournalId(7), 1).fileName()));

        assertThat(run(crashed.toString(), "--allow-deletion")).isOne();
        assertThat(printed)
                .contains(
                        partition + " may lack records that only the journal has",
                        "missing or damaged",
                        "nothing was written");

        assertThat(run(crashed.toString(), "--allow-deletion", "--incomplete")).isOne();
        assertThat(cluster.records(ORDERS)).hasSize(10);
    }

    @Test
    void aPartitionOfALograftThatBeginsLateIsNamed() throws IOException {
        Path partition = Files.createDirectory(kafka.resolve("tiered-0"));
        Files.write(partition.resolve("00000000000000000050.log"), batch(50, "local"));
        assertThat(run("--allow-deletion", "--dry-run")).as(() -> printed).isZero();
        assertThat(printed).as("Kafka's files tell where a log starts").doesNotContain("remote storage");

        for (Path each : List.of(partition, kafka.resolve("orders-0"))) {
            Files.writeString(each.resolve("partition.metadata"), "version: 0\nflush_mode: commit\n");
        }
        assertThat(run("--allow-deletion", "--dry-run")).as(() -> printed).isZero();
        assertThat(printed).contains("tiered-0 begins at offset 50").containsOnlyOnce("remote storage");
    }

    @Test
    void theRegistrysTopicIsLeftToItsOwnImport() throws IOException {
        Path partition = Files.createDirectory(kafka.resolve("__schemas-0"));
        Files.write(partition.resolve("00000000000000000000.log"), batch(0, "a schema"));

        assertThat(run("--allow-deletion")).as(() -> printed).isZero();

        assertThat(printed).containsOnlyOnce("__schemas").contains("lograft schema import --from-logs");
        assertThat(cluster.records(ORDERS)).hasSize(10);
    }

    @Test
    void theLeftoverOfAHealthProbeIsImportedOnlyByName() throws IOException {
        String probe = ProbeTopicNames.of(new BrokerId(1), new TopicId(7, 8));
        Path partition = Files.createDirectory(kafka.resolve(probe + "-0"));
        Files.write(partition.resolve("00000000000000000000.log"), batch(0, "a probe"));

        assertThat(run("--allow-deletion")).as(() -> printed).isZero();
        assertThat(printed).containsOnlyOnce(probe).contains(probe + " is not imported");
        try (Lograft client = Lograft.connect(cluster.bootstrap())) {
            assertThat(client.admin().listTopics()).map(TopicListing::name).containsExactly("orders");
        }

        assertThat(run("--allow-deletion", "--topic", probe)).as(() -> printed).isZero();
        assertThat(cluster.records(new TopicPartition(probe, 0))).hasSize(1);
    }

    @Test
    void aPartitionThatRestoredMetadataLacksIsAddedToItsTopic() throws IOException {
        Map<String, String> forever = Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");
        try (Lograft client = Lograft.connect(cluster.bootstrap())) {
            TopicListing grown = client.admin().createTopic(new NewTopic("grown", 2, 1, forever));
            writeLograftPartition("grown-3", grown.id(), "last");
            assertThat(run("--topic", "grown")).isOne();
            assertThat(printed).containsOnlyOnce("missing: ").contains("grown-2 is in none of the directories");

            writeLograftPartition("grown-2", grown.id(), "added");
            assertThat(run("--topic", "grown")).as(() -> printed).isZero();
            assertThat(run("--topic", "grown")).as(() -> printed).isZero();

            assertThat(cluster.records(new TopicPartition("grown", 2))).hasSize(1);
            assertThat(cluster.records(new TopicPartition("grown", 3))).hasSize(1);
            assertThat(client.admin().describeTopics(List.of("grown")).get(0).configs())
                    .containsAllEntriesOf(forever);

            writeLograftPartition("grown-2", grown.id(), "other");
            assertThat(run("--topic", "grown")).isOne();
            assertThat(printed).contains("has other records").doesNotContain("topic delete");
        }
    }

    /** The files of a tiered partition begin later than the partition does. A mirror's copy has another topic id. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recordsThatAreOlderThanTheFilesStay(boolean isSameTopic) throws IOException {
        TopicPartition tiered = new TopicPartition("tiered", 0);
        try (Lograft client = Lograft.connect(cluster.bootstrap())) {
            TopicListing topic = client.admin().createTopic(new NewTopic("tiered", 1, 1, NO_RETENTION));
            writeLograftPartition("tiered-0", isSameTopic ? topic.id() : new TopicId(7, 8), "uploaded");
            Files.write(kafka.resolve("tiered-0/00000000000000000001.log"), batch(1, "local"));
            assertThat(run("--topic", "tiered")).as(() -> printed).isZero();

            Files.delete(kafka.resolve("tiered-0/00000000000000000000.log"));
            assertThat(run("--topic", "tiered", "--config", "retention.ms=1000"))
                    .as(() -> printed)
                    .isZero();

            assertThat(client.admin().beginningOffsets(List.of(tiered))).containsEntry(tiered, 0L);
            assertThat(printed).contains("tiered-0 keeps its records before offset 1", "--config does not change it");
        }
    }

    @Test
    void aResumedImportDeletesTheWrittenRecordsThatAreBeforeTheSourcesStart() throws IOException {
        TopicPartition grown = new TopicPartition("grown", 0);
        try (Lograft client = Lograft.connect(cluster.bootstrap())) {
            TopicListing topic = client.admin().createTopic(new NewTopic("grown", 1, 1, NO_RETENTION));
            writeLograftPartition("grown-0", topic.id(), "deleted", "kept");
            // This leaves what an import leaves that is killed after its last chunk.
            assertThat(run("--topic", "grown")).as(() -> printed).isZero();

            Files.writeString(kafka.resolve("log-start-offset-checkpoint"), "0\n1\ngrown 0 1\n");
            assertThat(run("--topic", "grown")).as(() -> printed).isZero();

            assertThat(client.admin().beginningOffsets(List.of(grown))).containsEntry(grown, 1L);
        }
    }

    @Test
    void aTopicOfTheClusterThatLacksNoRecordKeepsItsSettings() throws IOException {
        try (Lograft client = Lograft.connect(cluster.bootstrap())) {
            TopicListing topic = client.admin().createTopic(new NewTopic("ledger", 1, 1, NO_RETENTION));
            writeLograftPartition("ledger-0", topic.id(), "entry");
            assertThat(run("--topic", "ledger")).as(() -> printed).isZero();

            assertThat(run("--config", "retention.ms=1000")).as(() -> printed).isZero();

            assertThat(client.admin().describeTopics(List.of("ledger")).get(0).configs())
                    .containsAllEntriesOf(NO_RETENTION);
            assertThat(printed).contains("topic ledger has nothing to import, so --config does not change it");
        }
    }

    @Test
    void aPartitionOfAnotherTopicWithTheSameNameIsNotAdded() throws IOException {
        cluster.createTopic("grown", 1);
        writeLograftPartition("grown-1", new TopicId(7, 8), "added");

        assertThat(run("--topic", "grown")).isOne();
        assertThat(printed).contains("grown-0 is in none of the directories");
        assertThat(run("--topic", "grown", "--incomplete")).isOne();
        assertThat(printed).contains("has 1 partition here and 2 in Kafka");
    }

    private void writeLograftPartition(String name, TopicId id, String... values) throws IOException {
        Path partition = Files.createDirectories(kafka.resolve(name));
        Files.write(partition.resolve("00000000000000000000.log"), batch(0, values));
        Files.writeString(partition.resolve("partition.metadata"), "topic_id: " + id + "\nflush_mode: commit\n");
    }

    /** These records reach the log just before the first request of the import. */
    private void arriveFirst(String... values) {
        cluster.beforeImport = partition -> {
            cluster.beforeImport = later -> {};
            List.of(values).forEach(value -> partition.append(batch(0, value)));
        };
    }

    private static byte[] batch(long offset, String... values) {
        BatchBuilder builder = new BatchBuilder(1_000);
        for (String value : values) {
            builder.append(1, null, value.getBytes(UTF_8));
        }
        RecordBatch batch = RecordBatch.of(builder.build(BatchOptions.plain(Compression.NONE)));
        batch.assign(offset, 1);
        byte[] bytes = new byte[batch.sizeBytes()];
        batch.bytes().get(bytes);
        return bytes;
    }

    private int run(String... options) {
        List<String> words = new ArrayList<>(List.of("-b", cluster.bootstrap(), "kafka", "import", kafka.toString()));
        words.addAll(List.of(options));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(bytes, true, UTF_8);
        int status = CoreCommandLine.run(words.toArray(String[]::new), Map.of(), stream, stream);
        printed = bytes.toString(UTF_8);
        return status;
    }
}
