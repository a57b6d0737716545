package io.lograft.table.lake;

import io.lograft.broker.remote.s3.S3Store;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.store.S3ConnectionSettings;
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
 * Stores the files of Iceberg tables in S3, using the client of tiered storage. It uses only the configured source of
 * credentials.
 */
public final class S3TableFileStore implements TableFileStore {
    private static final Pattern URL = Pattern.compile("s3[an]?://([^/]+)/(.+)");

    /** Requests are retried, because a failure forces a whole round to be repeated. */
    private static final int ATTEMPTS = 3;

    /** A store that answers "503 SlowDown" would refuse an immediate retry too. */
    private static final Backoff BACKOFF = new Backoff(500, 1_000);

    private final S3ConnectionSettings access;

    /** A catalog may choose the bucket. */
    private final Map<String, S3Store> buckets = new ConcurrentHashMap<>();

    public S3TableFileStore(S3ConnectionSettings access) {
        this.access = access;
    }

    @Override
    public Optional<byte[]> read(String url) throws IOException {
        return call(url, (bucket, key) -> {
            try {
                return Optional.of(bucket.get(key));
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
        for (String last = prefix; ; ) {
            String after = last;
            List<String> page = call(
                    folderUrl + "/",
                    (bucket, folder) -> bucket.list(folder, folder + after).stream()
                            .map(ObjectStore.Listed::key)
                            .map(key -> key.substring(folder.length()))
                            .takeWhile(name -> name.startsWith(prefix))
                            .toList());
            if (page.isEmpty()) {
                return;
            }
            page.forEach(names);
            last = page.getLast();
        }
    }

    @Override
    public void delete(String url) throws IOException {
        call(url, (bucket, key) -> {
            bucket.delete(List.of(key));
            return null;
        });
    }

    private interface Call<T> {
        T on(S3Store bucket, String key) throws ObjectStoreException;
    }

    private <T> T call(String url, Call<T> call) throws IOException {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw new IOException(
                    "the table has the file " + url + ", which is in no bucket; name its directory with --to");
        }
        String bucketUrl = S3ConnectionSettings.SCHEME + parts.group(1);
        Optional<String> fault = access.faultWith(bucketUrl);
        if (fault.isPresent()) {
            throw new IOException(fault.get());
        }
        S3Store bucket = buckets.computeIfAbsent(bucketUrl, first -> S3Store.open(first, access));
        return withRetries(() -> call.on(bucket, parts.group(2)), Thread::sleep);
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
        buckets.values().forEach(S3Store::close);
    }
}
