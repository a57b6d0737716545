package io.lograft.metadata.ratis;

import io.lograft.model.ResourceShortage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Checkpoint;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A voter's RocksDB store of the cluster metadata. It holds each record under its key, and the applied Raft position,
 * which are always updated in one write batch. RocksDB's write-ahead log is not fsynced. If a power loss drops its
 * tail, those entries are replayed from the Raft log, which is purged only up to a checkpoint.
 *
 * <p>RocksDB verifies each file, but not that it has all of them in the right version. So the position is stored with
 * a checksum of all records. It also has the last Raft configuration, which Ratis keeps in a file without a checksum.
 *
 * <p>Owned by: Ratis' apply thread, and the thread that starts or closes the server.
 */
final class MetadataStore implements AutoCloseable {
    private static final byte SYSTEM = 0;
    private static final byte RECORD = 1;
    private static final byte[] POSITION = {SYSTEM, 'p'};
    private static final int POSITION_BYTES = 3 * Long.BYTES;
    private static final int WRITE_BUFFER_BYTES = 4 << 20;

    /**
     * How much of the Raft log the store has applied.
     *
     * @param term of the last entry applied
     * @param index of the last entry applied, -1 for none
     * @param imageIndex of the last entry that changed something, 0 for none
     */
    record Position(long term, long index, long imageIndex) {
        static final Position START = new Position(0, -1, 0);
    }

    /**
     * What a store says about itself. Versions before 0.7.0 read and write only the position.
     *
     * @param checksum the sum of the records' checksums
     * @param configuration the last applied {@code LogEntryProto} that lists the voters; empty if none is known
     */
    record Header(Position position, OptionalLong checksum, ByteString configuration) {
        static Header parse(byte[] bytes) {
            if (bytes == null) {
                return new Header(Position.START, OptionalLong.of(0), ByteString.EMPTY);
            }
            ByteBuffer buffer = ByteBuffer.wrap(bytes);
            return new Header(
                    new Position(buffer.getLong(), buffer.getLong(), buffer.getLong()),
                    buffer.hasRemaining() ? OptionalLong.of(buffer.getLong()) : OptionalLong.empty(),
                    ByteString.copyFrom(buffer));
        }

        byte[] toBytes() {
            return ByteBuffer.allocate(POSITION_BYTES + Long.BYTES + configuration.size())
                    .putLong(position.term())
                    .putLong(position.index())
                    .putLong(position.imageIndex())
                    .putLong(checksum.orElseThrow())
                    .put(configuration.asReadOnlyByteBuffer())
                    .array();
        }
    }

    /** The change to one key. */
    static final class Change {
        private final String key;
        /** Null where the key is removed. */
        private final byte[] value;

        private Change(String key, byte[] value) {
            this.key = key;
            this.value = value;
        }

        static Change put(String key, byte[] value) {
            return new Change(key, value);
        }

        static Change remove(String key) {
            return new Change(key, null);
        }
    }

    private final LRUCache cache;
    private final Options options;
    private final WriteOptions writeOptions;
    private final RocksDB db;
    private Header header;

    private MetadataStore(LRUCache cache, Options options, RocksDB db) {
        this.cache = cache;
        this.options = options;
        this.writeOptions = new WriteOptions().setSync(false);
        this.db = db;
    }

    /** Opens the store, or makes an empty one. */
    static MetadataStore open(Path dir) throws IOException {
        RocksDbLibrary.require();
        Files.createDirectories(dir);
        LRUCache cache = new LRUCache(8 << 20);
        Options options = options(cache);
        MetadataStore store;
        try {
            store = new MetadataStore(cache, options, RocksDB.open(options, dir.toString()));
        } catch (RocksDBException e) {
            options.close();
            cache.close();
            throw failure("cannot open the metadata store in " + dir, e);
        }
        try {
            store.header = verify(store.db, dir, value -> {});
            return store;
        } catch (IOException failed) {
            store.close();
            throw failed;
        }
    }

    /**
     * Hands out the records of a store or checkpoint by key, and verifies them. It takes no lock and writes nothing.
     *
     * @throws DamagedStoreException if a file is damaged, missing or of another time
     */
    static Header read(Path dir, Consumer<byte[]> values) throws IOException {
        RocksDbLibrary.require();
        try (Options options = new Options().setInfoLogLevel(InfoLogLevel.FATAL_LEVEL);
                org.rocksdb.Logger silent = new SilentLogger(options)) {
            // Without a logger of ours RocksDB would begin a log file in the directory.
            options.setLogger(silent);
            try (RocksDB db = RocksDB.openReadOnly(options, dir.toString())) {
                db.verifyChecksum();
                return verify(db, dir, values);
            }
        } catch (RocksDBException e) {
            throw failure("cannot read the metadata store in " + dir, e);
        }
    }

    private static Header verify(RocksDB db, Path dir, Consumer<byte[]> values) throws IOException {
        try (RocksIterator iterator = db.newIterator()) {
            long checksum = 0;
            for (iterator.seek(new byte[] {RECORD}); iterator.isValid(); iterator.next()) {
                byte[] value = iterator.value();
                checksum += checksumOf(iterator.key(), value);
                values.accept(value);
            }
            iterator.status();
            Header header = Header.parse(db.get(POSITION));
            if (header.checksum().orElse(checksum) != checksum) {
                throw new DamagedStoreException("the records in " + dir + " do not match their checksum", null);
            }
            return new Header(header.position(), OptionalLong.of(checksum), header.configuration());
        } catch (RocksDBException e) {
            throw failure("cannot read the metadata store in " + dir, e);
        }
    }

    /** Returns 0 for a key without a value. */
    private static long checksumOf(byte[] key, byte[] value) {
        if (value == null) {
            return 0;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(key);
        checksum.update(value);
        return checksum.getValue();
    }

    /** An I/O error counts as damage only if a file is missing or too short. A lack of space or descriptors is none. */
    private static IOException failure(String what, RocksDBException cause) {
        String reason = String.valueOf(cause.getMessage());
        boolean isOfMachine = cause.getStatus() != null
                && cause.getStatus().getCode() == Status.Code.IOError
                && !reason.contains("No such file")
                && !reason.contains("truncated");
        // A shortage is no damage, whichever status RocksDB gives it.
        return isOfMachine || ResourceShortage.behind(cause).isPresent()
                ? new IOException(what + ": " + reason, cause)
                : new DamagedStoreException(what + ": " + reason, cause);
    }

    private static Options options(LRUCache cache) {
        return new Options()
                .setCreateIfMissing(true)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setMaxWriteBufferNumber(2)
                .setMaxTotalWalSize(2L * WRITE_BUFFER_BYTES)
                .setMaxBackgroundJobs(2)
                .setMaxOpenFiles(128)
                .setKeepLogFileNum(2)
                .setMaxLogFileSize(1 << 20)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setManifestPreallocationSize(64 << 10)
                .setTableFormatConfig(
                        new BlockBasedTableConfig().setBlockCache(cache).setCacheIndexAndFilterBlocks(true));
    }

    Position position() {
        return header.position();
    }

    Header header() {
        return header;
    }

    /** All records' values, by key in byte order. */
    List<byte[]> records() throws IOException {
        List<byte[]> values = new ArrayList<>();
        try (RocksIterator iterator = db.newIterator()) {
            for (iterator.seek(new byte[] {RECORD}); iterator.isValid(); iterator.next()) {
                values.add(iterator.value());
            }
            iterator.status();
        } catch (RocksDBException e) {
            throw failure("cannot read the metadata store", e);
        }
        return values;
    }

    /** Writes changes and the new position at once. Positions only rise. */
    void write(Position next, List<Change> changes) throws IOException {
        write(next, changes, header.configuration());
    }

    /** Writes changes and the new position, and replaces the Raft configuration. */
    void write(Position next, List<Change> changes, ByteString configuration) throws IOException {
        if (next.index() <= position().index()) {
            throw new IllegalStateException("position " + next + " does not follow " + position());
        }
        Map<String, Change> lastChanges = new HashMap<>();
        changes.forEach(change -> lastChanges.put(change.key, change));
        long checksum = header.checksum().orElseThrow();
        try (WriteBatch batch = new WriteBatch()) {
            for (Change change : lastChanges.values()) {
                byte[] key = recordKey(change.key);
                checksum += checksumOf(key, change.value) - checksumOf(key, db.get(key));
                if (change.value == null) {
                    batch.delete(key);
                } else {
                    batch.put(key, change.value);
                }
            }
            Header written = new Header(next, OptionalLong.of(checksum), configuration);
            batch.put(POSITION, written.toBytes());
            db.write(writeOptions, batch);
            header = written;
        } catch (RocksDBException e) {
            throw failure("cannot write the metadata store at " + next, e);
        }
    }

    private static byte[] recordKey(String key) {
        byte[] utf8 = key.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + utf8.length).put(RECORD).put(utf8).array();
    }

    /** Makes a copy that can be opened, by hard links where possible. The directory must not exist. */
    void checkpoint(Path dir) throws IOException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(dir.toString());
        } catch (RocksDBException e) {
            throw failure("cannot create a checkpoint in " + dir, e);
        }
    }

    @Override
    public void close() {
        db.close();
        writeOptions.close();
        options.close();
        cache.close();
    }

    private static final class SilentLogger extends org.rocksdb.Logger {
        SilentLogger(Options options) {
            super(options.infoLogLevel());
        }

        @Override
        protected void log(InfoLogLevel level, String message) {
            // RocksDB's own log is of no use to a reader.
        }
    }
}
