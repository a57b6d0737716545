package io.lograft.broker.app.config;

import io.lograft.metadata.setting.StorageSettingTable;
import java.util.Optional;

/** Warns of the settings that a broker accepts, but that do not do what their author expects. Pure. */
public final class IneffectiveSettings {
    private IneffectiveSettings() {}

    static boolean has(String key, String text) {
        return warning(key, text).isPresent();
    }

    /** Returns the end of a sentence that begins with the setting's name. */
    public static Optional<String> warning(String key, String text) {
        String value = text.strip();
        if (key.equals("kafka.produce.gather.ms")) {
            return Optional.of("has no effect; remove it");
        }
        if ((key.equals("log.cleaner.enable") && !value.matches("(?i)true|"))
                || (key.equals("log.cleaner.threads") && !value.matches("[1-9][0-9]*|"))) {
            return Optional.of("is ignored, because compaction cannot be turned off; to keep all records of"
                    + " a topic, remove compact from its cleanup.policy");
        }
        if (key.equals(StorageSettingTable.SCRUB_BYTES_PER_SECOND.key())
                && StorageSettingTable.SCRUB_BYTES_PER_SECOND
                        .plainIfUnderstood(value)
                        .equals("0")) {
            return Optional.of("is 0, but the scrub cannot be turned off; it runs at the default rate");
        }
        return Optional.empty();
    }
}
