package io.lograft.broker.app.config;

import io.lograft.metadata.setting.MirrorSettingTable;
import java.time.Duration;
import java.util.Optional;

/**
 * The broker's configuration for mirrors, which copy topics from other clusters.
 *
 * @param directory holds the files with the source clusters' credentials; empty for none
 */
public record MirrorConfig(
        Optional<String> directory, Duration offsetsInterval, Duration topicsInterval, Duration deletionDelay) {

    static MirrorConfig of(BrokerConfigValues values) throws ConfigException {
        return new MirrorConfig(
                values.optional(MirrorSettingTable.MIRROR_CONFIG_DIR),
                Duration.ofMillis(values.value(MirrorSettingTable.MIRROR_OFFSETS_INTERVAL)),
                Duration.ofMillis(values.value(MirrorSettingTable.MIRROR_TOPICS_INTERVAL)),
                Duration.ofMillis(values.value(MirrorSettingTable.MIRROR_DELETION_DELAY)));
    }
}
