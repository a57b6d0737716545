package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.format.RemoteObjectDownloader.awaitUnlessLost;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import java.util.List;
import java.util.Set;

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
        Set<Listed> listingAround(RemoteObject object);

        /** Takes each object that has been compared, and each page that is lost. */
        default void compared(RemoteObject entry) {}
    }

    /** An object of another size counts as missing, because its index is not where the manifest says. */
    static boolean isListed(RemoteObject object, Set<Listed> listing) {
        return listing.contains(new Listed(object.key(), object.storedBytes()));
    }

    /** Returns the missing objects under these entries, and the pages that are missing or damaged, in their order. */
    List<RemoteObject> find(List<RemoteObject> entries, int concurrency) {
        // Without pages, there is nothing to download.
        boolean hasPages = entries.stream().anyMatch(RemoteObject::isPage);
        return Task.each(entries, hasPages ? concurrency : 1, this::findUnder).stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<RemoteObject> findUnder(RemoteObject entry) {
        if (!scope.includes(entry)) {
            return List.of();
        }
        if (entry.isPage()) {
            return awaitUnlessLost(downloads.page(entry))
                    .map(entries -> find(entries, 1))
                    .orElseGet(() -> outcome(entry, false));
        }
        return outcome(entry, isListed(entry, scope.listingAround(entry)));
    }

    private List<RemoteObject> outcome(RemoteObject entry, boolean isPresent) {
        scope.compared(entry);
        return isPresent ? List.of() : List.of(entry);
    }
}
