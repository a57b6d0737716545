package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A voter that replays the whole Raft log of a release must reach the metadata that this release has stored. */
final class ReleasedLogReplayTest {
    private static final Path RELEASED = Path.of("../it-tests/src/test/released");

    static List<Path> archives() throws IOException {
        try (Stream<Path> files = Files.walk(RELEASED, 2)) {
            return files.filter(file -> file.endsWith("data.tar.gz") || file.endsWith("voters.tar.gz"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("archives")
    void theLogLeadsToTheStore(Path archive, @TempDir Path dir) throws IOException, InterruptedException {
        Process tar = new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", dir.toString())
                .inheritIO()
                .start();
        assertThat(tar.waitFor()).isZero();
        List<Path> voters;
        try (Stream<Path> folders = Files.list(dir)) {
            voters = folders.map(folder -> folder.resolve("metadata"))
                    .filter(Files::isDirectory)
                    .toList();
        }

        assertThat(voters).isNotEmpty();
        for (Path voter : voters) {
            VoterFiles files = VoterFiles.findIn(voter).orElseThrow();
            List<byte[]> values = new ArrayList<>();
            MetadataStore.Position stored =
                    MetadataStore.read(files.store(), values::add).position();
            assertThat(replay(files, stored.index()).toRecords())
                    .isNotEmpty()
                    .isEqualTo(MetadataStateMachine.imageOf(stored, values).toRecords());
        }
    }

    private static ClusterImage replay(VoterFiles files, long lastIndex) throws IOException {
        ClusterImage image = ClusterImage.empty();
        for (Path file : RaftLogFile.listIn(files.log())) {
            for (RaftLogFile.Entry entry : RaftLogFile.read(file).entries()) {
                if (entry.proto().hasStateMachineLogEntry() && entry.index() <= lastIndex) {
                    MetadataCommand command =
                            MetadataCommandCodec.fromBytes(MetadataStateMachine.commandBytes(entry.proto()));
                    List<MetadataRecord> records = LogEntryDecider.decide(image, entry.index(), command)
                            .records();
                    image = records.isEmpty() ? image : image.apply(entry.index(), records);
                }
            }
        }
        return image;
    }
}
