package io.lograft.broker.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NioFileStoreTest extends FileStoreContract {
    @TempDir
    private Path root;

    @Override
    NioFileStore store() {
        return new NioFileStore(root);
    }

    @Test
    void aFullDiskHasItsOwnException() {
        NioFileStore store = store();
        assertThat(store.classify(new IOException("No space left on device"))).isInstanceOf(DiskFullException.class);
        assertThat(store.classify(new IOException("Disk quota exceeded"))).isInstanceOf(DiskFullException.class);
        assertThat(store.classify(new IOException("Input/output error"))).isNotInstanceOf(DiskFullException.class);
    }
}
