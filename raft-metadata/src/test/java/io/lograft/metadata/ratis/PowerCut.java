package io.lograft.metadata.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/**
 * Knows which files this process has forced to the disk since it was made, and empties those that it has not, as a file
 * system that allocates late leaves them when the power goes. What RocksDB forces by itself is not seen.
 */
final class PowerCut implements AutoCloseable {
    private final Recording recording = new Recording();

    PowerCut() {
        recording.enable("jdk.FileForce").withoutThreshold().withoutStackTrace();
        recording.enable("jdk.FileWrite").withoutThreshold().withoutStackTrace();
        recording.start();
    }

    /** Empties the files in these directories that were not forced, whatever their directory was called then. */
    void strike(List<Path> directories) throws IOException {
        Set<Path> forced = forced();
        for (Path directory : directories) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    if (!forced.contains(named(file))) {
                        Files.delete(file); // Its bytes may have another name, too.
                        Files.createFile(file);
                    }
                }
            }
        }
    }

    /** Returns how many bytes were written to the file, and forced after that. */
    long bytesStored(Path file) throws IOException {
        long written = 0;
        long stored = 0;
        for (RecordedEvent event : events()) {
            if (!file.toString().equals(event.getString("path"))) {
                continue;
            }
            if (isForce(event)) {
                stored = written;
            } else {
                written += event.getLong("bytesWritten");
            }
        }
        return stored;
    }

    private Set<Path> forced() throws IOException {
        Set<Path> forced = new HashSet<>();
        for (RecordedEvent event : events()) {
            if (isForce(event)) {
                forced.add(named(Path.of(event.getString("path"))));
            }
        }
        return forced;
    }

    private static boolean isForce(RecordedEvent event) {
        return event.getEventType().getName().equals("jdk.FileForce");
    }

    private List<RecordedEvent> events() throws IOException {
        Path events = Files.createTempFile("forced", ".jfr");
        try {
            recording.dump(events);
            return RecordingFile.readAllEvents(events).stream()
                    .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                    .toList();
        } finally {
            Files.delete(events);
        }
    }

    private static Path named(Path file) {
        int names = file.getNameCount();
        return file.subpath(names - 2, names);
    }

    @Override
    public void close() {
        recording.close();
    }
}
