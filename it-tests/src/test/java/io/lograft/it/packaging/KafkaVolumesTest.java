package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where the image keeps the records, by what is mounted. It needs no Docker. */
@Tag("packaging")
class KafkaVolumesTest {
    private static final String ANONYMOUS = "0123456789abcdef".repeat(4);

    @TempDir
    Path own;

    @ParameterizedTest
    @CsvSource({
        "/var/lib/kafka/data rw, /var/lib/kafka/data",
        "/var/lib/kafka rw, /var/lib/kafka/data",
        "/bitnami rw, /bitnami/kafka/data",
        "/tmp/kraft-combined-logs rw, /tmp/kraft-combined-logs",
        "/tmp rw, OWN/log",
        "/var/lib/kafka/data ro, OWN/log",
        "/var/lib/kafka/secrets rw, OWN/log"
    })
    void aVolumeOfKafkasGetsTheRecords(String mount, String expected) throws Exception {
        assertThat(start(ANONYMOUS, mount)).isEqualTo(expected);
    }

    @Test
    void aVolumeThatIsNotUsedIsNamed() throws Exception {
        String warning = "warning: the volume at /bitnami is not used";
        assertThat(start("chosen", "/bitnami rw")).startsWith(warning).endsWith("OWN/log");

        Files.createFile(Files.createDirectory(own.resolve("log")).resolve("meta.properties"));
        assertThat(start(ANONYMOUS, "/bitnami rw")).startsWith(warning).endsWith("OWN/log");
    }

    @Test
    void metadataInTheImagesOwnVolumeAreNotLeftBehind() throws Exception {
        Files.createFile(Files.createDirectory(own.resolve("metadata")).resolve("meta.properties"));

        assertThat(start(ANONYMOUS, "/bitnami rw")).endsWith("OWN/log");
    }

    /** Returns the warnings, and then the log directory. */
    private String start(String ownVolume, String mount) throws Exception {
        Files.write(
                own.resolve("mounts"),
                List.of(
                        "1 0 0:1 / / rw - overlay",
                        "2 1 8:1 /volumes/" + ownVolume + "/_data " + own + " rw - ext4",
                        "3 1 8:1 /volumes/data/_data " + mount + " - ext4"));
        String script = """
    . docker/image/kafka-setup
    own_volume=$0 mount_table=$0/mounts LOGRAFT_LOG_DIRS=$0/log
    take_kafka_setup broker start
    name_unused_mounts start 2>&1
    echo "$LOGRAFT_LOG_DIRS"
    """;
        return Shell.inRoot()
                .run(Duration.ofMinutes(1), "sh", "-c", script, own.toString())
                .orFail()
                .replace(own.toString(), "OWN")
                .strip();
    }
}
