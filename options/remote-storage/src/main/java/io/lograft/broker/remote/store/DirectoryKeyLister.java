package io.lograft.broker.remote.store;

import io.lograft.broker.remote.store.ObjectStore.Listed;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SequencedMap;

/**
 * Lists the files below a directory in the order of their keys. A file system returns names unsorted, so finding the
 * next keys takes a scan of all names. One scan therefore collects the names for many listings, and the listing that
 * continues exactly where another has ended uses them. Only the files that are returned are examined. Thread-safe.
 */
final class DirectoryKeyLister {
    /** The names that one scan collects. They take about 2.5 MB. */
    static final int WINDOW_NAMES = 25 * ObjectStore.KEYS_MAX;

    private static final int CONTINUATIONS_MAX = 4;

    /**
     * The next names of a directory, in the order of their keys.
     *
     * @param lastName up to which the names are complete; empty if the directory has no later ones
     */
    private record Window(List<String> names, Optional<String> lastName) {}

    /** The names that follow the last key of a listing. */
    private record Continuation(String afterKey, List<String> names) {}

    private final Path root;
    private final int windowNames;

    /** By the prefix of the directory, the oldest first. */
    private final SequencedMap<String, Continuation> continuations = new LinkedHashMap<>();

    private long scanCount;

    /** A scan also takes the names that its key begins with, so {@code windowNames} must exceed their number. */
    DirectoryKeyLister(Path root, int windowNames) {
        this.root = root;
        this.windowNames = windowNames;
    }

    /** See {@link ObjectStore#list}. The prefix must lie within the root. */
    List<Listed> list(String prefix, String afterKey) throws IOException {
        List<Listed> found = new ArrayList<>();
        collect(prefix, afterKey, found);
        return found;
    }

    private void collect(String prefix, String afterKey, List<Listed> found) throws IOException {
        int countBefore = found.size();
        List<String> kept = takeContinuation(prefix, afterKey);
        // A file that is gone may have been replaced by one that the scan has not seen, as a manifest is.
        if (addFiles(prefix, kept, afterKey, found) && found.size() == ObjectStore.KEYS_MAX) {
            return;
        }
        found.subList(countBefore, found.size()).clear();
        Optional<String> after = Optional.of(afterKey);
        while (after.isPresent() && found.size() < ObjectStore.KEYS_MAX) {
            Window window = scan(prefix, after.get());
            addFiles(prefix, window.names(), after.get(), found);
            after = window.lastName().map(name -> prefix + name);
        }
    }

    /** Adds the files at and below these names, until the listing is full. Returns false if one of them is gone. */
    private boolean addFiles(String prefix, List<String> names, String afterKey, List<Listed> found)
            throws IOException {
        boolean hasAll = true;
        for (int at = 0; at < names.size() && found.size() < ObjectStore.KEYS_MAX; at++) {
            String key = prefix + names.get(at);
            Optional<BasicFileAttributes> file = attributes(key);
            if (file.isEmpty()) {
                hasAll = false;
            } else if (file.get().isDirectory()) {
                collect(key + "/", afterKey, found);
            } else if (key.compareTo(afterKey) > 0) {
                found.add(new Listed(key, file.get().size()));
                if (found.size() == ObjectStore.KEYS_MAX && names.size() - at > ObjectStore.KEYS_MAX) {
                    keep(prefix, new Continuation(key, List.copyOf(names.subList(at + 1, names.size()))));
                }
            }
        }
        return hasAll;
    }

    private Optional<BasicFileAttributes> attributes(String key) throws IOException {
        try {
            return Optional.of(Files.readAttributes(root.resolve(key), BasicFileAttributes.class));
        } catch (NoSuchFileException deleted) {
            return Optional.empty();
        }
    }

    /** Collects the first names that may have keys after {@code afterKey}. */
    private Window scan(String prefix, String afterKey) throws IOException {
        countScan();
        PriorityQueue<String> first = new PriorityQueue<>(Comparator.reverseOrder());
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root.resolve(prefix))) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                String asDirectory = prefix + name + "/";
                if (asDirectory.compareTo(afterKey) > 0 || afterKey.startsWith(asDirectory)) {
                    first.add(name);
                    if (first.size() > windowNames) {
                        first.remove();
                    }
                }
            }
        } catch (NoSuchFileException none) {
            return new Window(List.of(), Optional.empty());
        } catch (DirectoryIteratorException failed) {
            throw failed.getCause();
        }
        Optional<String> lastName = first.size() == windowNames ? Optional.of(first.element()) : Optional.empty();
        return new Window(inKeyOrder(prefix, first.stream().sorted().toList(), lastName), lastName);
    }

    /**
     * The keys below a directory have a slash after its name, so "a/x" comes after "a.b". That changes the order only
     * if the next name begins with this one, which is unknown for the last name of a window.
     */
    private List<String> inKeyOrder(String prefix, List<String> names, Optional<String> lastName) {
        List<String> sortKeys = new ArrayList<>();
        for (int at = 0; at < names.size(); at++) {
            String name = names.get(at);
            boolean mayMove = at + 1 == names.size() || names.get(at + 1).startsWith(name);
            sortKeys.add(mayMove && Files.isDirectory(root.resolve(prefix + name)) ? name + "/" : name);
        }
        return sortKeys.stream()
                .filter(name -> lastName.isEmpty() || name.compareTo(lastName.get()) <= 0)
                .sorted()
                .map(name -> name.endsWith("/") ? name.substring(0, name.length() - 1) : name)
                .toList();
    }

    private synchronized List<String> takeContinuation(String prefix, String afterKey) {
        Continuation kept = continuations.remove(prefix);
        return kept != null && kept.afterKey().equals(afterKey) ? kept.names() : List.of();
    }

    private synchronized void keep(String prefix, Continuation continuation) {
        continuations.putLast(prefix, continuation);
        if (continuations.size() > CONTINUATIONS_MAX) {
            continuations.pollFirstEntry();
        }
    }

    private synchronized void countScan() {
        scanCount++;
    }

    /** Returns how often all names of a directory were read. */
    synchronized long scanCount() {
        return scanCount;
    }
}
