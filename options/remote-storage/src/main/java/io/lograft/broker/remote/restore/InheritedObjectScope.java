package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import java.util.List;
import java.util.Set;

/**
 * Limits a {@link MissingObjectFinder} to one stretch of a restored partition, and there to the objects of former
 * clusters. It holds one listing, so the entries must come one at a time. An instance is used once.
 */
final class InheritedObjectScope implements MissingObjectFinder.Scope {
    /** One check ends after so many objects, which take about 90 requests. */
    static final int OBJECTS_MAX = 10_000;

    private final RestoreBucketLister bucket;
    private final String ownPrefix;
    private long offset;
    private int objectCount;

    /** All keys from after {@link #listedAfter} up to {@link #listedUpTo}. */
    private Set<Listed> listing = Set.of();

    private String listedAfter = "";
    private String listedUpTo = "";

    /** Begins with the entry that holds {@code offset}, and leaves out the objects below {@code ownPrefix}. */
    InheritedObjectScope(RestoreBucketLister bucket, String ownPrefix, long offset) {
        this.bucket = bucket;
        this.ownPrefix = ownPrefix;
        this.offset = offset;
    }

    /** Returns the offset at which the next check continues. */
    long offset() {
        return offset;
    }

    @Override
    public boolean includes(RemoteObject entry) {
        if (entry.nextOffset() <= offset || objectCount >= OBJECTS_MAX) {
            return false;
        }
        boolean isOwnObject = !entry.isPage() && entry.key().startsWith(ownPrefix);
        if (isOwnObject) {
            compared(entry);
        }
        return !isOwnObject;
    }

    @Override
    public void compared(RemoteObject entry) {
        offset = entry.nextOffset();
        objectCount++;
    }

    @Override
    public Set<Listed> listingAround(RemoteObject object) {
        String key = object.key();
        if (key.compareTo(listedAfter) <= 0 || key.compareTo(listedUpTo) > 0) {
            String prefix = key.substring(0, key.lastIndexOf('/') + 1);
            String afterKey = key.substring(0, key.length() - 1);
            List<Listed> keys = bucket.list(prefix, afterKey);
            listing = Set.copyOf(keys);
            listedAfter = afterKey;
            listedUpTo = keys.isEmpty()
                    ? RemoteObjectKeys.afterAll(prefix)
                    : keys.getLast().key();
        }
        return listing;
    }
}
