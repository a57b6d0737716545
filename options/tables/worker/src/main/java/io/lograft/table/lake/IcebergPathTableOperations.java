package io.lograft.table.lake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.inmemory.InMemoryOutputFile;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.util.LocationUtil;

/**
 * Iceberg's {@code TableOperations} for a table without a catalog. The writer that creates
 * {@code metadata/vN.metadata.json} wins commit N. Readers find the newest version in
 * {@code metadata/version-hint.text}.
 *
 * <p>Old version files are deleted, so a writer that was paused for long could recreate one and seem to win. Therefore
 * writers find the newest version by listing the files, and a commit succeeds only if its version is the newest
 * afterwards.
 *
 * <p>Other engines share such a table through Iceberg's {@code HadoopTableOperations}, so this class follows the same
 * names and table properties. That class itself commits by renaming a file, which fences no rival.
 */
final class IcebergPathTableOperations implements TableOperations {
    private static final Pattern NAME =
            Pattern.compile("v(\\d{1,18})(?:\\.metadata\\.json|\\.gz\\.metadata\\.json|\\.metadata\\.json\\.gz)");

    /** Among the files of one version, Iceberg's readers prefer the uncompressed one, and then the newer spelling. */
    private static final Comparator<String> PREFERENCE =
            Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

    private static final String HINT = "version-hint.text";

    private final IcebergFileIo files;
    private final TableFileStore store;
    private final String location;
    private long version;
    private TableMetadata current;
    private byte[] currentBytes;

    IcebergPathTableOperations(IcebergFileIo files, String location) {
        this.files = files;
        this.store = files.store();
        this.location = location;
    }

    @Override
    public TableMetadata current() {
        return current;
    }

    /** Null if there is no table. */
    @Override
    public TableMetadata refresh() {
        try {
            Map.Entry<Long, NavigableSet<String>> newest = list().lastEntry();
            if (newest == null) {
                version = 0;
                current = null;
                currentBytes = null;
            } else {
                String url = metadataFileLocation(newest.getValue().first());
                adopt(
                        newest.getKey(),
                        url,
                        store.read(url).orElseThrow(() -> new IOException(url + " has disappeared")));
            }
            return current;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * Replaces the metadata only if its version or bytes differ. Iceberg detects changes by object identity, and a
     * recreated table reuses version numbers.
     */
    private void adopt(long number, String url, byte[] bytes) {
        if (number != version || !Arrays.equals(bytes, currentBytes)) {
            current = TableMetadataParser.read(new InMemoryInputFile(url, bytes));
            version = number;
            currentBytes = bytes;
        }
    }

    /** Repairs the version hint. A writer may have died before writing it, or have written an old one late. */
    void repairHint() throws IOException {
        if (!Arrays.equals(store.read(metadataFileLocation(HINT)).orElse(null), hint())) {
            writeHint();
        }
    }

    private void writeHint() throws IOException {
        store.write(metadataFileLocation(HINT), List.of(ByteBuffer.wrap(hint())));
    }

    private byte[] hint() {
        return Long.toString(version).getBytes(StandardCharsets.UTF_8);
    }

    /** Throws if the store creates a file that exists. Call it after {@link #repairHint}. */
    void requireFencing() throws IOException {
        // Another engine deletes the hint for a moment when it commits, so one success proves nothing.
        for (int attempt = 0; attempt < 2; attempt++) {
            if (!store.create(metadataFileLocation(HINT), hint())) {
                return;
            }
        }
        throw new IOException("the store ignores If-None-Match, so rival workers could lose rows; use --catalog");
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void commit(TableMetadata base, TableMetadata next) {
        if (base != current) {
            throw new CommitFailedException("the table has changed");
        }
        if (base == next) {
            return;
        }
        long number = version + 1;
        String url = metadataFileLocation("v" + number
                + TableMetadataParser.getFileExtension(next.property(
                        TableProperties.METADATA_COMPRESSION, TableProperties.METADATA_COMPRESSION_DEFAULT)));
        InMemoryOutputFile encoded = new InMemoryOutputFile(url);
        TableMetadataParser.write(next, encoded);
        byte[] bytes = encoded.toByteArray();
        try {
            // A store that has retried may have found the file of its own first attempt.
            if (!store.create(url, bytes) && !Arrays.equals(store.read(url).orElse(null), bytes)) {
                throw new CommitFailedException("another writer has committed version %d", number);
            }
            NavigableMap<Long, NavigableSet<String>> versions = list();
            if (versions.isEmpty() || versions.lastKey() != number) {
                throw new CommitStateUnknownException(new IOException("another writer has committed a later version"));
            }
            if (versions.get(number).size() > 1) {
                // The other writer has just changed the compression, and does not look for this file.
                store.delete(url);
                throw new CommitStateUnknownException(new IOException("another writer has committed the same version"));
            }
            adopt(number, url, bytes);
            writeHint();
            deleteOld(versions);
        } catch (IOException failed) {
            throw new CommitStateUnknownException(failed);
        }
    }

    /** Unlike Iceberg, it deletes by default, because a commit each minute would fill any store. */
    private void deleteOld(NavigableMap<Long, NavigableSet<String>> versions) throws IOException {
        if (!current.propertyAsBoolean(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, true)) {
            return;
        }
        int kept = current.propertyTryAsInt(
                TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, TableProperties.METADATA_PREVIOUS_VERSIONS_MAX_DEFAULT);
        for (NavigableSet<String> names :
                versions.headMap(version - Math.max(1, kept)).values()) {
            for (String name : names) {
                store.delete(metadataFileLocation(name));
            }
        }
    }

    /** Returns the file names of each version, the preferred one first. */
    private NavigableMap<Long, NavigableSet<String>> list() throws IOException {
        NavigableMap<Long, NavigableSet<String>> versions = new TreeMap<>();
        store.list(location + "/metadata", "v", name -> {
            Matcher number = NAME.matcher(name);
            if (number.matches()) {
                versions.computeIfAbsent(Long.valueOf(number.group(1)), first -> new TreeSet<>(PREFERENCE))
                        .add(name);
            }
        });
        return versions;
    }

    @Override
    public FileIO io() {
        return files;
    }

    @Override
    public String metadataFileLocation(String name) {
        return spelledLocation() + "/metadata/" + name;
    }

    @Override
    public LocationProvider locationProvider() {
        String folder = current.property(TableProperties.WRITE_DATA_LOCATION, null);
        return LocationProviders.locationsFor(
                spelledLocation(), folder == null ? Map.of() : Map.of(TableProperties.WRITE_DATA_LOCATION, folder));
    }

    /** New files keep the spelling of the table's creator, whose engine may know only that, such as {@code s3a://}. */
    private String spelledLocation() {
        return current != null && isAtItsLocation() ? LocationUtil.stripTrailingSlash(current.location()) : location;
    }

    /** Returns false if the table's files were copied or moved here. */
    boolean isAtItsLocation() {
        return normalized(current.location()).equals(normalized(location));
    }

    private static String normalized(String url) {
        return LocationUtil.stripTrailingSlash(
                        AbfsUrl.parse(url).map(AbfsUrl::toString).orElse(url))
                .replaceFirst("^file:(//)?", "")
                .replaceFirst("^s3[an]:", "s3:");
    }
}
