package io.lograft.broker.log.config;

import io.lograft.metadata.setting.RemoteStorageSettingTable;
import java.time.Duration;
import java.util.Map;

/**
 * How long a topic's deletions may wait, so that a restore finds the records that its groups and queues need.
 *
 * @param holdMs how long deleted records may stay for a restore point; 0 for a topic that uploads none
 * @param unreadUntilMs until this time after a restore, retention keeps what the groups and queues have not read
 */
public record RestoreHoldConfig(long holdMs, long unreadUntilMs) {
    public static final RestoreHoldConfig NONE = new RestoreHoldConfig(0, 0);

    /** How long {@code retention.bytes} waits for uploads that are stuck. It protects the disk, so this is short. */
    public static final long SIZE_WAIT_MS = 60_000;

    /** How long readers get after a restore. A nightly job has run by then. */
    private static final long UNREAD_MS = Duration.ofDays(1).toMillis();

    /** {@code resumedMs} is the time of the topic's last restore, or 0. */
    public static RestoreHoldConfig of(Map<String, String> topic, long resumedMs) {
        long holdMs = RemoteStorageSettingTable.RESTORE_HOLD
                .ofTopic(topic)
                .orElse(RemoteStorageSettingTable.RESTORE_HOLD_DEFAULT_MS);
        boolean uploads = TopicTieredStorageConfig.of(topic).mode() == TopicTieredStorageConfig.Mode.COPY;
        return new RestoreHoldConfig(uploads ? holdMs : 0, holdMs > 0 && resumedMs > 0 ? resumedMs + UNREAD_MS : 0);
    }

    public boolean keepsUnread(long wallMs) {
        return unreadUntilMs > 0 && wallMs < unreadUntilMs;
    }
}
