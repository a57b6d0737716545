package io.lograft.broker.log.config;

import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.Deletion;
import java.util.Map;

/**
 * A topic's tiered storage settings.
 *
 * @param localMs {@code local.retention.ms}
 * @param localBytes {@code local.retention.bytes}
 * @param uploadIntervalMs {@code remote.upload.interval.ms}
 */
public record TopicTieredStorageConfig(Mode mode, long localMs, long localBytes, long uploadIntervalMs) {
    /** The value that makes the local retention equal to the partition's total retention. */
    public static final long AS_WHOLE = -2;

    /** The documented defaults. */
    public static final TopicTieredStorageConfig DEFAULTS =
            new TopicTieredStorageConfig(Mode.KEEP, AS_WHOLE, AS_WHOLE, 900_000);

    /** What happens to a partition's objects. */
    public enum Mode {
        /** New records are uploaded. */
        COPY,
        /** Nothing is uploaded, and objects stay until they expire. A topic that has none is an ordinary one. */
        KEEP,
        /** Nothing is uploaded, and objects are deleted. */
        DISCARD
    }

    /** From a topic's settings, which the quorum has checked. */
    public static TopicTieredStorageConfig of(Map<String, String> topic) {
        return DEFAULTS.with(topic);
    }

    /** A broker's local retention, for topics that have none of their own. */
    public static TopicTieredStorageConfig ofBroker(long localMs, long localBytes) {
        return new TopicTieredStorageConfig(DEFAULTS.mode, localMs, localBytes, DEFAULTS.uploadIntervalMs);
    }

    /** A topic's settings over the broker's. The mode depends on the topic alone, so all brokers agree on it. */
    public TopicTieredStorageConfig with(Map<String, String> topic) {
        boolean isEnabled =
                RemoteStorageSettingTable.REMOTE_STORAGE.ofTopic(topic).orElse(false);
        boolean isPaused =
                RemoteStorageSettingTable.REMOTE_COPY_DISABLED.ofTopic(topic).orElse(false);
        boolean deletes = RemoteStorageSettingTable.REMOTE_DELETE_ON_DISABLE
                .ofTopic(topic)
                .orElse(false);
        Mode enabled = isPaused ? Mode.KEEP : Mode.COPY;
        Mode disabled = deletes ? Mode.DISCARD : Mode.KEEP;
        return new TopicTieredStorageConfig(
                isEnabled ? enabled : disabled,
                RemoteStorageSettingTable.LOCAL_RETENTION_MS.ofTopic(topic).orElse(localMs),
                RemoteStorageSettingTable.LOCAL_RETENTION_BYTES.ofTopic(topic).orElse(localBytes),
                RemoteStorageSettingTable.REMOTE_UPLOAD_INTERVAL.ofTopic(topic).orElse(uploadIntervalMs));
    }

    /** Returns these settings as they apply under that policy: while it is paused, no objects are discarded. */
    public TopicTieredStorageConfig under(CleanupConfig cleanup) {
        return mode == Mode.DISCARD && !cleanup.allows(Deletion.OBJECTS)
                ? new TopicTieredStorageConfig(Mode.KEEP, localMs, localBytes, uploadIntervalMs)
                : this;
    }

    /** How long uploaded segments stay on the brokers. */
    public RetentionConfig localRetention(CleanupConfig cleanup) {
        RetentionConfig whole = cleanup.deletes() ? cleanup.retention() : new RetentionConfig(-1, -1);
        return new RetentionConfig(
                localMs == AS_WHOLE ? whole.ms() : localMs, localBytes == AS_WHOLE ? whole.bytes() : localBytes);
    }
}
