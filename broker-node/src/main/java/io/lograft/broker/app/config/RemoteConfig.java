package io.lograft.broker.app.config;

import io.lograft.metadata.setting.SettingTable;
import java.time.Duration;
import java.util.Optional;

/**
 * Remote storage.
 *
 * @param url empty if this broker has none
 * @param cacheBytes empty to derive it from the heap
 * @param deleteDelay how long the objects of a deleted topic are kept
 */
public record RemoteConfig(
        Optional<String> url, Optional<Long> cacheBytes, long uploadBytesPerSecond, Duration deleteDelay) {

    static RemoteConfig read(ConfigValues values) throws ConfigException {
        return new RemoteConfig(
                values.optional(SettingTable.REMOTE_URL),
                values.optional(SettingTable.REMOTE_CACHE_BYTES),
                values.optional(SettingTable.REMOTE_UPLOAD_RATE).orElse(Long.MAX_VALUE),
                values.value(SettingTable.REMOTE_DELETE_DELAY));
    }
}
