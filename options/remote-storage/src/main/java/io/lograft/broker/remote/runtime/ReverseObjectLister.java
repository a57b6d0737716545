package io.lograft.broker.remote.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Returns the data objects below one partition's prefix from the highest base offset down, and holds one listing at a
 * time. A store lists only upwards. So a first pass notes where each listing begins, and a listing is requested again
 * when its objects are needed. Owned by: one task.
 */
final class ReverseObjectLister {
    /** A listed key with its parts. */
    record Stored(Listed listed, RemoteObjectKeys.Name name) {}

    /** The keys of one listing. {@code baseOffset} is that of its first object. */
    private record KeyRange(String afterKey, String lastKey, long baseOffset) {}

    private final AsyncObjectStore store;
    private final String prefix;
    private final Predicate<RemoteObjectKeys.Name> isWanted;

    // Both are ascending, and are used from their ends.
    private final Deque<KeyRange> unloaded = new ArrayDeque<>();
    private final Deque<Stored> loaded = new ArrayDeque<>();

    ReverseObjectLister(AsyncObjectStore store, String prefix, Predicate<RemoteObjectKeys.Name> isWanted) {
        this.store = store;
        this.prefix = prefix;
        this.isWanted = isWanted;
    }

    /** Makes the first pass. {@code work} gets the wanted keys of each listing, of all kinds, before the next is requested. */
    void scan(Consumer<List<Stored>> work) {
        String afterKey = "";
        for (List<Listed> listing = list(afterKey); !listing.isEmpty(); listing = list(afterKey)) {
            String lastKey = listing.getLast().key();
            List<Stored> keys = wanted(listing);
            Optional<Stored> first =
                    keys.stream().filter(ReverseObjectLister::isObject).findFirst();
            if (first.isPresent()) {
                unloaded.add(new KeyRange(afterKey, lastKey, first.get().name().number()));
            }
            work.accept(keys);
            afterKey = lastKey;
        }
    }

    private List<Listed> list(String afterKey) {
        return await(store.list(prefix, afterKey));
    }

    /** Skips the objects that begin at or above an offset. Afterwards {@link #peek} has the next one, if there is any. */
    void seekBelow(long offset) {
        while (!unloaded.isEmpty() && unloaded.getLast().baseOffset() >= offset) {
            unloaded.removeLast();
        }
        skipLoadedFrom(offset);
        while (loaded.isEmpty() && !unloaded.isEmpty()) {
            load(unloaded.removeLast());
            skipLoadedFrom(offset);
        }
    }

    private void skipLoadedFrom(long offset) {
        while (!loaded.isEmpty() && loaded.getLast().name().number() >= offset) {
            loaded.removeLast();
        }
    }

    /** One listing may not reach the last key, because keys were added or the store answers with fewer this time. */
    private void load(KeyRange range) {
        String afterKey = range.afterKey();
        while (afterKey.compareTo(range.lastKey()) < 0) {
            List<Listed> listing = list(afterKey);
            wanted(listing).stream()
                    .filter(key -> isObject(key) && key.listed().key().compareTo(range.lastKey()) <= 0)
                    .forEach(loaded::add);
            afterKey = listing.isEmpty() ? range.lastKey() : listing.getLast().key();
        }
    }

    Optional<Stored> peek() {
        return Optional.ofNullable(loaded.peekLast());
    }

    /** Removes and returns the object of {@link #peek}. */
    Stored take() {
        return loaded.removeLast();
    }

    private List<Stored> wanted(List<Listed> listing) {
        return listing.stream()
                .flatMap(listed -> RemoteObjectKeys.parse(listed.key())
                        .filter(name -> name.isWhole() && isWanted.test(name))
                        .map(name -> new Stored(listed, name))
                        .stream())
                .toList();
    }

    static boolean isObject(Stored key) {
        return key.name().kind().equals(RemoteObjectKeys.OBJECT);
    }
}
