package io.lograft.cli.migration.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KraftMetadataLogReaderTest {
    private static final int TOPIC = 2;
    private static final int BROKER = 4;

    @TempDir
    Path directory;

    private final BatchBuilder records = new BatchBuilder(10_000);

    @Test
    void aTopicGetsTheDefaultsThatWereSetWhileBrokersRan() throws IOException {
        add(0, new byte[] {0, 0, 0, 1});
        add(0, new byte[] {0, 0, 0, 2});
        add(2, text("orders"), new byte[16]);
        set(BROKER, "", "log.retention.ms", "-1");
        set(BROKER, "", "log.cleanup.policy", "compact");
        set(TOPIC, "orders", "cleanup.policy", "delete");
        set(BROKER, "", "min.insync.replicas", "1");
        set(BROKER, "", "log.roll.ms", "1000");
        set(BROKER, "", "log.roll.ms", null);
        set(BROKER, "1", "message.max.bytes", "5000000");
        set(BROKER, "2", "message.max.bytes", "5000000");
        set(BROKER, "2", "log.retention.bytes", "10");
        KraftMetadataLogReader log = read();
        assertThat(log.topics().get("orders").settings())
                .isEqualTo(Map.of("retention.ms", "-1", "cleanup.policy", "delete", "max.message.bytes", "5000000"));
        assertThat(log.conflictingDefaults()).containsExactly("log.retention.bytes");
    }

    private void set(int owner, String name, String key, String value) {
        add(4, new byte[] {(byte) owner}, text(name), text(key), text(value));
    }

    private void add(int type, byte[]... fields) {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.writeBytes(new byte[] {1, (byte) type, 0});
        for (byte[] field : fields) {
            value.writeBytes(field);
        }
        records.append(0, null, value.toByteArray());
    }

    private static byte[] text(String text) {
        return text == null ? new byte[1] : ((char) (text.length() + 1) + text).getBytes(UTF_8);
    }

    private KraftMetadataLogReader read() throws IOException {
        RecordBatch batch = RecordBatch.of(records.build(BatchOptions.plain(Compression.NONE)));
        batch.assign(0, 1);
        byte[] bytes = new byte[batch.sizeBytes()];
        batch.bytes().get(bytes);
        Path partition = Files.createDirectory(directory.resolve("__cluster_metadata-0"));
        Files.write(partition.resolve("00000000000000000000.log"), bytes);
        try (KafkaLogDirectory opened = KafkaLogDirectory.open(directory)) {
            return KraftMetadataLogReader.read(opened.copies().get(0));
        }
    }
}
