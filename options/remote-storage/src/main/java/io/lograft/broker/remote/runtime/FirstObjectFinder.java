package io.lograft.broker.remote.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.remote.RemoteLogEffect.FindFirstObject;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds how far the source of a restore has deleted a partition's objects. It takes one listing for each cluster, and
 * reads the source's manifest.
 */
record FirstObjectFinder(AsyncObjectStore store, FindFirstObject search) {

    /**
     * Returns an offset below which all objects are missing, and which the source's own manifest has passed. Objects
     * that are only missing may come back, so they do not count.
     *
     * @param sourcePrefix of the cluster that this one was restored from, whose objects a page may list
     */
    long run(String sourcePrefix) {
        long first = Stream.concat(search.prefixes().stream(), Stream.of(sourcePrefix))
                .distinct()
                .map(prefix -> await(store.list(prefix, RemoteObjectKeys.before(prefix, search.fromOffset()))))
                .mapToLong(this::firstOffsetIn)
                .reduce(search.pointer().extent().endOffset(), Math::min);
        return first <= search.pointer().extent().startOffset()
                ? first
                : Math.min(first, deletedBySource(sourcePrefix));
    }

    /** Reads the last manifest of the first listing that has one. Returns 0 if the source has none. */
    private long deletedBySource(String prefix) {
        List<ObjectStore.Listed> listed = await(store.list(prefix, ""));
        while (!listed.isEmpty()) {
            for (ObjectStore.Listed object : listed.reversed()) {
                if (object.key().endsWith(RemoteObjectKeys.MANIFEST)) {
                    return deletedBelow(await(new RemoteObjectDownloader(store).storedManifest(object.key())));
                }
            }
            listed = await(store.list(prefix, listed.getLast().key()));
        }
        return 0;
    }

    /** A source that has trimmed an object since the restore has deleted the whole one, which this cluster lists. */
    private long deletedBelow(RemoteManifest ofSource) {
        return ofSource.referencedEntries().stream()
                .findFirst()
                .filter(first -> RemoteObjectKeys.isTrimmed(first.key()) && first.baseOffset() > search.fromOffset())
                .map(RemoteObject::nextOffset)
                .orElseGet(() -> ofSource.held().firstOffset(ofSource.extent().startOffset()));
    }

    /** A full listing says nothing about the keys after its last one. */
    private long firstOffsetIn(List<ObjectStore.Listed> listed) {
        for (ObjectStore.Listed object : listed) {
            RemoteObjectKeys.Name name = RemoteObjectKeys.parse(object.key()).orElse(null);
            if (name != null && name.isWhole() && mayHaveFirstRecords(object.key(), name)) {
                return name.number();
            }
        }
        return listed.size() < ObjectStore.KEYS_MAX
                ? Long.MAX_VALUE
                : RemoteObjectKeys.parse(listed.getLast().key())
                        .map(RemoteObjectKeys.Name::number)
                        .orElse(search.fromOffset());
    }

    /**
     * Only a manifest's first object is ever trimmed, so a trimmed one with a later offset is in the former cluster's
     * manifest alone. A later page counts, because it may list the objects of an even earlier cluster.
     */
    private boolean mayHaveFirstRecords(String key, RemoteObjectKeys.Name name) {
        boolean isFirst = name.number() == search.fromOffset();
        return switch (name.kind()) {
            case RemoteObjectKeys.OBJECT -> isFirst || !RemoteObjectKeys.isTrimmed(key);
            case RemoteObjectKeys.PAGE -> !isFirst;
            default -> false;
        };
    }
}
