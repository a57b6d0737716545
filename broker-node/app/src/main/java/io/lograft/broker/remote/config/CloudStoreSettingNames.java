package io.lograft.broker.remote.config;

import io.lograft.metadata.setting.RemoteStorageSettingTable;

/**
 * The names by which error messages refer to an object store's settings. They differ by caller: a broker has
 * configuration keys such as {@code remote.storage.url}, and a CLI command has options.
 *
 * @param url the name of the setting that holds the store's URL
 * @param prefix the common beginning of all other names
 */
public record CloudStoreSettingNames(String url, String prefix) {
    public static final CloudStoreSettingNames BROKER =
            new CloudStoreSettingNames(RemoteStorageSettingTable.REMOTE_URL.key(), "remote.storage.");

    /** Returns the full name of a setting such as {@code region}. */
    public String of(String setting) {
        return prefix + setting;
    }
}
