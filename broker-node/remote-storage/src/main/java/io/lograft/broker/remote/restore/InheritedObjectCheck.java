package io.lograft.broker.remote.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Checks for a limited stretch of a restored partition that the objects of former clusters exist, and have the sizes
 * that its manifest gives. It compares pages with listings, so it needs no request for each object. It sends one request
 * at a time, and holds one listing. An instance runs once.
 */
final class InheritedObjectCheck {
    /** One check ends after so many objects, which take about 90 requests. */
    static final int OBJECTS_MAX = 10_000;

    private final RestoreBucketLister bucket;
    private final String ownPrefix;
    private final List<RemoteObject> lost = new ArrayList<>();
    private long offset;
    private int objectCount;

    /** All keys from after {@link #listedAfter} up to {@link #listedUpTo}. */
    private Set<Listed> listing = Set.of();

    private String listedAfter = "";
    private String listedUpTo = "";

    /** Begins with the entry that holds {@code offset}, and leaves out the objects below {@code ownPrefix}. */
    InheritedObjectCheck(RestoreBucketLister bucket, String ownPrefix, long offset) {
        this.bucket = bucket;
        this.ownPrefix = ownPrefix;
        this.offset = offset;
    }

    CompletableFuture<Void> run(List<RemoteObject> entries) {
        return AsyncLoops.each(entries, 1, this::check).thenApply(all -> null);
    }

    /** Returns the offset at which the next check continues. */
    long offset() {
        return offset;
    }

    /** Returns the objects and pages that are missing or damaged. */
    List<RemoteObject> lost() {
        return lost;
    }

    private CompletableFuture<Void> check(RemoteObject entry) {
        if (entry.nextOffset() <= offset || objectCount >= OBJECTS_MAX) {
            return completedFuture(null);
        }
        if (entry.isPage()) {
            return RemoteObjectDownloader.unlessLost(bucket.downloads().page(entry))
                    .thenCompose(ofPage -> ofPage.map(this::run).orElseGet(() -> {
                        lost.add(entry);
                        pass(entry);
                        return completedFuture(null);
                    }));
        }
        if (entry.key().startsWith(ownPrefix)) {
            pass(entry);
            return completedFuture(null);
        }
        return listAround(entry).thenRun(() -> {
            if (!listing.contains(new Listed(entry.key(), entry.storedBytes()))) {
                lost.add(entry);
            }
            pass(entry);
        });
    }

    private void pass(RemoteObject entry) {
        offset = entry.nextOffset();
        objectCount++;
    }

    private CompletableFuture<Void> listAround(RemoteObject object) {
        String key = object.key();
        if (key.compareTo(listedAfter) > 0 && key.compareTo(listedUpTo) <= 0) {
            return completedFuture(null);
        }
        String prefix = key.substring(0, key.lastIndexOf('/') + 1);
        String afterKey = key.substring(0, key.length() - 1);
        return bucket.store().list(prefix, afterKey).thenAccept(keys -> {
            listing = Set.copyOf(keys);
            listedAfter = afterKey;
            listedUpTo = keys.isEmpty()
                    ? RemoteObjectKeys.afterAll(prefix)
                    : keys.getLast().key();
        });
    }
}
