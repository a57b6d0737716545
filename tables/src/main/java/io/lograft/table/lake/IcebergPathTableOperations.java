package io.lograft.table.lake;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.CommitStateUnknownException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;

/**
 * Iceberg's {@code TableOperations} for a table without a catalog. The writer that creates
 * {@code metadata/vN.metadata.json} wins commit N. Readers find the newest version in
 * {@code metadata/version-hint.text}.
 *
 * <p>Old version files are deleted, so a writer that was paused for long could recreate one and seem to win. Therefore
 * writers find the newest version by listing the files, and a commit succeeds only if its version is the newest
 * afterwards.
 */
final class IcebergPathTableOperations implements TableOperations {
    static final int VERSIONS_KEPT = 100;

    private static final Pattern NAME = Pattern.compile("v(\\d{1,18})\\.metadata\\.json");
    private static final String HINT = "version-hint.text";

    private final IcebergFileIo files;
    private final TableFileStore store;
    private final String location;
    private long version;
    private TableMetadata current;
    private byte[] currentBytes;
    private boolean isFenceTested;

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
            NavigableSet<Long> versions = list();
            if (versions.isEmpty()) {
                adopt(0, null);
            } else {
                String url = urlOf(versions.getLast());
                adopt(versions.getLast(), store.read(url).orElseThrow(() -> new IOException(url + " has disappeared")));
                repairHint();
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
    private void adopt(long number, byte[] bytes) {
        if (number != version || !Arrays.equals(bytes, currentBytes)) {
            current = bytes == null
                    ? null
                    : TableMetadataParser.fromJson(urlOf(number), new String(bytes, StandardCharsets.UTF_8));
            version = number;
            currentBytes = bytes;
        }
    }

    /** Repairs the version hint. A writer may have died before writing it, or have written an old one late. */
    private void repairHint() throws IOException {
        String url = metadataFileLocation(HINT);
        byte[] hint = Long.toString(version).getBytes(StandardCharsets.UTF_8);
        if (!Arrays.equals(store.read(url).orElse(null), hint)) {
            store.write(url, List.of(ByteBuffer.wrap(hint)));
        }
        if (!isFenceTested && store.create(url, hint)) {
            throw new IOException("the store ignores If-None-Match, so rival workers could lose rows; use --catalog");
        }
        isFenceTested = true;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void commit(TableMetadata base, TableMetadata next) {
        if (base != current) {
            throw new CommitFailedException("the table has changed");
        }
        long number = version + 1;
        byte[] bytes = TableMetadataParser.toJson(next).getBytes(StandardCharsets.UTF_8);
        try {
            // A store that has retried may have found the file of its own first attempt.
            if (!store.create(urlOf(number), bytes)
                    && !Arrays.equals(store.read(urlOf(number)).orElse(null), bytes)) {
                throw new CommitFailedException("another writer has committed version %d", number);
            }
            NavigableSet<Long> versions = list();
            if (versions.isEmpty() || versions.getLast() != number) {
                throw new CommitStateUnknownException(new IOException("another writer has committed a later version"));
            }
            adopt(number, bytes);
            repairHint();
            for (long old : versions.headSet(number - VERSIONS_KEPT)) {
                store.delete(urlOf(old));
            }
        } catch (IOException failed) {
            throw new CommitStateUnknownException(failed);
        }
    }

    private NavigableSet<Long> list() throws IOException {
        NavigableSet<Long> versions = new TreeSet<>();
        store.list(location + "/metadata", "v", name -> {
            Matcher number = NAME.matcher(name);
            if (number.matches()) {
                versions.add(Long.valueOf(number.group(1)));
            }
        });
        return versions;
    }

    private String urlOf(long number) {
        return metadataFileLocation("v" + number + ".metadata.json");
    }

    @Override
    public FileIO io() {
        return files;
    }

    @Override
    public String metadataFileLocation(String name) {
        return location + "/metadata/" + name;
    }

    @Override
    public LocationProvider locationProvider() {
        return LocationProviders.locationsFor(location, Map.of());
    }
}
