package io.lograft.broker.app.config;

import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.broker.budget.SimpleApiLimits;
import io.lograft.metadata.control.SettingLayers;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import java.time.Duration;

/** The limits and rates of a broker that operators can change while it runs, as they apply now. Pure. */
public record RunTimeLimits(
        ConnectionLimitsConfig connections,
        SimpleApiLimits simpleApi,
        long compactionBytesPerSecond,
        long moveBytesPerSecond,
        long scrubBytesPerSecond,
        long uploadBytesPerSecond,
        long downloadBytesPerSecond,
        Duration producerExpiry) {
    /** Puts the values in the metadata on top of those that the broker was started with. */
    public static RunTimeLimits of(BrokerConfig started, ClusterImage image) {
        SettingLayers layers = new SettingLayers(image, started.brokerId());
        LogMaintenanceConfig maintenance = started.storage().maintenance();
        return new RunTimeLimits(
                connections(started.network().connections(), layers),
                simpleApi(started.simpleApi(), layers),
                layers.override(RetentionSettingTable.CLEANER_BYTES_PER_SECOND)
                        .orElse(maintenance.cleaner().bytesPerSecondMax()),
                layers.override(StorageSettingTable.MOVE_BYTES_PER_SECOND).orElse(maintenance.moveBytesPerSecond()),
                layers.override(StorageSettingTable.SCRUB_BYTES_PER_SECOND)
                        .orElse(maintenance.scrub().bytesPerSecond()),
                layers.override(RemoteStorageSettingTable.REMOTE_UPLOAD_RATE)
                        .orElse(started.remote().uploadBytesPerSecond()),
                layers.override(RemoteStorageSettingTable.REMOTE_DOWNLOAD_RATE)
                        .orElse(started.remote().downloadBytesPerSecond()),
                layers.override(ProducedRecordSettingTable.PRODUCER_EXPIRY)
                        .orElse(started.storage().log().producerExpiry()));
    }

    private static ConnectionLimitsConfig connections(ConnectionLimitsConfig started, SettingLayers layers) {
        return new ConnectionLimitsConfig(
                layers.override(NetworkSettingTable.CONNECTIONS_MAX).orElse(started.clientsMax()),
                layers.override(NetworkSettingTable.CONNECTIONS_PER_IP).orElse(started.perAddressMax()),
                // The quorum has accepted only IP addresses, so this looks up no name.
                layers.override(BrokerConfigKeys.CONNECTIONS_PER_IP_OVERRIDES).orElse(started.overrides()),
                layers.override(NetworkSettingTable.CONNECTION_RATE_MAX).orElse(started.perSecondMax()),
                started.idleMax(),
                started.failedAuthenticationDelay());
    }

    private static SimpleApiLimits simpleApi(SimpleApiLimits started, SettingLayers layers) {
        return new SimpleApiLimits(
                layers.override(NetworkSettingTable.PUBLISH_STREAMS_MAX).orElse(started.publishStreams()),
                layers.override(NetworkSettingTable.SUBSCRIBE_STREAMS_MAX).orElse(started.subscribeStreams()),
                layers.override(NetworkSettingTable.PUBLISH_CALLS_MAX).orElse(started.publishCalls()),
                layers.override(NetworkSettingTable.FETCH_CALLS_MAX).orElse(started.fetchCalls()));
    }
}
