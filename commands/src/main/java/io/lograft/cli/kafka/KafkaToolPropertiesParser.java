package io.lograft.cli.kafka;

import io.lograft.model.PropertiesText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads settings as Kafka's tools take them: from a properties file, and as {@code KEY=VALUE} words. Pure. */
final class KafkaToolPropertiesParser {
    private KafkaToolPropertiesParser() {}

    /** The settings of a properties file. */
    static Map<String, String> ofFile(String file, KafkaToolLookups lookups) {
        return ofText(lookups.read(file), file);
    }

    /** Parses the text of a properties file. The file name is for error messages. */
    static Map<String, String> ofText(String text, String file) {
        try {
            return PropertiesText.parse(text);
        } catch (IllegalArgumentException e) {
            throw new KafkaToolUsageException(file + " is not a properties file: " + e.getMessage());
        }
    }

    /** Parses {@code KEY=VALUE} arguments. A later one overrides an earlier one. */
    static Map<String, String> ofWords(List<String> words) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals < 1) {
                throw new KafkaToolUsageException("'" + word + "' is not KEY=VALUE");
            }
            settings.put(word.substring(0, equals).strip(), word.substring(equals + 1));
        }
        return settings;
    }

    /** Takes a setting that is true or false out of the map. */
    static boolean takeFlag(Map<String, String> settings, String name, boolean otherwise) {
        String value = settings.remove(name);
        if (value != null && !value.strip().matches("(?i)true|false")) {
            throw new KafkaToolUsageException(name + "=" + value + " is neither true nor false");
        }
        return value == null ? otherwise : Boolean.parseBoolean(value.strip());
    }
}
