package io.lograft.broker.app.disk;

import io.lograft.metadata.ratis.QuorumDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What a directory is used for, by its {@code meta.properties}. Logs, voters and Kafka all have a file of that name. */
enum DirectoryKind {
    LOGS,
    METADATA,
    KAFKA,

    /** The directory is new, or its file is unreadable, which shows when it is used. */
    UNKNOWN;

    static DirectoryKind of(Path directory) {
        try {
            List<String> lines = Files.readAllLines(directory.resolve("meta.properties"), StandardCharsets.ISO_8859_1);
            if (lines.stream().anyMatch(line -> line.startsWith("broker.epoch="))) {
                return LOGS;
            }
            if (lines.contains("version=0") || lines.contains("version=1")) {
                return KAFKA;
            }
            return QuorumDirectory.isVoterIdentity(lines) ? METADATA : UNKNOWN;
        } catch (IOException unreadable) {
            return UNKNOWN;
        }
    }
}
