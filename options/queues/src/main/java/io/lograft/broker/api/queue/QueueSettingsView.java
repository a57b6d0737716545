package io.lograft.broker.api.queue;

import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and checks the settings of queues and their topics, from this broker's metadata and configuration. Thread-safe.
 */
public record QueueSettingsView(ClusterState state, EffectiveSettingResolver sources) {
    private static final long FOR_EVER = -1;

    /** All settings of the queue, with this broker's defaults. */
    Map<String, String> settings(ClusterImage image, String queue) {
        return EffectiveSettingResolver.values(sources.groupLayers(image, queue));
    }

    /** Returns the topic's retention time, or -1 if it deletes nothing by age or does not exist. */
    long retentionMs(Optional<TopicImage> topic) {
        Map<String, String> settings = topic.map(
                        found -> EffectiveSettingResolver.values(sources.topicLayers(state.image(), found)))
                .orElse(Map.of());
        String retention = settings.get(RetentionSettingTable.RETENTION_MS.topicKey());
        String cleanup = settings.getOrDefault(RetentionSettingTable.CLEANUP_POLICY.topicKey(), "");
        return retention != null && cleanup.contains("delete") ? Long.parseLong(retention) : FOR_EVER;
    }

    /**
     * Throws if a retry backoff is longer than a topic's retention. Malformed values are left for the controller to
     * reject.
     */
    void checkBackoffs(Map<String, String> settings, List<String> topics) {
        for (String topic : topics) {
            long retentionMs = retentionMs(state.image().topic(topic));
            for (Setting<Integer> setting :
                    List.of(QueueSettingTable.SHARE_BACKOFF, QueueSettingTable.SHARE_BACKOFF_MAX)) {
                String key = setting.key();
                String pause = setting.plainIfUnderstood(settings.getOrDefault(key, ""));
                if (retentionMs != FOR_EVER && pause.matches("[0-9]{1,18}") && Long.parseLong(pause) > retentionMs) {
                    throw GrpcErrors.exception(
                            ErrorCode.INVALID_CONFIG,
                            key + "=" + pause + " is longer than the retention.ms of topic '" + topic + "', "
                                    + retentionMs + ", so a record could be deleted while it waits");
                }
            }
        }
    }

    /**
     * Throws if this broker's metadata is older than the client's. Otherwise a queue could start with the default
     * settings.
     */
    void requireMetadataIndex(long metadataIndex) {
        long own = state.image().index();
        if (own < metadataIndex) {
            throw GrpcErrors.exception(
                    ErrorCode.BUSY, "this broker has metadata up to " + own + ", and not yet " + metadataIndex);
        }
    }
}
