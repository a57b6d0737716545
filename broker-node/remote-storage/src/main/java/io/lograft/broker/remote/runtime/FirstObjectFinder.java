package io.lograft.broker.remote.runtime;

import io.lograft.broker.remote.RemoteLogEffect.FindFirstObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Finds where the objects of a partition begin that the store still has. It takes one listing for each cluster. */
record FirstObjectFinder(AsyncObjectStore store, FindFirstObject search) {

    /**
     * Returns an offset below which all objects are missing. It fails if the partition's own manifest is missing too,
     * because the store may then be a wrong or an empty one.
     *
     * @param formerPrefixes of the clusters that this one was restored from, whose objects a page may list
     */
    CompletableFuture<Long> run(List<String> formerPrefixes) {
        CompletableFuture<Long> first =
                CompletableFuture.completedFuture(search.pointer().extent().endOffset());
        for (String prefix : Stream.concat(search.prefixes().stream(), formerPrefixes.stream())
                .distinct()
                .toList()) {
            first = first.thenCompose(lowest -> store.list(prefix, RemoteObjectKeys.before(prefix, search.fromOffset()))
                    .thenApply(listed -> Math.min(lowest, firstOffsetIn(listed))));
        }
        return first.thenCompose(
                offset -> store.get(search.pointer().manifestKey(), 0, 1).thenApply(present -> offset));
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
