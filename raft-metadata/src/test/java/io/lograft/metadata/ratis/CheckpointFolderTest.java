package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CheckpointFolderTest {
    private static final Path MEMORY = Path.of("/dev/shm");

    @TempDir
    Path directory;

    @Test
    void aTableFileIsLinkedAndAnyOtherIsCopied() throws IOException {
        CheckpointFolder checkpoint = checkpointIn(directory);
        Path store = directory.resolve("store");

        checkpoint.restoreTo(store);

        assertThat(Files.isSameFile(store.resolve("7.sst"), checkpoint.path().resolve("7.sst")))
                .isTrue();
        assertThat(Files.isSameFile(store.resolve("CURRENT"), checkpoint.path().resolve("CURRENT")))
                .isFalse();
    }

    /** A link between two file systems is refused, as on one that has no links. */
    @Test
    void aTableFileThatCannotBeLinkedIsCopied() throws IOException {
        assumeTrue(
                Files.isWritable(MEMORY) && !Files.getFileStore(MEMORY).equals(Files.getFileStore(directory)),
                "the machine has a second file system");
        Path other = Files.createTempDirectory(MEMORY, "lograft");
        try {
            checkpointIn(other).restoreTo(directory.resolve("store"));
        } finally {
            VoterFiles.deleteTree(other);
        }

        assertThat(directory.resolve("store/7.sst")).hasContent("table");
    }

    private static CheckpointFolder checkpointIn(Path folder) throws IOException {
        Path path = Files.createDirectory(folder.resolve("ckpt.1_5"));
        Files.writeString(path.resolve("7.sst"), "table");
        Files.writeString(path.resolve("CURRENT"), "manifest");
        return CheckpointFolder.parse(path).orElseThrow();
    }
}
