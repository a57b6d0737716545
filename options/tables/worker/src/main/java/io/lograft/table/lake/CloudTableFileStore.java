package io.lograft.table.lake;

import io.lograft.broker.remote.azure.AzureBlobStore;
import io.lograft.broker.remote.cloud.CloudObjectStore;
import io.lograft.broker.remote.config.AzureLocation;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.s3.S3Store;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.Backoff;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores the files of Iceberg tables in S3 or in Azure, using the clients of tiered storage. It uses only the
 * configured sources of credentials.
 */
public final class CloudTableFileStore implements TableFileStore {
    private static final Pattern S3_URL = Pattern.compile("s3[an]?://([^/]+)/(.+)");

    /** Requests are retried, because a failure forces a whole round to be repeated. */
    private static final int ATTEMPTS = 3;

    /** A store that answers "503 SlowDown" would refuse an immediate retry too. */
    private static final Backoff BACKOFF = new Backoff(500, 1_000);

    private final CloudStoreSettings s3;
    private final CloudStoreSettings azure;

    /** A catalog may choose the bucket, and with its keys also the endpoint. */
    private record Bucket(String url, CloudStoreSettings settings) {}

    private final Map<Bucket, S3Store> buckets;
    private final Map<String, AzureBlobStore> containers;
    private final VendedKeys vended;

    public CloudTableFileStore(CloudStoreSettings s3, CloudStoreSettings azure) {
        this.s3 = s3;
        this.azure = azure;
        buckets = new ConcurrentHashMap<>();
        containers = new ConcurrentHashMap<>();
        vended = new VendedKeys();
    }

    private CloudTableFileStore(CloudTableFileStore shared, VendedKeys vended) {
        s3 = shared.s3;
        azure = shared.azure;
        buckets = shared.buckets;
        containers = shared.containers;
        this.vended = vended;
    }

    @Override
    public TableFileStore withKeysOf(VendedKeys table) {
        return new CloudTableFileStore(this, table);
    }

    /** Returns why the settings cannot reach the files at this {@code s3://} or {@code abfss://} URL, if they cannot. */
    public Optional<String> faultWith(String url) {
        Optional<AbfsUrl> inAzure = AbfsUrl.parse(url);
        if (inAzure.isEmpty()) {
            // The catalog may still name the region.
            return s3.isByCatalog() && s3.endpoint().or(s3::region).isEmpty()
                    ? Optional.empty()
                    : s3.faultWithTableAt(url);
        }
        return azure.faultWithTableAt(
                        inAzure.get().containerUrl() + "/" + inAzure.get().path())
                .or(() -> faultWithDomain(inAzure.get()));
    }

    /** A path may come from a catalog or from a table's metadata, so its host must not choose who gets the keys. */
    private Optional<String> faultWithDomain(AbfsUrl url) {
        return azure.endpoint().isEmpty() && !url.domain().equals(AzureLocation.PUBLIC_DOMAIN)
                ? Optional.of(url + " is not in Azure's public cloud, and needs "
                        + azure.names().of("endpoint"))
                : Optional.empty();
    }

    @Override
    public Optional<byte[]> read(String url) throws IOException {
        return readIfPresent(url, CloudObjectStore::get);
    }

    @Override
    public Optional<byte[]> read(String url, long position, int sizeBytes) throws IOException {
        return readIfPresent(url, (bucket, key) -> bucket.get(key, position, sizeBytes));
    }

    private Optional<byte[]> readIfPresent(String url, Call<byte[]> read) throws IOException {
        return call(url, (bucket, key) -> {
            try {
                return Optional.of(read.on(bucket, key));
            } catch (ObjectStoreException failed) {
                if (failed.kind() == ObjectStoreException.Kind.MISSING) {
                    return Optional.empty();
                }
                throw failed;
            }
        });
    }

    @Override
    public void write(String url, List<ByteBuffer> parts) throws IOException {
        call(url, (bucket, key) -> {
            bucket.put(key, parts);
            return null;
        });
    }

    /**
     * Creates the file unless it exists. After a lost response, the retry finds the first attempt's file, and returns
     * false.
     */
    @Override
    public boolean create(String url, byte[] content) throws IOException {
        return call(url, (bucket, key) -> bucket.putIfAbsent(key, List.of(ByteBuffer.wrap(content))));
    }

    @Override
    public void list(String folderUrl, String prefix, Consumer<String> names) throws IOException {
        Optional<String> next = Optional.empty();
        do {
            Optional<String> from = next;
            CloudObjectStore.NamePage page =
                    call(folderUrl + "/", (bucket, folder) -> bucket.listNames(folder, prefix, from));
            page.names().forEach(names);
            next = page.next();
        } while (next.isPresent());
    }

    @Override
    public void delete(String url) throws IOException {
        call(url, (bucket, key) -> {
            bucket.delete(List.of(key));
            return null;
        });
    }

    private interface Call<T> {
        T on(CloudObjectStore bucket, String key) throws ObjectStoreException;
    }

    private <T> T call(String url, Call<T> call) throws IOException {
        Optional<AbfsUrl> inAzure = AbfsUrl.parse(url);
        if (inAzure.isPresent()) {
            CloudObjectStore container = containerOf(url, inAzure.get());
            return withRetries(() -> call.on(container, inAzure.get().path()), Thread::sleep);
        }
        Matcher parts = S3_URL.matcher(url);
        if (!parts.matches()) {
            throw new IOException(
                    "the table has the file " + url + ", which is in no bucket; name its directory with --to");
        }
        CloudObjectStore bucket = bucketOf(url, CloudStoreSettings.S3_SCHEME + parts.group(1));
        return withRetries(() -> call.on(bucket, parts.group(2)), Thread::sleep);
    }

    private CloudObjectStore containerOf(String url, AbfsUrl parts) throws IOException {
        throwIfPresent(azure.faultWithTableAt(parts.containerUrl()).or(() -> faultWithDomain(parts)));
        AzureBlobStore container =
                containers.computeIfAbsent(parts.containerUrl(), first -> AzureBlobStore.openForTables(first, azure));
        return azure.isByCatalog()
                ? vended.sasTokenFor(url, parts).map(container::withSasToken).orElse(container)
                : container;
    }

    /** The catalog's endpoint gets only the catalog's keys, and never the operator's. */
    private CloudObjectStore bucketOf(String url, String bucketUrl) throws IOException {
        CloudStoreSettings settings = s3.isByCatalog() ? vended.completed(s3, url) : s3;
        throwIfPresent(settings.faultWithTableAt(bucketUrl));
        S3Store bucket =
                buckets.computeIfAbsent(new Bucket(bucketUrl, settings), first -> S3Store.open(bucketUrl, settings));
        return s3.isByCatalog() ? vended.inS3(url).map(bucket::withKeys).orElse(bucket) : bucket;
    }

    private static void throwIfPresent(Optional<String> fault) throws IOException {
        if (fault.isPresent()) {
            throw new IOException(fault.get());
        }
    }

    interface Request<T> {
        T send() throws ObjectStoreException;
    }

    interface Sleeper {
        void sleep(long ms) throws InterruptedException;
    }

    static <T> T withRetries(Request<T> request, Sleeper sleeper) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.send();
            } catch (ObjectStoreException failed) {
                if (attempt == ATTEMPTS || !hasSlept(sleeper, BACKOFF.delayMs(attempt))) {
                    throw new IOException(failed.getMessage(), failed);
                }
            }
        }
    }

    /** Returns false if the thread was interrupted. */
    private static boolean hasSlept(Sleeper sleeper, long ms) {
        try {
            sleeper.sleep(ms);
            return true;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        buckets.values().forEach(CloudObjectStore::close);
        containers.values().forEach(CloudObjectStore::close);
    }
}
