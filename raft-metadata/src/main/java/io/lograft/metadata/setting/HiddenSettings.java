package io.lograft.metadata.setting;

import java.util.List;

/**
 * The broker settings that an operator has no reason to choose. They work like any other, but the reference leaves them
 * out, and a broker describes one only if it is set.
 */
public final class HiddenSettings {
    private static final List<Setting<?>> ALL = List.of(
            HealthSettingTable.STALL,
            MirrorSettingTable.MIRROR_OFFSETS_INTERVAL,
            MirrorSettingTable.MIRROR_TOPICS_INTERVAL,
            NetworkSettingTable.THREADS_PER_POOL,
            ProducedRecordSettingTable.MESSAGE_BYTES_EXCESS,
            QuorumSettingTable.ELECTION_TIMEOUT_MAX,
            QuorumSettingTable.SNAPSHOT_ENTRIES,
            ReplicationSettingTable.DISCONNECT_GRACE,
            StorageSettingTable.SCRUB_INTERVAL_MS);

    private HiddenSettings() {}

    public static boolean has(String key) {
        return ALL.stream().anyMatch(setting -> setting.key().equals(key));
    }
}
