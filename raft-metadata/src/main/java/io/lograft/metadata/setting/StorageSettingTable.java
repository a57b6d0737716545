package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.list;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.NumericSettingRange.intsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.longsFrom;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;

/** The settings of log directories and segment files. */
public final class StorageSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.STORAGE);

    public static final Setting<String> LOG_DIRS = ROWS.broker("log.dirs", list("directories, separated by commas"))
            .byDefault("./data/log")
            .described("The directories for the logs. Do not use temporary directories.");

    public static final Setting<Integer> RECOVERY_THREADS = ROWS.broker(
                    "num.recovery.threads.per.data.dir", intsFrom(1).adjustedTo(1, 256))
            .described("How many logs of one directory the broker opens at a time when it starts, and closes at a time"
                    + " when it stops. The default is the number of cores.");

    public static final Setting<Integer> OPEN_FILES_MAX = ROWS.broker("log.open.files.max", intsFrom(64))
            .described("How many log files may be open at a time. The broker opens other files when it needs them. The"
                    + " default is half of the limit of the process (ulimit -n), less 512 for connections and metadata,"
                    + " and at most 4096.");

    public static final Setting<Integer> JOURNAL_BYTES = ROWS.broker("log.journal.bytes", ints(0, 1 << 30))
            .byDefault(64 << 20)
            .described("The size of the journal in each log directory, which lets all partitions there share one fsync."
                    + " It takes at most a hundredth of the disk. With 0, each partition fsyncs its own files.");

    public static final Setting<Long> WRITE_BUFFER_BYTES = ROWS.broker("log.write.buffer.bytes", longsFrom(0))
            .described(
                    "The memory outside the heap in which busy partitions collect their appends, for all log directories"
                            + " together. Each such partition needs 512 KiB. The default is 4 MiB plus 5 % of the heap beyond"
                            + " 256 MiB, and at most 256 MiB. You can set up to half of the heap's size. With 0, each append is written"
                            + " at once.");

    public static final Setting<Long> MOVE_BYTES_PER_SECOND = ROWS.broker(
                    "replica.alter.log.dirs.io.max.bytes.per.second",
                    longsFrom(1).orNoLimit())
            .byDefault(100 << 20)
            .changes(AT_RUN_TIME)
            .described("How fast \"lograft partition move-dir\" copies a replica to another log directory.");

    public static final Setting<Long> SCRUB_BYTES_PER_SECOND = ROWS.broker("log.scrub.bytes.per.second", longsFrom(0))
            .byDefault(4 << 20)
            .changes(AT_RUN_TIME)
            .described("How fast the scrub reads each log directory to find damage. 0 means the default.");

    public static final Setting<Long> SCRUB_INTERVAL_MS = ROWS.broker("log.scrub.interval.ms", longsFrom(1000))
            .byDefault(604_800_000)
            .described("How often the scrub begins to read a log directory again. The default is a week.");

    public static final Setting<Integer> SEGMENT_BYTES = ROWS.broker("log.segment.bytes", intsFrom(1024))
            .topicKey("segment.bytes")
            .byDefault(1 << 30)
            .changes(AT_RUN_TIME)
            .described("The size at which a segment file is closed and the next one begins.");

    public static final Setting<Integer> ROLL_HOURS = ROWS.broker(
                    "log.roll.hours", intsFrom(1).orNoLimit())
            .byDefault(168)
            .described("The age at which a segment file is closed, if log.roll.ms is not set.");

    public static final Setting<Long> ROLL_MS = ROWS.broker(
                    "log.roll.ms", longsFrom(1).orNoLimit())
            .topicKey("segment.ms")
            .orInHours(ROLL_HOURS)
            .changes(AT_RUN_TIME)
            .described(
                    "The age at which a segment file is closed and the next one begins. It overrides log.roll.hours.");

    public static final Setting<Integer> INDEX_INTERVAL_BYTES = ROWS.broker("log.index.interval.bytes", intsFrom(0))
            .topicKey("index.interval.bytes")
            .byDefault(4096)
            .changes(AT_RUN_TIME)
            .described("How many bytes of log lie between two entries of the offset index.");

    private StorageSettingTable() {}
}
