package io.lograft.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.host.MetadataCopyFile;
import io.lograft.broker.host.RestoredCopyMark;
import io.lograft.cli.Main;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.FlushMode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The number of a restore of files, from which the size of its jump follows. */
final class RestoreFilesCommandTest {
    private static final OffsetGaps ONE_JUMP = OffsetGaps.NONE.after(100, 0, 1);

    @TempDir
    Path parent;

    @Test
    void theRestorePassesTheJumpsOfFailoversAndOtherRestores() throws IOException {
        Path copy = directory("copy", ONE_JUMP, 0);
        Path replaced = directory("replaced", ONE_JUMP.after(ONE_JUMP.floor() + 50, 0, 2), 0);

        assertThat(numberOf(copy, "--replaces=" + replaced)).isEqualTo(3);
    }

    @Test
    void aGapThatTheCopyHasDoesNotCount() throws IOException {
        Path copy = directory("copy", ONE_JUMP, 0);

        assertThat(numberOf(copy, "--replaces=" + directory("replaced", ONE_JUMP, 0)))
                .isOne();
    }

    @Test
    void eachCountedFailoverMayHaveJumpedAsFarAsTheRestoreBeforeTheCopy() throws IOException {
        assertThat(numberOf(directory("copy", OffsetGaps.NONE, 3), "--earlier-restores=2"))
                .isEqualTo(3 + 2 * 3 + 1);
    }

    private Path directory(String name, OffsetGaps gaps, int restoreNumber) throws IOException {
        var topic = MetadataRecord.TopicRecord.neverRestored(
                new TopicId(1, 2), "orders", 1, FlushMode.QUORUM, new TreeMap<>(), false);
        TopicGrowth growth = TopicGrowth.NONE.withGaps(1, partition -> gaps);
        ClusterImage image = ClusterImage.empty()
                .apply(
                        1,
                        List.of(
                                new MetadataRecord.ClusterRecord(
                                        "cluster", Feature.COPY_RESTORES.version(), false, false),
                                new MetadataRecord.CopyRestoreRecord(
                                        restoreNumber, 0, 0, restoreNumber, restoreNumber, 0, 0),
                                new MetadataRecord.DeletedTopicRecord(
                                        topic.with(topic.configs(), growth),
                                        1,
                                        3,
                                        0,
                                        false,
                                        2,
                                        BigInteger.ZERO,
                                        false)));
        Path directory = Files.createDirectory(parent.resolve(name));
        Files.writeString(directory.resolve("meta.properties"), "broker.epoch=1\n");
        Files.write(directory.resolve(MetadataCopyFile.NAME), new MetadataBackup(image, 0).toBytes());
        return directory;
    }

    private static int numberOf(Path copy, String option) throws IOException {
        String[] args = {"cluster", "restore-files", copy.toString(), option};
        assertThat(Main.run(args, Map.of(), OutputStream.nullOutputStream(), System.err))
                .isZero();
        return Integer.parseInt(
                Files.readString(copy.resolve(RestoredCopyMark.NAME)).strip());
    }
}
