package io.lograft.table.lake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;
import org.apache.iceberg.io.SeekableInputStream;
import org.apache.iceberg.io.StorageCredential;
import org.apache.iceberg.io.SupportsBulkOperations;
import org.apache.iceberg.io.SupportsStorageCredentials;

/**
 * Iceberg's {@code FileIO} on top of a {@link TableFileStore}. Files are written whole, so writing a table needs no
 * temporary directory.
 *
 * <p>Iceberg deletes the manifests of a commit that it believes was rejected. But a retry after a lost response is
 * rejected too, although the commit succeeded. So deletions are deferred until {@link #deleteRequested}.
 */
final class IcebergFileIo implements SupportsBulkOperations, SupportsStorageCredentials {
    private static final long serialVersionUID = 1;

    private final TableFileStore store;
    private final VendedKeys keys = new VendedKeys();
    private final Queue<String> requested = new ConcurrentLinkedQueue<>();

    IcebergFileIo(TableFileStore store) {
        this.store = store.withKeysOf(keys);
    }

    /** A catalog's client calls this for each table that it loads, and then {@link #setCredentials} if there are any. */
    IcebergFileIo withTableConfig(Map<String, String> config) {
        keys.replace(config);
        return this;
    }

    @Override
    public void setCredentials(List<StorageCredential> credentials) {
        keys.add(credentials);
    }

    @Override
    public List<StorageCredential> credentials() {
        return keys.byPrefix();
    }

    TableFileStore store() {
        return store;
    }

    @Override
    public void deleteFile(String url) {
        requested.add(url);
    }

    /** Without this, Iceberg calls {@link #deleteFile} in its shared pool, which refuses all work after SIGTERM. */
    @Override
    public void deleteFiles(Iterable<String> urls) {
        urls.forEach(requested::add);
    }

    /**
     * Deletes the files that Iceberg wanted deleted. Call it only after confirming that the table has the corresponding
     * change.
     */
    void deleteRequested() throws IOException {
        for (String url = requested.poll(); url != null; url = requested.poll()) {
            store.delete(url);
        }
    }

    void cancelDeletions() {
        requested.clear();
    }

    @Override
    public InputFile newInputFile(String url) {
        return new Input(url);
    }

    /** Returns a data file or a delete file, of which only the parts that are needed are read. */
    InputFile inParts(ContentFile<?> file) {
        return new RangedInputFile(store, file.location(), file.fileSizeInBytes());
    }

    @Override
    public OutputFile newOutputFile(String url) {
        return new Output(url);
    }

    @Override
    public Map<String, String> properties() {
        return Map.of();
    }

    private final class Input implements InputFile {
        private final String url;
        private InputFile loaded;

        Input(String url) {
            this.url = url;
        }

        private Optional<InputFile> load() {
            try {
                if (loaded == null) {
                    loaded = store.read(url)
                            .map(bytes -> new InMemoryInputFile(url, bytes))
                            .orElse(null);
                }
                return Optional.ofNullable(loaded);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        private InputFile existing() {
            return load().orElseThrow(() -> new NotFoundException("the table's file %s is missing", url));
        }

        @Override
        public long getLength() {
            return existing().getLength();
        }

        @Override
        public SeekableInputStream newStream() {
            return existing().newStream();
        }

        @Override
        public String location() {
            return url;
        }

        @Override
        public boolean exists() {
            return load().isPresent();
        }
    }

    private final class Output implements OutputFile {
        private final String url;

        Output(String url) {
            this.url = url;
        }

        /** Every name is random, so none exists. */
        @Override
        public PositionOutputStream create() {
            return createOrOverwrite();
        }

        @Override
        public PositionOutputStream createOrOverwrite() {
            return new BufferedIcebergOutputStream(store, url);
        }

        @Override
        public String location() {
            return url;
        }

        @Override
        public InputFile toInputFile() {
            return new Input(url);
        }
    }
}
