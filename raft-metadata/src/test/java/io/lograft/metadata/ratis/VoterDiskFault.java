package io.lograft.metadata.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** One fault of a voter's disk. */
enum VoterDiskFault {
    CHANGED_BIT,
    CUT,
    DELETION,
    OLD_FILE,
    OLD_VOLUME;

    /** The kinds of file, so that the few important ones are drawn as often as the many files of RocksDB. */
    private static final List<String> KINDS = List.of(
            ".*/log_inprogress_.*",
            ".*/log_\\d.*",
            ".*/raft-meta",
            ".*/raft-meta.conf",
            "meta.properties.*",
            "store/.*\\.log",
            "store/(MANIFEST.*|CURRENT)",
            ".*\\.sst",
            ".*/sm/.*/(MANIFEST.*|CURRENT)",
            "(?!damaged/).*");

    /** Lets the fault strike a stopped voter's directory, of which {@code old} is an earlier copy. Returns where. */
    String strike(Path dir, Path old, Random random) throws IOException {
        if (this == OLD_VOLUME) {
            VoterFiles.deleteTree(dir);
            copy(old, dir);
            return "all";
        }
        Path name = drawFile(this == OLD_FILE ? old : dir, random);
        Path file = dir.resolve(name);
        switch (this) {
            case CHANGED_BIT -> flip(file, drawPosition(file, random), 1 << random.nextInt(8));
            case CUT -> cut(file, drawPosition(file, random));
            case DELETION -> Files.delete(file);
            case OLD_FILE, OLD_VOLUME -> {
                Files.createDirectories(file.getParent());
                Files.copy(old.resolve(name), file, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        return name.toString();
    }

    private static Path drawFile(Path dir, Random random) throws IOException {
        List<Path> files = new ArrayList<>();
        for (Path path : VoterFiles.tree(dir)) {
            if (Files.isRegularFile(path) && Files.size(path) > 0) {
                files.add(dir.relativize(path));
            }
        }
        List<Path> ofKind = List.of();
        while (ofKind.isEmpty()) {
            String kind = KINDS.get(random.nextInt(KINDS.size()));
            ofKind =
                    files.stream().filter(file -> file.toString().matches(kind)).toList();
        }
        return ofKind.get(random.nextInt(ofKind.size()));
    }

    /** Half of the positions are near the end, where the newest entries are. */
    private static int drawPosition(Path file, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = bytes.length;
        while (end > 1 && bytes[end - 1] == 0) {
            end--;
        }
        return end - 1 - random.nextInt(random.nextBoolean() ? end : Math.min(end, 300));
    }

    /** Changes the file in place, so that its hard links change too. */
    static void flip(Path file, long position, int bits) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, position);
            channel.write(one.put(0, (byte) (one.get(0) ^ bits)).rewind(), position);
        }
    }

    static void cut(Path file, long size) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }
    }

    /** Replaces one directory by a copy of another. */
    static void copy(Path from, Path to) throws IOException {
        VoterFiles.deleteTree(to);
        for (Path path : VoterFiles.tree(from)) {
            Files.copy(path, to.resolve(from.relativize(path).toString()));
        }
    }
}
