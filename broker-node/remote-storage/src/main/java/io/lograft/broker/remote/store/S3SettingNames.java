package io.lograft.broker.remote.store;

/**
 * The names that error messages give to the settings of an object store. A broker has settings, and a command has
 * options in their place.
 *
 * @param url the name of the store's URL
 * @param prefix the common beginning of all other names
 */
public record S3SettingNames(String url, String prefix) {
    public static final S3SettingNames BROKER = new S3SettingNames("remote.storage.url", "remote.storage.");

    /** Returns the full name of a setting such as {@code region}. */
    public String of(String setting) {
        return prefix + setting;
    }
}
