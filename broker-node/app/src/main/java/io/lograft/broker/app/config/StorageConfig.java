package io.lograft.broker.app.config;

import io.lograft.broker.log.config.JournalConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.setting.StorageSettingTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The logs on disk.
 *
 * @param directories where partitions lie; a new one goes where there are fewest bytes
 * @param log settings of each partition's log
 * @param produce the rules for batches from clients where their topic says nothing else
 * @param recoveryThreads logs of one directory that are opened or closed at a time
 * @param openFilesMax how many files of logs may be open at a time, in all directories; empty to derive it from the
 *     limit of the process
 * @param upkeep background work on logs
 */
public record StorageConfig(
        List<Path> directories,
        LogConfig log,
        ProduceRules produce,
        int recoveryThreads,
        Optional<Integer> openFilesMax,
        JournalConfig journal,
        UpkeepConfig upkeep) {
    /** The key of {@link #directories}, for messages about them. */
    public static final String DIRECTORIES_KEY = StorageSettingTable.LOG_DIRS.key();

    /** This file in a log directory marks a broker that was created by a version that reads Kafka's variables. */
    public static final String VARIABLES_MARK = ".kafka-variables";

    /** The key of {@link #openFilesMax}. */
    public static final String OPEN_FILES_KEY = StorageSettingTable.OPEN_FILES_MAX.key();

    public StorageConfig {
        directories = List.copyOf(directories);
        if (directories.isEmpty()) {
            throw new IllegalArgumentException("a broker needs a log directory");
        }
    }
}
