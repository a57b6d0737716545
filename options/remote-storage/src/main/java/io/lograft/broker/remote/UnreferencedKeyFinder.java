package io.lograft.broker.remote;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the keys of one listing that one manifest does not reference, directly or through its pages. It asks only for
 * the pages whose offsets include such a key, one at a time, and keeps none of them.
 */
public final class UnreferencedKeyFinder {
    /** A listed key with its parts. */
    public record Candidate(String key, RemoteObjectKeys.Name name) {}

    /** The keys that only this page can reference. */
    private record Lookup(RemoteObject page, List<Candidate> candidates) {}

    private final Deque<Lookup> lookups = new ArrayDeque<>();
    private final List<String> unreferenced = new ArrayList<>();

    public UnreferencedKeyFinder(List<Candidate> candidates, List<RemoteObject> manifestEntries) {
        classify(candidates, manifestEntries);
    }

    /** Returns the page that is needed next, or empty if {@link #unreferenced} is complete. */
    public Optional<RemoteObject> nextPage() {
        return Optional.ofNullable(lookups.peek()).map(Lookup::page);
    }

    /** Takes the entries of {@link #nextPage}. */
    public void pageLoaded(List<RemoteObject> entries) {
        Lookup lookup = lookups.remove();
        classify(lookup.candidates(), entries);
    }

    /** Keeps all keys that {@link #nextPage} may reference. Returns that page. */
    public RemoteObject skipPage() {
        return lookups.remove().page();
    }

    public List<String> unreferenced() {
        return List.copyOf(unreferenced);
    }

    private void classify(List<Candidate> candidates, List<RemoteObject> entries) {
        Set<String> named = entries.stream().map(RemoteObject::key).collect(Collectors.toSet());
        List<RemoteObject> pages = entries.stream().filter(RemoteObject::isPage).toList();
        Map<RemoteObject, List<Candidate>> byPage = new LinkedHashMap<>();
        for (Candidate candidate : candidates) {
            if (!named.contains(candidate.key())) {
                pageOf(candidate.name(), pages)
                        .ifPresentOrElse(
                                page -> byPage.computeIfAbsent(page, first -> new ArrayList<>())
                                        .add(candidate),
                                () -> unreferenced.add(candidate.key()));
            }
        }
        byPage.forEach((page, within) -> lookups.add(new Lookup(page, within)));
    }

    /** The number of a manifest is no offset, and no page lists a manifest. */
    private static Optional<RemoteObject> pageOf(RemoteObjectKeys.Name name, List<RemoteObject> pages) {
        return name.kind().equals(RemoteObjectKeys.MANIFEST)
                ? Optional.empty()
                : RemoteObject.holding(pages, name.number()).filter(page -> page.baseOffset() <= name.number());
    }
}
