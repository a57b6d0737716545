package io.lograft.broker.remote.runtime;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Returns the data objects below one partition's prefix from the highest base offset down, and holds one listing at a
 * time. A store lists only upwards. So a first pass notes where each listing begins, and a listing is requested again
 * when its objects are needed. Used by one thread at a time.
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
    CompletableFuture<Void> scan(Function<List<Stored>, CompletableFuture<Void>> work) {
        return scanAfter("", work);
    }

    private CompletableFuture<Void> scanAfter(String afterKey, Function<List<Stored>, CompletableFuture<Void>> work) {
        return store.list(prefix, afterKey).thenCompose(listing -> {
            if (listing.isEmpty()) {
                return completedFuture(null);
            }
            String lastKey = listing.getLast().key();
            List<Stored> keys = wanted(listing);
            keys.stream()
                    .filter(ReverseObjectLister::isObject)
                    .findFirst()
                    .ifPresent(first -> unloaded.add(
                            new KeyRange(afterKey, lastKey, first.name().number())));
            return work.apply(keys).thenCompose(done -> scanAfter(lastKey, work));
        });
    }

    /** Skips the objects that begin at or above an offset. Afterwards {@link #peek} has the next one, if there is any. */
    CompletableFuture<Void> seekBelow(long offset) {
        while (!loaded.isEmpty() && loaded.getLast().name().number() >= offset) {
            loaded.removeLast();
        }
        while (!unloaded.isEmpty() && unloaded.getLast().baseOffset() >= offset) {
            unloaded.removeLast();
        }
        if (!loaded.isEmpty() || unloaded.isEmpty()) {
            return completedFuture(null);
        }
        KeyRange range = unloaded.removeLast();
        return load(range.afterKey(), range.lastKey()).thenCompose(done -> seekBelow(offset));
    }

    /** One listing may not reach the last key, because keys were added or the store answers with fewer this time. */
    private CompletableFuture<Void> load(String afterKey, String lastKey) {
        return store.list(prefix, afterKey).thenCompose(listing -> {
            wanted(listing).stream()
                    .filter(key -> isObject(key) && key.listed().key().compareTo(lastKey) <= 0)
                    .forEach(loaded::add);
            return listing.isEmpty() || listing.getLast().key().compareTo(lastKey) >= 0
                    ? completedFuture(null)
                    : load(listing.getLast().key(), lastKey);
        });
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
