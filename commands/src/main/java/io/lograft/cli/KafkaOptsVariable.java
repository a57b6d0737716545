package io.lograft.cli;

import io.lograft.model.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Reads the JAAS and Kerberos system properties from the environment variable {@code KAFKA_OPTS}, as Kafka's scripts
 * do. Its other options are ignored, because they may name agents and classes that only Kafka's JVM has.
 */
public final class KafkaOptsVariable {
    private static final String VARIABLE = "KAFKA_OPTS";
    private static final String JAAS_FILE = "java.security.auth.login.config";
    private static final Pattern OPTION_NAME = Pattern.compile("(?<![^\\s\"'])-[^\\s=\"']+");
    private static final Pattern AUTHENTICATION_OPTION = Pattern.compile(
            "(?<![^\\s\"'])-D(java\\.security\\.auth\\.login\\.config|(?:java|sun)\\.security\\.krb5\\.[\\w.]+)=[\"']?([^\\s\"']+)");

    private KafkaOptsVariable() {}

    /** Sets the JAAS and Kerberos system properties, unless the JVM was started with them. */
    public static void applyToCommand(Map<String, String> environment) {
        properties(environment.getOrDefault(VARIABLE, "")).forEach(System.getProperties()::putIfAbsent);
    }

    /** Sets the Kerberos system properties, unless they are set already. A broker does not read the JAAS file. */
    public static void applyToBroker(Map<String, String> environment) {
        Map<String, String> properties = properties(environment.getOrDefault(VARIABLE, ""));
        properties.remove(JAAS_FILE);
        properties.forEach(System.getProperties()::putIfAbsent);
    }

    /** Returns a note that lists the ignored options. It omits their values, which may be passwords. */
    public static List<String> notesOfCommand(Map<String, String> environment) {
        String rest = AUTHENTICATION_OPTION
                .matcher(environment.getOrDefault(VARIABLE, ""))
                .replaceAll("");
        List<String> names =
                OPTION_NAME.matcher(rest).results().map(MatchResult::group).toList();
        return names.isEmpty()
                ? List.of()
                : List.of("ignored in KAFKA_OPTS: " + String.join(", ", names)
                        + "; options for Lograft's JVM go into LOGRAFT_JAVA_OPTS");
    }

    public static List<String> notesOfBroker(Map<String, String> environment) {
        List<String> notes = new ArrayList<>(notesOfCommand(environment));
        Optional.ofNullable(properties(environment.getOrDefault(VARIABLE, "")).get(JAAS_FILE))
                .ifPresent(file -> notes.add("the JAAS file of KAFKA_OPTS is not read; for its users, run \""
                        + ShellCommand.lograft("security user import").argument(file) + "\""));
        return notes;
    }

    static Map<String, String> properties(String options) {
        Map<String, String> properties = new TreeMap<>();
        AUTHENTICATION_OPTION
                .matcher(options)
                .results()
                .forEach(option -> properties.put(option.group(1), option.group(2)));
        return properties;
    }
}
