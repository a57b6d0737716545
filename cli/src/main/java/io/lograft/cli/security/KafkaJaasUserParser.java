package io.lograft.cli.security;

import io.lograft.access.Names;
import io.lograft.broker.text.JaasEntry;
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

    private static final Pattern COMPOSE_FILE = Pattern.compile("(?m)^(services|configs):");
    /** A JAAS file within a Compose file, as the content of a config or in a command. */
    private static final Pattern EMBEDDED_SECTION = Pattern.compile(
            "(?m)^\\h*\\w[\\w.-]*\\s*\\{(?=[^}]*LoginModule)(?:\"(?:[^\"\\\\]|\\\\.)*+\"|\\$\\{[^}]*}|[^}])*+}\\s*;?");

    private static final Pattern USER_OPTION = Pattern.compile("(?<=\\s)user_([^\\s=]+)\\s*=\\s*\\\\?\"");
    private static final Pattern COMMENT = Pattern.compile("(?m)(^|\\s)([#!]|//).*|(?s:/\\*.*?\\*/)");
    private static final Pattern JAAS_SECTION = Pattern.compile("(?m)^\\s*\\w[\\w.-]*\\s*\\{");

    private final SortedMap<String, String> passwords = new TreeMap<>();

    private KafkaJaasUserParser() {}

    /** The passwords by user. Throws IllegalArgumentException, which quotes no password. */
    static SortedMap<String, String> in(String text) {
        KafkaJaasUserParser users = new KafkaJaasUserParser();
        boolean isCompose = COMPOSE_FILE.matcher(text).find();
        if (!isCompose && JAAS_SECTION.matcher(text).find()) {
            users.addJaas(text);
        } else {
            KafkaBrokerConfigFileParser.in(text, JaasEntry::isSetting).forEach(users::addJaasSetting);
            users.addBitnamis(lists(text, BITNAMI_USERS), lists(text, BITNAMI_PASSWORDS));
        }
        if (isCompose) {
            EMBEDDED_SECTION
                    .matcher(text)
                    .results()
                    .forEach(section -> users.addJaas(KafkaBrokerConfigFileParser.asInCompose(section.group())));
            users.checkNoneIsLeftOut(text);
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
     * Throws if the text has a user that was not parsed, because YAML and shells allow more syntax than this class
     * reads.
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
        JaasEntry.parse(text).forEach(entry -> entry.passwords().forEach(this::add));
    }

    private void addJaasSetting(Map.Entry<String, String> setting) {
        try {
            addJaas(setting.getValue());
        } catch (IllegalArgumentException unusable) {
            throw new IllegalArgumentException(setting.getKey() + ": " + unusable.getMessage(), unusable);
        }
    }

    /** A list for each service that has the variable. Bitnami's image splits at commas, semicolons and spaces. */
    private static List<List<String>> lists(String text, String variable) {
        return KafkaBrokerConfigFileParser.in(text, variable::equals).stream()
                .map(setting -> Stream.of(setting.getValue().split("[,;\\s]+", -1))
                        .filter(word -> !word.isEmpty())
                        .toList())
                .toList();
    }

    private void addBitnamis(List<List<String>> names, List<List<String>> secrets) {
        if (Stream.concat(names.stream(), secrets.stream())
                .flatMap(List::stream)
                .anyMatch(word -> word.contains("${"))) {
            throw new IllegalArgumentException(BITNAMI_USERS + " or " + BITNAMI_PASSWORDS
                    + " has a placeholder like ${NAME}. Write the values themselves");
        }
        if (!sizes(names).equals(sizes(secrets))) {
            throw new IllegalArgumentException(BITNAMI_PASSWORDS + " must have one password for each user in "
                    + BITNAMI_USERS + ". Commas, semicolons and spaces separate them");
        }
        for (int service = 0; service < names.size(); service++) {
            for (int i = 0; i < names.get(service).size(); i++) {
                add(names.get(service).get(i), secrets.get(service).get(i));
            }
        }
    }

    private static List<Integer> sizes(List<List<String>> lists) {
        return lists.stream().map(List::size).toList();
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
