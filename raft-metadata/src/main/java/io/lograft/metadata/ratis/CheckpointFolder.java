package io.lograft.metadata.ratis;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A RocksDB checkpoint of the metadata store, in a folder named {@code ckpt.<term>_<index>}. */
record CheckpointFolder(Path path, long term, long index) {
    private static final Pattern NAME = Pattern.compile("ckpt\\.(\\d{1,18})_(\\d{1,18})");

    /**
     * Returns the checkpoints in a folder, oldest first, ignoring one at index 0. That one is empty, because the first
     * entry is internal to Ratis. It may come from a failed leader, and a voter that kept it would reject the quorum's
     * entry at that index.
     */
    static List<CheckpointFolder> listIn(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.flatMap(path -> parse(path).stream())
                    .filter(checkpoint -> checkpoint.index() > 0)
                    .sorted(Comparator.comparingLong(CheckpointFolder::term).thenComparingLong(CheckpointFolder::index))
                    .toList();
        }
    }

    static Optional<CheckpointFolder> parse(Path path) {
        Matcher name = NAME.matcher(path.getFileName().toString());
        return name.matches()
                ? Optional.of(new CheckpointFolder(path, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))))
                : Optional.empty();
    }

    /** Creates a checkpoint of the store in a folder, atomically and durably, unless it is there. */
    static void create(MetadataStore store, Path folder) throws IOException {
        Path target = folder.resolve(
                "ckpt." + store.position().term() + "_" + store.position().index());
        if (Files.exists(target)) {
            return;
        }
        Path temporary = Files.createDirectories(folder).resolve("making-" + target.getFileName());
        VoterFiles.deleteTree(temporary);
        store.checkpoint(temporary);
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        VoterFiles.force(folder);
    }

    /** Lists its files, without the {@code .md5} files that Ratis adds to a checkpoint from another voter. */
    List<Path> files() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(file -> !file.toString().endsWith(".md5"))
                    .sorted()
                    .toList();
        }
    }

    /** Reads all of it. Throws {@link DamagedStoreException} unless it is the whole state at its index. */
    MetadataStore.Header verify() throws IOException {
        MetadataStore.Header header = MetadataStore.read(path, value -> {});
        if (header.position().index() != index || header.position().term() != term) {
            throw new DamagedStoreException(
                    path + " has the metadata of index " + header.position().index(), null);
        }
        return header;
    }

    /** Replaces the live store, which must be closed, by this checkpoint. */
    void restoreTo(Path storeDir) throws IOException {
        Path temporary = storeDir.resolveSibling("restoring-" + storeDir.getFileName());
        VoterFiles.deleteTree(temporary);
        Files.createDirectories(temporary);
        for (Path file : files()) {
            Path copy = temporary.resolve(file.getFileName());
            // Table files never change, so a link will do; the others are written on.
            if (file.toString().endsWith(".sst")) {
                linkOrCopy(file, copy);
            } else {
                Files.copy(file, copy);
            }
        }
        VoterFiles.replaceFolder(storeDir, temporary);
    }

    private static void linkOrCopy(Path file, Path copy) throws IOException {
        try {
            Files.createLink(copy, file);
        } catch (UnsupportedOperationException | FileSystemException refused) {
            // Not every file system has links. Any other cause fails the copy too.
            Files.copy(file, copy);
        }
    }
}
