package io.lograft.cli.security;

import io.lograft.access.Names;
import io.lograft.broker.text.JaasEntry;
import io.lograft.broker.text.SettingValueChecks;
import io.lograft.model.PropertiesText;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Extracts user names and passwords from a Kafka broker's JAAS file or settings, for {@code security user import}. It
 * reads SASL/PLAIN entries and the variables of Bitnami's container image. It does no I/O, and an instance is used only
 * once.
 */
final class KafkaJaasUserParser {
    private static final String BITNAMI_USERS = "KAFKA_CLIENT_USERS";
    private static final String BITNAMI_PASSWORDS = "KAFKA_CLIENT_PASSWORDS";

    /** Bitnami's chart has the second kind in its ConfigMap, the same in every installation. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{.*}|^(\\w+-)?password-placeholder(-[0-9]+)?$");

    private static final Pattern USER_OPTION = Pattern.compile("(?<=\\s)user_([^\\s=]+)\\s*=\\s*\\\\?\"");
    private static final Pattern COMMENT = Pattern.compile("(?m)(^|\\s)([#!]|//).*|(?s:/\\*.*?\\*/)");

    private final SortedMap<String, String> passwords = new TreeMap<>();

    private KafkaJaasUserParser() {}

    /**
     * Returns the passwords by user. The ending of the file's name says which format it has. Throws
     * IllegalArgumentException, which quotes no password.
     */
    static SortedMap<String, String> in(String fileName, String text) {
        KafkaJaasUserParser users = new KafkaJaasUserParser();
        if (fileName.matches("(?is).*\\.ya?ml")) {
            ComposeEnvironments.in(text).forEach(users::addVariables);
            users.checkNoneIsLeftOut(text);
        } else if (fileName.matches("(?is).*\\.properties")) {
            users.addJaasSettings(PropertiesText.parse(text));
        } else {
            users.addJaasFile(text);
        }
        if (users.passwords.isEmpty()) {
            throw new IllegalArgumentException(
                    "it has no PlainLoginModule with options like user_alice=\"secret\", and no "
                            + BITNAMI_USERS + ". Kafka keeps only hashes of its SCRAM users, so add those with"
                            + " \"lograft security user add\"");
        }
        return users.passwords;
    }

    /**
     * Throws if the text has a user that was not parsed, such as one in a command or in a config.
     */
    private void checkNoneIsLeftOut(String text) {
        List<String> missing = USER_OPTION
                .matcher(COMMENT.matcher(text).replaceAll(" "))
                .results()
                .map(option -> option.group(1))
                .filter(user -> !passwords.containsKey(user))
                .distinct()
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(
                    "the users " + String.join(", ", missing)
                            + " are in no PlainLoginModule that this command can read. Copy the entries that you need into a JAAS file");
        }
    }

    private void addJaas(String text) {
        JaasEntry.parse(text).forEach(this::addEntry);
    }

    private void addJaasFile(String text) {
        List<JaasEntry> entries;
        try {
            entries = JaasEntry.parse(text);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    malformed.getMessage() + " It was read as a JAAS file, because its name does not end with"
                            + " .properties, .yaml or .yml",
                    malformed);
        }
        entries.forEach(this::addEntry);
    }

    /** JAAS takes a no-break space for a letter, so the user after it would be left out. */
    private void addEntry(JaasEntry entry) {
        if (entry.options().keySet().stream().anyMatch(name -> name.indexOf('\u00a0') >= 0)) {
            throw new IllegalArgumentException("it has a no-break space in a JAAS entry; replace it with a space");
        }
        entry.passwords().forEach(this::add);
    }

    private void addJaasSettings(Map<String, String> settings) {
        settings.forEach((name, value) -> {
            try {
                if (JaasEntry.isSetting(name)) {
                    // Kafka's images write a variable into a properties file, where a backslash joins two lines.
                    addJaas(value.replace("\\\n", ""));
                }
            } catch (IllegalArgumentException unusable) {
                throw new IllegalArgumentException(name + ": " + unusable.getMessage(), unusable);
            }
        });
    }

    private void addVariables(Map<String, String> variables) {
        addJaasSettings(variables);
        List<String> names = words(variables, BITNAMI_USERS);
        List<String> secrets = words(variables, BITNAMI_PASSWORDS);
        if (names.size() != secrets.size()) {
            throw new IllegalArgumentException(BITNAMI_PASSWORDS + " must have one password for each user in "
                    + BITNAMI_USERS + ". Commas, semicolons and spaces separate them");
        }
        for (int i = 0; i < names.size(); i++) {
            add(names.get(i), secrets.get(i));
        }
    }

    /** Bitnami's image splits at commas, semicolons and spaces. */
    private static List<String> words(Map<String, String> variables, String name) {
        String value = variables.getOrDefault(name, "");
        if (value.contains("${")) {
            throw new IllegalArgumentException(name + " has a placeholder like ${NAME}. Write the values themselves");
        }
        SettingValueChecks.faultOfQuotes(value).ifPresent(fault -> {
            throw new IllegalArgumentException(name + ": " + fault);
        });
        return Stream.of(value.split("[,;\\s]+", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    private void add(String user, String password) {
        if (Names.checkUser(user).contains(":")) {
            throw new IllegalArgumentException("the name " + user + " contains a colon");
        }
        if (password.isEmpty() || PLACEHOLDER.matcher(password).find()) {
            throw new IllegalArgumentException(
                    "the password of " + user + " is empty, or has a placeholder like ${NAME}"
                            + " or password-placeholder-0. Write the password itself");
        }
        if (!passwords.computeIfAbsent(user, first -> password).equals(password)) {
            throw new IllegalArgumentException(
                    user + " has different passwords in two entries, and can have only one here");
        }
    }
}
