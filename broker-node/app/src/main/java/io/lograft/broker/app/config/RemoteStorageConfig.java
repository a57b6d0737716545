package io.lograft.broker.app.config;

import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.remote.config.CloudStoreSettingNames;
import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import java.util.Map;
import java.util.Optional;

/**
 * The broker's configuration of its remote store, and of the topics that use it.
 *
 * @param url empty if this broker has no remote storage
 * @param tier the default local retention of topics
 * @param newTopicSettings the settings that a new topic gets unless its creator sets the same key
 */
public record RemoteStorageConfig(
        Optional<String> url,
        CloudStoreSettings cloud,
        TopicTieredStorageConfig tier,
        Map<String, String> newTopicSettings) {

    static RemoteStorageConfig read(BrokerConfigValues values) throws ConfigException {
        Optional<String> url = values.optional(RemoteStorageSettingTable.REMOTE_URL);
        CloudStoreSettings cloud = new CloudStoreSettings(
                values.optional(RemoteStorageSettingTable.REMOTE_ENDPOINT),
                values.optional(RemoteStorageSettingTable.REMOTE_REGION),
                values.optional(RemoteStorageSettingTable.REMOTE_CREDENTIALS),
                values.optional(RemoteStorageSettingTable.REMOTE_ADDRESSING).equals(Optional.of("virtual")),
                values.optional(RemoteStorageSettingTable.REMOTE_PROXY),
                CloudStoreSettingNames.BROKER);
        Optional<String> fault = url.flatMap(cloud::faultWith);
        if (fault.isPresent()) {
            throw new ConfigException(fault.get());
        }
        return new RemoteStorageConfig(
                url,
                cloud,
                TopicTieredStorageConfig.ofBroker(
                        values.value(RemoteStorageSettingTable.LOCAL_RETENTION_MS),
                        values.value(RemoteStorageSettingTable.LOCAL_RETENTION_BYTES)),
                newTopicSettings(values));
    }

    private static Map<String, String> newTopicSettings(BrokerConfigValues values) throws ConfigException {
        boolean tiers = values.value(RemoteStorageSettingTable.TIERS_NEW_TOPICS);
        values.require(
                !tiers || values.optional(RemoteStorageSettingTable.REMOTE_URL).isPresent(),
                RemoteStorageSettingTable.TIERS_NEW_TOPICS,
                "false, unless " + RemoteStorageSettingTable.REMOTE_URL.key() + " is set");
        return tiers ? Map.of(RemoteStorageSettingTable.REMOTE_STORAGE.topicKey(), "true") : Map.of();
    }
}
