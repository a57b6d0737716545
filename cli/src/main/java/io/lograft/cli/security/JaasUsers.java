package io.lograft.cli.security;

import io.lograft.access.Names;
import io.lograft.broker.text.JaasEntry;
import io.lograft.model.SettingsText;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the users of PLAIN in a Kafka broker's JAAS file, its {@code server.properties} or its variables. Pure. */
final class JaasUsers {
    /** Bitnami's chart has the second kind in its ConfigMap, the same in every installation. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{.*}|^(\\w+-)?password-placeholder(-[0-9]+)?$");

    private static final Pattern VARIABLE = Pattern.compile("(?m)^[ \\t]*(?:export[ \\t]+)?(KAFKA_\\w+=)(.*)");

    private JaasUsers() {}

    /** The passwords by user. Throws IllegalArgumentException, which quotes no password. */
    static SortedMap<String, String> in(String text) {
        SortedMap<String, String> passwords = new TreeMap<>();
        for (JaasEntry entry : entries(text)) {
            entry.passwords().forEach((user, password) -> {
                check(user, password);
                if (!passwords.computeIfAbsent(user, first -> password).equals(password)) {
                    throw new IllegalArgumentException(
                            user + " has different passwords in two entries, and can have only one here");
                }
            });
        }
        if (passwords.isEmpty()) {
            throw new IllegalArgumentException("it has no PlainLoginModule with options like user_alice=\"secret\"."
                    + " Kafka keeps only hashes of its SCRAM users, so add those with \"lograft security user add\"");
        }
        return passwords;
    }

    private static List<JaasEntry> entries(String text) {
        boolean isJaasFile =
                Pattern.compile("(?m)^\\s*[\\w.-]+\\s*\\{").matcher(text).find();
        if (isJaasFile) {
            return JaasEntry.parse(text);
        }
        return SettingsText.properties(VARIABLE.matcher(text).replaceAll(JaasUsers::asProperty)).entrySet().stream()
                .filter(setting -> JaasEntry.isSetting(setting.getKey()))
                .flatMap(setting -> entriesOf(setting).stream())
                .toList();
    }

    /** In a variable, a backslash escapes only within double quotes, or at the end of the line. */
    private static String asProperty(MatchResult variable) {
        String value = variable.group(2);
        return Matcher.quoteReplacement(
                variable.group(1) + (value.startsWith("\"") ? value : value.replaceAll("\\\\(?!$)", "$0$0")));
    }

    private static List<JaasEntry> entriesOf(Map.Entry<String, String> setting) {
        try {
            // A file of variables may have the whole value in quotes.
            return JaasEntry.parse(setting.getValue().strip().replaceFirst("(?s)^(['\"])(.*)\\1$", "$2"));
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(setting.getKey() + ": " + malformed.getMessage(), malformed);
        }
    }

    private static void check(String user, String password) {
        if (Names.checkUser(user).contains(":")) {
            throw new IllegalArgumentException("the name " + user + " contains a colon");
        }
        if (password.isEmpty() || PLACEHOLDER.matcher(password).find()) {
            throw new IllegalArgumentException(
                    "the password of " + user
                            + " is empty, or has a placeholder like ${NAME} or password-placeholder-0; write the password itself");
        }
    }
}
