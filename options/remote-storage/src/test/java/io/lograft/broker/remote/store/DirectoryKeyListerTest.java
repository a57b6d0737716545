package io.lograft.broker.remote.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Listings of directories that have more files than one listing returns. */
final class DirectoryKeyListerTest {
    @TempDir
    Path root;

    private List<String> create(List<String> keys) throws IOException {
        for (String key : keys) {
            Files.createDirectories(root.resolve(key).getParent());
            Files.createFile(root.resolve(key));
        }
        return keys;
    }

    private List<String> createNumbered(int count) throws IOException {
        return create(
                IntStream.range(0, count).mapToObj(at -> "p/" + (100_000 + at)).toList());
    }

    private static List<String> listAfter(DirectoryKeyLister lister, String prefix, String afterKey)
            throws IOException {
        List<String> keys = new ArrayList<>();
        for (var listing = lister.list(prefix, afterKey);
                !listing.isEmpty();
                listing = lister.list(prefix, keys.getLast())) {
            listing.forEach(listed -> keys.add(listed.key()));
        }
        return keys;
    }

    @Test
    void oneScanServesManyListings() throws IOException {
        List<String> keys = createNumbered(6_500);
        DirectoryKeyLister lister = new DirectoryKeyLister(root, DirectoryKeyLister.WINDOW_NAMES);

        assertThat(listAfter(lister, "p/", "")).isEqualTo(keys);
        assertThat(lister.scanCount())
                .as("the first listing, and the two at the end")
                .isEqualTo(3);
    }

    @Test
    void aFileThatReplacesAnotherDuringTheListingsIsFound() throws IOException {
        createNumbered(2_100);
        DirectoryKeyLister lister = new DirectoryKeyLister(root, DirectoryKeyLister.WINDOW_NAMES);
        String last = lister.list("p/", "").getLast().key();
        Files.move(root.resolve("p/101500"), root.resolve("p/101500b"));

        assertThat(listAfter(lister, "p/", last)).hasSize(1_100).contains("p/101500b");
    }

    @Test
    void directoriesSortByTheirKeysWhereverAScanEnds() throws IOException {
        List<String> keys = create(List.of("a-b/x", "a.b", "a.c", "a/x", "a/y/z", "a0", "b", "b.part", "c/x"));

        for (int windowNames = 3; windowNames < 10; windowNames++) {
            DirectoryKeyLister lister = new DirectoryKeyLister(root, windowNames);
            assertThat(listAfter(lister, "", "")).isEqualTo(keys);
            for (int at = 0; at < keys.size(); at++) {
                assertThat(listAfter(lister, "", keys.get(at))).isEqualTo(keys.subList(at + 1, keys.size()));
            }
        }
    }
}
