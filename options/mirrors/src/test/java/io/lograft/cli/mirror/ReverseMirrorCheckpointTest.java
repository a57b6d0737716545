package io.lograft.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.MirrorPlan;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReverseMirrorCheckpointTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders.eu", 1);
    private static final ReverseMirrorCheckpoint JOURNAL = new ReverseMirrorCheckpoint(
            3,
            new TreeMap<>(Map.of(
                    ORDERS.topic(),
                    new ReverseMirrorCheckpoint.Topic(
                            "first",
                            new TreeMap<>(Map.of(1, 13L)),
                            new TreeMap<>(Map.of("remote.storage.enable", "true", "local.retention.ms", "5")),
                            true))),
            List.of(
                    new MirrorPlan.ReplacedOffset("nightly job", false, ORDERS.topic(), 1, 13, OptionalLong.of(15), 2),
                    new MirrorPlan.ReplacedOffset("mail", true, "jobs", 0, 7, OptionalLong.empty(), 0)));

    @Test
    void aRepeatedCommandFindsTheSettingsOfTheDeletedTopics(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("saved.pending");
        Files.writeString(directory.resolve("saved.pending.part"), "left by an interrupted command\n".repeat(100));
        assertThat(ReverseMirrorCheckpoint.read(file)).isEmpty();

        JOURNAL.write(file);

        assertThat(ReverseMirrorCheckpoint.read(file)).contains(JOURNAL);
    }

    /** The saved records and offsets are written in the same way. */
    @Test
    void onlyTheOwnerMayReadTheFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("saved.pending");
        Path leftOver = Files.createFile(directory.resolve("saved.pending.part"));
        Files.setPosixFilePermissions(leftOver, PosixFilePermissions.fromString("rw-r--r--"));

        JOURNAL.write(file);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void onlyTheVeryRecordsThatWereSavedMayBeDeleted() {
        assertThat(JOURNAL.covers(ORDERS, "first", 13)).isTrue();
        assertThat(JOURNAL.covers(ORDERS, "first", 14)).isFalse();
        assertThat(JOURNAL.covers(ORDERS, "recreated", 13)).isFalse();
        assertThat(JOURNAL.covers(new TopicPartition(ORDERS.topic(), 0), "first", 13))
                .isFalse();
    }
}
