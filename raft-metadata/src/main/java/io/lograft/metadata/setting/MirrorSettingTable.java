package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.text;
import static io.lograft.metadata.setting.NumericSettingRange.ints;

/** Defines the broker settings for mirrors, which copy topics from another cluster. */
public final class MirrorSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.MIRRORS);

    public static final Setting<String> MIRROR_CONFIG_DIR = ROWS.broker("mirror.config.dir", text("a directory"))
            .described("The directory with the client.properties files that mirrors name with --from-config. Every"
                    + " broker needs the same files.");

    public static final Setting<Integer> MIRROR_OFFSETS_INTERVAL = ROWS.broker(
                    "mirror.offsets.interval.ms", ints(100, 3_600_000))
            .byDefault(5_000)
            .described("How often a mirror copies the committed offsets of groups.");

    public static final Setting<Integer> MIRROR_TOPICS_INTERVAL = ROWS.broker(
                    "mirror.topics.interval.ms", ints(100, 3_600_000))
            .byDefault(30_000)
            .described("How often a mirror looks for new topics, new partitions and changed settings.");

    public static final Setting<Integer> MIRROR_DELETION_DELAY = ROWS.broker(
                    "mirror.deletion.delay.max.ms", ints(0, 7 * SettingSectionBuilder.DAY_MS))
            .byDefault(3_600_000)
            .described("For how long a mirror may delay the deletion or compaction of records that a group would read"
                    + " again after a failover. 0 delays nothing.");

    private MirrorSettingTable() {}
}
