package io.lograft.broker.app.config;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.setting.StorageSettingTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The broker's configuration of its log directories and the partition logs in them.
 *
 * @param directories the log directories; a new partition goes to the one with the fewest bytes
 * @param log the settings of each partition's log
 * @param produce the validation rules for produced batches, unless the topic overrides them
 * @param recoveryThreads how many logs of one directory are opened or closed at a time
 * @param openFilesMax how many log files may be open at a time, in all directories; empty to derive it from the
 *     process's limit
 */
public record StorageConfig(
        List<Path> directories,
        LogConfig log,
        ProduceRules produce,
        int recoveryThreads,
        Optional<Integer> openFilesMax) {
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
