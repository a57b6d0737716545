package io.lograft.metadata.ratis;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** The paths of a voter's Raft state in its metadata directory, and durable operations on files. */
record VoterFiles(Path dir, UUID groupId) {
    static final String RAFT = "raft";
    static final String STORE = "store";
    static final String DAMAGED = "damaged";
    static final String LOSS_MARK = "lost-entries";

    /** Finds the Raft state in a metadata directory, even if that has lost its identity. */
    static Optional<VoterFiles> findIn(Path dir) throws IOException {
        if (!Files.isDirectory(dir.resolve(RAFT))) {
            return Optional.empty();
        }
        try (Stream<Path> groups = Files.list(dir.resolve(RAFT))) {
            return groups.map(group -> group.getFileName().toString())
                    .filter(name -> name.matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"))
                    .findFirst()
                    .map(name -> new VoterFiles(dir, UUID.fromString(name)));
        }
    }

    Path store() {
        return dir.resolve(STORE);
    }

    Path group() {
        return dir.resolve(RAFT).resolve(groupId.toString());
    }

    /** The folder of the Raft log. */
    Path log() {
        return group().resolve("current");
    }

    Path checkpoints() {
        return group().resolve("sm");
    }

    /** The file with the voter's term and vote. */
    Path vote() {
        return log().resolve("raft-meta");
    }

    /** The file with the last applied Raft configuration. */
    Path configuration() {
        return log().resolve("raft-meta.conf");
    }

    /** The folder with the files that the last repair has replaced. */
    Path damaged() {
        return dir.resolve(DAMAGED);
    }

    /** A file that exists from when lost entries are found until the others have refilled the log. */
    Path lossMark() {
        return dir.resolve(LOSS_MARK);
    }

    /** Writes a term in which the voter has not voted. */
    void writeTerm(long term) throws IOException {
        Files.createDirectories(log());
        replace(vote(), ("term=" + term + "\nvotedFor=\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces a file atomically and durably. */
    static void replace(Path file, byte[] content) throws IOException {
        Path temporary = file.resolveSibling("." + file.getFileName() + ".tmp");
        Files.write(temporary, content);
        force(temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        force(file.toAbsolutePath().getParent());
    }

    /** Replaces a folder by another, whose files are fsynced first. A crash may leave neither under the name. */
    static void replaceFolder(Path folder, Path replacement) throws IOException {
        forceTree(replacement);
        deleteTree(folder);
        Files.move(replacement, folder, StandardCopyOption.ATOMIC_MOVE);
        force(folder.toAbsolutePath().getParent());
    }

    /** Fsyncs a file, or a directory's entries. */
    static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    static void forceTree(Path root) throws IOException {
        for (Path path : tree(root)) {
            force(path);
        }
    }

    /** Deletes a directory with all in it; does nothing where there is none. */
    static void deleteTree(Path root) throws IOException {
        for (Path path : tree(root).reversed()) {
            Files.deleteIfExists(path);
        }
    }

    /** Lists a directory and all in it, each directory before its entries. */
    static List<Path> tree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return List.of();
        }
        try (Stream<Path> walk = Files.walk(root)) {
            return walk.sorted().toList();
        }
    }
}
