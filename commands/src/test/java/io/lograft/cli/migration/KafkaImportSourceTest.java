package io.lograft.cli.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.journal.JournalEntry;
import io.lograft.broker.log.journal.JournalId;
import io.lograft.broker.log.journal.JournalWrite;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.cli.CliFailure;
import io.lograft.cli.migration.files.DamagedImportSegmentException;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is found in log directories of several brokers, some of it old or damaged. */
class KafkaImportSourceTest {
    private static final int BATCH_RECORDS = 5;

    @TempDir
    Path root;

    private Path segment(String directory, String partition, long baseOffset, byte[]... frames) throws IOException {
        Path file = root.resolve(directory).resolve(partition).resolve(String.format("%020d.log", baseOffset));
        Files.createDirectories(file.getParent());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (byte[] frame : frames) {
            bytes.writeBytes(frame);
        }
        return Files.write(file, bytes.toByteArray());
    }

    /** Its records have their offsets as values. */
    private static byte[] batch(long baseOffset) {
        BatchBuilder builder = new BatchBuilder(10_000);
        for (int i = 0; i < BATCH_RECORDS; i++) {
            builder.append(i, null, Long.toString(baseOffset + i).getBytes(UTF_8));
        }
        RecordBatch batch = RecordBatch.of(builder.build(BatchOptions.plain(Compression.NONE)));
        batch.assign(baseOffset, 1);
        return batch.bytes().array();
    }

    /** A message of format 1. */
    private static byte[] message(long offset) {
        byte[] value = Long.toString(offset).getBytes(UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(34 + value.length);
        bytes.putLong(offset).putInt(22 + value.length).putInt(0).put((byte) 1).put((byte) 0);
        bytes.putLong(1_000).putInt(-1).putInt(value.length).put(value);
        CRC32 crc = new CRC32();
        crc.update(bytes.array(), 16, bytes.capacity() - 16);
        return bytes.putInt(12, (int) crc.getValue()).array();
    }

    private static ImportSourcePartition partition(KafkaImportSource source) {
        return source.topics().get("orders").partitions().get(0);
    }

    private static List<String> values(ImportSourcePartition source, long from, boolean skipsDamage)
            throws IOException {
        List<String> values = new ArrayList<>();
        try (ImportSourcePartition.Reader reader = source.read(from, skipsDamage)) {
            for (RecordBatch batch = reader.next(); batch != null; batch = reader.next()) {
                for (RecordCursor records = batch.records(); records.advance(); ) {
                    assertThat(new String(records.record().value(), UTF_8))
                            .isEqualTo(Long.toString(records.record().offset()));
                    values.add(new String(records.record().value(), UTF_8));
                }
            }
        }
        return values;
    }

    @Test
    void messagesOfAnOldFormatAreReadLikeBatches() throws IOException {
        segment("a", "orders-0", 3, message(3), message(4), message(7), batch(10));
        segment("a", "orders-0", 15, batch(15), new byte[1000]);
        try (KafkaImportSource source = KafkaImportSource.open(List.of(root.resolve("a")))) {
            assertThat(source.gaps()).isEmpty();
            assertThat(source.hasSettings()).isFalse();
            assertThat(partition(source).firstOffset()).isEqualTo(3);
            assertThat(partition(source).endOffset()).isEqualTo(20);
            assertThat(values(partition(source), 0, false))
                    .containsExactly("3", "4", "7", "10", "11", "12", "13", "14", "15", "16", "17", "18", "19");
            assertThat(values(partition(source), 8, false)).startsWith("10", "11");
        }
    }

    @Test
    void theCopyThatReachesFurthestIsTakenAndAnotherOneWhereItIsDamaged() throws IOException {
        byte[] damaged = batch(5);
        damaged[damaged.length - 1]++;
        segment("a", "orders-0", 0, batch(0), damaged, batch(10));
        segment("b", "orders-0", 0, batch(0), batch(5), batch(10));
        segment("c", "orders-0", 0, batch(0));
        try (KafkaImportSource source =
                KafkaImportSource.open(List.of(root.resolve("c"), root.resolve("a"), root.resolve("b")))) {
            assertThat(partition(source).best().copy().directory()).isEqualTo(root.resolve("a/orders-0"));
            assertThat(values(partition(source), 0, false)).hasSize(15);
        }
        try (KafkaImportSource source = KafkaImportSource.open(List.of(root.resolve("a"), root.resolve("c")))) {
            ImportSourcePartition partition = partition(source);
            assertThatThrownBy(() -> values(partition, 0, false))
                    .isInstanceOf(DamagedImportSegmentException.class)
                    .hasMessageContaining("orders-0/00000000000000000000.log is damaged at position 101, offset 5");
            assertThat(values(partition, 0, true)).hasSize(5);
        }
    }

    /** A Lograft writes an epoch that is in the journal to its file only some seconds later. */
    @Test
    void aCopyThatReliesOnAJournalHasTheEpochOfItsBatches() throws IOException {
        Path shorter = segment("a", "orders-0", 0, batch(0));
        Files.writeString(shorter.resolveSibling("leader-epoch-checkpoint"), "0\n1\n1 0\n");
        Path longer = segment("b", "orders-0", 0, batch(0), batch(5));
        Files.createFile(longer.resolveSibling(new JournaledSegmentMark(0, new JournalId(7), 1).fileName()));

        try (KafkaImportSource source = KafkaImportSource.open(List.of(root.resolve("a"), root.resolve("b")))) {
            assertThat(partition(source).endOffset()).isEqualTo(10);
        }
    }

    @Test
    void recordsThatOnlyTheJournalHasAreRead() throws IOException {
        Path segment = segment("a", "orders-0", 0, batch(0), batch(5), batch(10));
        int size = batch(0).length;
        FileStore store = new NioFileStore(root.resolve("a"));
        DirectoryJournals journals = new DirectoryJournals(store);
        WriteAheadJournal journal = journals.begin(1 << 20).orElseThrow();
        journal.create();
        JournaledSegmentMark mark = journal.newMark(0);
        Files.createFile(segment.resolveSibling(mark.fileName()));
        try (LogFile file = store.open("orders-0/" + segment.getFileName(), FileStore.OpenMode.READ)) {
            PartitionId id = new PartitionId(new TopicId(1, 1), 0);
            journal.write(List.of(new JournalWrite(
                    new JournalEntry(id, mark.number(), size, (int) file.sizeBytes() - size, 15), file)));
        }
        journals.close();
        // The power cut has left zeros in the place of the second batch's beginning, and nothing of the rest.
        Files.write(segment, Arrays.copyOf(batch(0), size + 30));

        try (KafkaImportSource source = KafkaImportSource.open(List.of(root.resolve("a")))) {
            assertThat(source.gaps()).isEmpty();
            assertThat(values(partition(source), 0, false)).hasSize(15);
        }
    }

    @Test
    void skippingDamageResumesAtTheNextSegment() throws IOException {
        byte[] damaged = batch(5);
        damaged[damaged.length - 1]++;
        segment("a", "orders-0", 0, batch(0), damaged, batch(10));
        segment("a", "orders-0", 15, batch(15));
        try (KafkaImportSource source = KafkaImportSource.open(List.of(root.resolve("a")))) {
            assertThat(values(partition(source), 0, true)).hasSize(10).endsWith("19");
        }
    }

    @Test
    void damagedAndTieredRangesAreReportedAsGaps() throws IOException {
        Path cut = segment("a", "orders-0", 0, batch(0), batch(5));
        Files.write(cut, Arrays.copyOf(Files.readAllBytes(cut), batch(0).length + 4));
        segment("a", "tiered-0", 50, batch(50));
        Files.writeString(root.resolve("a/log-start-offset-checkpoint"), "0\n1\ntiered 0 20\n");
        try (KafkaImportSource source = KafkaImportSource.open(List.of(root.resolve("a")))) {
            assertThat(source.gaps())
                    .extracting(KafkaImportSource.Gap::text)
                    .anySatisfy(gap -> assertThat(gap).contains("damaged at position 101", "only 4 bytes follow"))
                    .anySatisfy(gap -> assertThat(gap).contains("tiered-0: offsets 20 to 49 are in tiered storage"));
        }
    }

    @Test
    void anOpenTransactionIsNamedUnlessKafkaHasDecidedIt() throws IOException {
        int ongoing = 1;
        int prepareCommit = 2;
        int prepareAbort = 3;
        segment("a", "orders-0", 0, transactional(0), transactional(1), transactional(2), transactional(3));
        segment(
                "a",
                "__transaction_state-0",
                0,
                state(0, "flink-0-7", ongoing),
                state(1, "committing", prepareCommit),
                state(2, "aborting", prepareAbort));
        try (KafkaImportSource source = KafkaImportSource.open(List.of(root.resolve("a")))) {
            assertThat(partition(source).best().recordCount()).isOne();
            assertThat(source.gaps())
                    .extracting(KafkaImportSource.Gap::text)
                    .containsExactly(
                            "1 record of orders-0 in an open transaction of transactional id flink-0-7; let Kafka"
                                    + " commit or abort it first",
                            "1 record of orders-0 in an open transaction of producer 3; let Kafka commit or abort it"
                                    + " first");
        }
    }

    /** One record, whose offset is also its producer's id. */
    private static byte[] transactional(long offset) {
        BatchOptions options = BatchOptions.idempotent(Compression.NONE, offset, (short) 0, 0)
                .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE);
        return single(offset, options, null, Long.toString(offset).getBytes(UTF_8));
    }

    /** A record of {@code __transaction_state}, whose offset is also the producer's id. */
    private static byte[] state(long offset, String transactionalId, int state) {
        byte[] id = transactionalId.getBytes(UTF_8);
        ByteBuffer key = ByteBuffer.allocate(4 + id.length)
                .putShort((short) 0)
                .putShort((short) id.length)
                .put(id);
        ByteBuffer value = ByteBuffer.allocate(17).putLong(2, offset).put(16, (byte) state);
        return single(offset, BatchOptions.plain(Compression.NONE), key.array(), value.array());
    }

    private static byte[] single(long offset, BatchOptions options, byte[] key, byte[] value) {
        BatchBuilder builder = new BatchBuilder(1_000);
        builder.append(0, key, value);
        RecordBatch batch = RecordBatch.of(builder.build(options));
        batch.assign(offset, 1);
        return batch.bytes().array();
    }

    @Test
    void directoriesOfTwoClustersAndOthersAreRefused() throws IOException {
        segment("a", "orders-0", 0, batch(0));
        segment("b", "orders-0", 0, batch(0));
        Files.writeString(root.resolve("a/meta.properties"), "cluster.id=one\n");
        Files.writeString(root.resolve("b/meta.properties"), "cluster.id=two\n");
        assertThatThrownBy(() -> KafkaImportSource.open(List.of(root.resolve("a"), root.resolve("b"))))
                .isInstanceOf(CliFailure.class)
                .hasMessageContaining("different Kafka clusters (one, two)");
        Files.createDirectories(root.resolve("c/photos"));
        assertThatThrownBy(() -> KafkaImportSource.open(List.of(root.resolve("c"))))
                .hasMessageContaining("is not a Kafka log directory");
    }
}
