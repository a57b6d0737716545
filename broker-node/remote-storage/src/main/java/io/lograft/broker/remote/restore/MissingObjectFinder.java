package io.lograft.broker.remote.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Finds what a manifest references but the bucket lacks. It compares the entries with listings, so it needs a request
 * for each page, but none for an object. {@code UnreferencedKeyFinder} answers the opposite question.
 */
record MissingObjectFinder(RemoteObjectDownloader downloads, Scope scope) {
    /** Says which entries are compared, and with which listing. */
    interface Scope {
        /** Returns false to leave out an object, or a page with all that it lists. */
        boolean includes(RemoteObject entry);

        /** Returns a listing that has this object if it exists. */
        CompletableFuture<Set<Listed>> listingAround(RemoteObject object);

        /** Takes each object that has been compared, and each page that is lost. */
        default void compared(RemoteObject entry) {}
    }

    /** An object of another size counts as missing, because its index is not where the manifest says. */
    static boolean isListed(RemoteObject object, Set<Listed> listing) {
        return listing.contains(new Listed(object.key(), object.storedBytes()));
    }

    /** Returns the missing objects under these entries, and the pages that are missing or damaged, in their order. */
    CompletableFuture<List<RemoteObject>> find(List<RemoteObject> entries, int concurrency) {
        return AsyncLoops.each(entries, concurrency, this::findUnder)
                .thenApply(missing -> missing.stream().flatMap(List::stream).toList());
    }

    private CompletableFuture<List<RemoteObject>> findUnder(RemoteObject entry) {
        if (!scope.includes(entry)) {
            return completedFuture(List.of());
        }
        if (entry.isPage()) {
            return RemoteObjectDownloader.unlessLost(downloads.page(entry))
                    .thenCompose(page -> page.map(entries -> find(entries, 1))
                            .orElseGet(() -> completedFuture(outcome(entry, false))));
        }
        return scope.listingAround(entry).thenApply(listing -> outcome(entry, isListed(entry, listing)));
    }

    private List<RemoteObject> outcome(RemoteObject entry, boolean isPresent) {
        scope.compared(entry);
        return isPresent ? List.of() : List.of(entry);
    }
}
