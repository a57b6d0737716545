package io.lograft.broker.app.disk;

import io.lograft.broker.app.config.ConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fails the broker's start if a directory is empty only because its disk is not mounted. A broker that mistook it for a
 * new directory would give up its replicas or its vote, and fill the file system below the mount point.
 *
 * <p>A disk is expected wherever {@code /etc/fstab} lists one, and wherever the broker had one at its last start. The
 * broker records the latter on its other disks. Nothing is checked on a system that does not list its mounts as Linux
 * does.
 *
 * @param mounted the table of current mounts
 * @param configured the table of configured mounts
 */
record MissingMountChecker(Path mounted, Path configured) {
    static final MissingMountChecker OF_MACHINE =
            new MissingMountChecker(Path.of("/proc/self/mounts"), Path.of("/etc/fstab"));

    private static final String FILE = "other-disks";
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /** Fails if the broker would begin to use one of these directories although its disk is missing. */
    void check(List<Path> directories) throws ConfigException {
        List<Path> present = points(mounted);
        if (present.isEmpty()) {
            return;
        }
        Map<Path, Set<String>> expected = new TreeMap<>();
        points(configured).forEach(point -> expected.put(point, new TreeSet<>(Set.of(configured.toString()))));
        for (Path directory : directories) {
            Path note = directory.resolve(FILE);
            paths(lines(note).stream())
                    .forEach(point -> expected.computeIfAbsent(point, first -> new TreeSet<>())
                            .add(note.toString()));
        }
        for (Path directory : directories) {
            Path wanted = pointOf(directory, expected.keySet());
            if (wanted.getNameCount() > pointOf(directory, present).getNameCount() && appearsNew(directory)) {
                throw new ConfigException(directory + " has no data, and no disk is mounted at " + wanted
                        + "; mount it, or remove its line from " + String.join(" and ", expected.get(wanted))
                        + " if it is gone for good");
            }
        }
    }

    /**
     * Records in each directory where the other disks are mounted. This is a precaution, so a failure does not stop the
     * start.
     */
    void recordMounts(List<Path> directories) {
        List<Path> present = points(mounted);
        for (Path directory : directories) {
            List<String> others = directories.stream()
                    .map(other -> pointOf(other, present))
                    .filter(point -> !real(directory).startsWith(point))
                    .map(Path::toString)
                    .distinct()
                    .toList();
            Path note = directory.resolve(FILE);
            try {
                if (Files.isWritable(directory) && !others.equals(lines(note))) {
                    Files.write(note, others);
                }
            } catch (IOException failed) {
                log().warn("cannot write {}: {}", note, StartupErrorFormatter.describe(failed));
            }
        }
    }

    /** A directory that cannot be written to goes offline, and the broker runs with its others. */
    private static boolean appearsNew(Path directory) {
        return !Files.exists(directory.resolve("meta.properties")) && Files.isWritable(existing(directory));
    }

    /** The deepest of the mount points that contains the directory. */
    private static Path pointOf(Path directory, Collection<Path> points) {
        Path real = real(directory);
        return points.stream()
                .filter(real::startsWith)
                .max(Comparator.comparingInt(Path::getNameCount))
                .orElse(real.getRoot());
    }

    /** The mount points are not looked at, because that would block at a hung network file system. */
    private static List<Path> points(Path table) {
        return paths(lines(table).stream()
                .map(line -> line.strip().split("\\s+", -1))
                .filter(fields -> fields.length > 1 && !fields[0].startsWith("#"))
                .map(fields -> ESCAPE.matcher(fields[1])
                        .replaceAll(octal ->
                                Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal.group(1), 8))))));
    }

    private static List<Path> paths(Stream<String> texts) {
        List<Path> paths = new ArrayList<>();
        texts.filter(text -> text.startsWith("/")).forEach(text -> {
            try {
                paths.add(Path.of(text).normalize());
            } catch (InvalidPathException unusable) {
                log().debug("no directory of a broker can be in {}", text, unusable);
            }
        });
        return paths;
    }

    private static List<String> lines(Path file) {
        try {
            return Files.isReadable(file)
                    ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                            .lines()
                            .toList()
                    : List.of();
        } catch (IOException unreadable) {
            log().warn("ignoring {}: {}", file, StartupErrorFormatter.describe(unreadable));
            return List.of();
        }
    }

    /** The check runs before the process has chosen its logging, so it must not start that without need. */
    private static Logger log() {
        return LoggerFactory.getLogger(MissingMountChecker.class);
    }

    /** Follows the symbolic links of a path that may not exist yet. */
    private static Path real(Path directory) {
        Path existing = existing(directory);
        return BrokerDirectoryLayout.real(existing)
                .resolve(existing.relativize(directory.toAbsolutePath().normalize()));
    }

    private static Path existing(Path directory) {
        Path path = directory.toAbsolutePath().normalize();
        while (!Files.exists(path) && path.getParent() != null) {
            path = path.getParent();
        }
        return path;
    }
}
