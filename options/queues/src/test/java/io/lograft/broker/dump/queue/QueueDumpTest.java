package io.lograft.broker.dump.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.dump.Dumps;
import io.lograft.broker.queue.QueueScanSettings;
import io.lograft.broker.queue.partition.QueueStateHeader;
import io.lograft.model.Isolation;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueueHeadValue;
import io.lograft.proto.v1.QueueLetterPosition;
import io.lograft.proto.v1.QueueLogKey;
import io.lograft.proto.v1.QueueTopicValue;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class QueueDumpTest {
    private static final ByteString TOPIC_ID = ByteString.copyFrom(new TopicId(1, 2).toBytes());
    private static final QueueLogKey HEAD = QueueLogKey.newBuilder()
            .setQueue("billing")
            .setTopicId(TOPIC_ID)
            .setPartition(3)
            .build();
    private static final QueueLogKey PAGE =
            HEAD.toBuilder().setIncarnation(9).setPage(1).build();

    /** Slot 2 has failed once, and a key is behind from slot 5 on with 7 records. */
    private static final String PAGE_HEX = "01" + "0000000000000004" + "00".repeat(24) + "020001" + "05"
            + "00000000000000ab" + "0000000000000007" + "00";

    private final BatchBuilder batch = new BatchBuilder(1 << 20);

    @TempDir
    Path root;

    private void add(QueueLogKey key, byte[] value) {
        batch.append(0, key.toByteArray(), value);
    }

    private List<String> dumped() throws IOException {
        Path partition = Files.createDirectory(root.resolve("__share_group_state-0"));
        Files.write(partition.resolve("00000000000000000000.log"), batch.build(BatchOptions.plain(Compression.NONE)));
        return Dumps.run(
                        partition.toFile(),
                        options -> options.withRecords().asJson(),
                        new QueueStateDumpFormatter.Log())
                .kind("record");
    }

    @Test
    void decodesTopicsHeadsPagesAndTombstones() throws IOException {
        QueueStateHeader head =
                QueueStateHeader.at(300, 4, new QueueScanSettings(true, false, Isolation.COMMITTED, false));
        add(
                QueueLogKey.newBuilder()
                        .setQueue("billing")
                        .setTopicName("orders")
                        .build(),
                QueueTopicValue.newBuilder()
                        .setTopicId(TOPIC_ID)
                        .setPartitionCount(6)
                        .build()
                        .toByteArray());
        add(
                HEAD,
                QueueHeadValue.newBuilder()
                        .setState(ByteString.copyFrom(head.encode()))
                        .build()
                        .toByteArray());
        add(PAGE, HexFormat.of().parseHex(PAGE_HEX));
        add(PAGE, null);

        List<String> records = dumped();

        assertThat(records.get(0)).contains("\"topic\":\"orders\"", "\"partitionCount\":6");
        assertThat(records.get(1)).contains("\"type\":\"head\"", "\"next\":300", "\"isOrdered\":true");
        assertThat(records.get(2)).contains("\"offset\":258", "\"attempts\":1", "\"fromOffset\":261", "\"count\":7");
        assertThat(records.get(3)).contains("\"type\":\"page\"", "\"isRemoved\":true");
    }

    @Test
    void namesTheRecordsThatItCannotDecode() throws IOException {
        add(PAGE, new byte[] {1, 0});
        add(PAGE.toBuilder().setPage(-1).build(), HexFormat.of().parseHex(PAGE_HEX));
        add(HEAD.toBuilder().setTopicId(ByteString.copyFromUtf8("short")).build(), null);
        batch.append(0, new byte[] {-1}, new byte[0]);

        assertThat(dumped()).hasSize(4).allMatch(record -> record.contains("not a record of the queue log"));
    }

    @Test
    void thePositionOfARedriveIsDecoded() throws IOException {
        add(
                QueueLogKey.newBuilder()
                        .setQueue("billing")
                        .setLettersTopicId(TOPIC_ID)
                        .build(),
                QueueLetterPosition.newBuilder()
                        .setTopicId(TOPIC_ID)
                        .setLeaderEpoch(4)
                        .setOffset(17)
                        .build()
                        .toByteArray());

        assertThat(String.join("", dumped())).contains("\"type\":\"redrive\"", "\"leaderEpoch\":4,\"offset\":17");
    }
}
