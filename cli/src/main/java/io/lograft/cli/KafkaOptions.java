package io.lograft.cli;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Takes from {@code KAFKA_OPTS} where the files of JAAS and Kerberos are, as Kafka's scripts are told that way. The other
 * options are for Kafka's JVM, and may name agents and classes that are not here.
 */
public final class KafkaOptions {
    private static final Pattern ABOUT_SIGNING_IN = Pattern.compile(
            "(?<!\\S)-D(java\\.security\\.auth\\.login\\.config|(?:java|sun)\\.security\\.krb5\\.[\\w.]+)=(\\S+)");

    private KafkaOptions() {}

    /** Sets them as system properties, unless the JVM was started with them. */
    public static void apply(Map<String, String> environment) {
        properties(environment.getOrDefault("KAFKA_OPTS", "")).forEach(System.getProperties()::putIfAbsent);
    }

    static Map<String, String> properties(String options) {
        Map<String, String> properties = new TreeMap<>();
        ABOUT_SIGNING_IN.matcher(options).results().forEach(option -> properties.put(option.group(1), option.group(2)));
        return properties;
    }
}
