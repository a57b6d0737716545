package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.anyOf;
import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.ratio;
import static io.lograft.metadata.setting.AllowedSettingValues.text;
import static io.lograft.metadata.setting.NumericSettingRange.intsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.longsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.millis;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;
import static io.lograft.metadata.setting.Setting.Change.ONLY_AT_RUN_TIME;
import static io.lograft.metadata.setting.SettingSectionBuilder.DAY_MS;

import java.time.Duration;
import java.util.Set;

/** Defines the settings of log retention and compaction. */
public final class RetentionSettingTable {
    /** The {@link #CLEANUP_POLICY} value that enables retention. */
    public static final String DELETE = "delete";

    /** The {@link #CLEANUP_POLICY} value that enables compaction. */
    public static final String COMPACT = "compact";

    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.RETENTION);

    public static final Setting<Set<String>> CLEANUP_POLICY = ROWS.broker("log.cleanup.policy", anyOf(DELETE, COMPACT))
            .topicKey("cleanup.policy")
            .byDefault(DELETE)
            .changes(AT_RUN_TIME)
            .described(
                    "What happens to old records. With delete, retention deletes old segments. With compact, only the"
                            + " newest record of each key is kept. With an empty value, all records are kept.");

    public static final Setting<Integer> RETENTION_HOURS = ROWS.broker("log.retention.hours", intsFrom(-1))
            .byDefault(168)
            .described("The age at which records are deleted, if log.retention.ms is not set. -1 keeps them for ever.");

    public static final Setting<Long> RETENTION_MS = ROWS.broker("log.retention.ms", longsFrom(-1))
            .topicKey("retention.ms")
            .orInHours(RETENTION_HOURS)
            .changes(AT_RUN_TIME)
            .described(
                    "A segment is deleted when its newest record has this age, if the cleanup policy includes delete."
                            + " -1 keeps records for ever. It overrides log.retention.hours.");

    public static final Setting<Long> RETENTION_BYTES = ROWS.broker("log.retention.bytes", longsFrom(-1))
            .topicKey("retention.bytes")
            .byDefault(-1)
            .changes(AT_RUN_TIME)
            .described("A partition's oldest closed segments are deleted as long as the remaining ones have at"
                    + " least this size. This applies if the cleanup policy includes delete. -1 means no limit.");

    public static final Setting<Duration> RETENTION_CHECK_INTERVAL = ROWS.broker(
                    "log.retention.check.interval.ms", millis(1, Long.MAX_VALUE).adjustedTo(100, DAY_MS))
            .byDefault(300_000)
            .described("How often leaders look for segments to delete.");

    public static final Setting<Boolean> DELETIONS_PAUSED = ROWS.broker("deletions.paused", flag())
            .byDefault(false)
            .changes(ONLY_AT_RUN_TIME)
            .described(
                    "If true, the cluster deletes nothing by itself: retention, compaction, the expiry of offsets and"
                            + " the clean-up of remote storage wait. It applies to all brokers. A restore of the metadata sets"
                            + " it, and lograft metadata resume-deletions removes it.");

    public static final Setting<String> UNCONFIRMED_METADATA = ROWS.broker("metadata.unconfirmed", text("INDEX:DIGEST"))
            .changes(ONLY_AT_RUN_TIME)
            .described("The cluster sets this together with deletions.paused while its metadata may be older than its"
                    + " logs, as after a restore. Groups and queues take no members then, and no topic is created"
                    + " automatically. It ends when the brokers have found nothing newer, or with lograft metadata"
                    + " resume-deletions.");

    public static final Setting<Duration> UNCLAIMED_RETENTION = ROWS.broker(
                    "log.unclaimed.retention.ms", millis(0, Long.MAX_VALUE))
            .byDefault(DAY_MS)
            .described("How long a broker keeps a log that the metadata does not list, if it has not seen the change"
                    + " that removed it. That happens if a topic is deleted or moved while the broker is down, or if"
                    + " the metadata is wrong.");

    public static final Setting<Double> CLEANER_RATIO = ROWS.broker("log.cleaner.min.cleanable.ratio", ratio())
            .topicKey("min.cleanable.dirty.ratio")
            .byDefault(0.5)
            .changes(AT_RUN_TIME)
            .described("A partition is compacted when this share of its bytes is new since the last compaction.");

    public static final Setting<Long> CLEANER_LAG_MIN = ROWS.broker("log.cleaner.min.compaction.lag.ms", longsFrom(0))
            .topicKey("min.compaction.lag.ms")
            .byDefault(0)
            .changes(AT_RUN_TIME)
            .described("Compaction keeps all records that are younger than this.");

    public static final Setting<Long> CLEANER_LAG_MAX = ROWS.broker(
                    "log.cleaner.max.compaction.lag.ms", longsFrom(1).orNoLimit())
            .topicKey("max.compaction.lag.ms")
            .byDefault(Long.MAX_VALUE)
            .changes(AT_RUN_TIME)
            .described("A partition is compacted when a new record has this age, however small the share of new records"
                    + " is.");

    public static final Setting<Long> CLEANER_TOMBSTONES = ROWS.broker("log.cleaner.delete.retention.ms", longsFrom(0))
            .topicKey("delete.retention.ms")
            .byDefault(DAY_MS)
            .changes(AT_RUN_TIME)
            .described(
                    "How long a tombstone, a record with a key and no value, is kept after compaction has reached it."
                            + " A consumer that needs longer to read the partition from its start may miss the tombstone.");

    public static final Setting<Long> CLEANER_MAP_BYTES = ROWS.broker(
                    "log.cleaner.dedupe.buffer.size", longsFrom(1).adjustedTo(1024, 16L << 30))
            .described("The memory for the keys of one compaction run. Each key takes 27 bytes. A partition with more"
                    + " keys takes several runs. The log directories get equal parts of it. The default is 16 MiB, plus 7 %"
                    + " of the heap beyond 256 MiB.");

    public static final Setting<Integer> CLEANER_BUFFER_BYTES = ROWS.broker(
                    "log.cleaner.io.buffer.size", intsFrom(0).adjustedTo(4096, 64 << 20))
            .byDefault(512 << 10)
            .described("The size of the buffer in which compaction collects what it writes.");

    public static final Setting<Long> CLEANER_BYTES_PER_SECOND = ROWS.broker(
                    "log.cleaner.io.max.bytes.per.second",
                    longsFrom(1).adjustedTo(1024, Long.MAX_VALUE).orNoLimit().floating())
            .changes(AT_RUN_TIME)
            .described("How many bytes compaction may read and write in a second. By default there is no limit.");

    public static final Setting<Duration> CLEANER_BACKOFF = ROWS.broker(
                    "log.cleaner.backoff.ms", millis(0, Long.MAX_VALUE).adjustedTo(10, DAY_MS))
            .byDefault(15_000)
            .described("How often compaction looks for partitions that need it.");

    private RetentionSettingTable() {}
}
