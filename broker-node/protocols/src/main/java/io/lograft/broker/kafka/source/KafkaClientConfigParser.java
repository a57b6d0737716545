package io.lograft.broker.kafka.source;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.setting.SecuritySettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.SettingsText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.SaslConfigs;

/**
 * Parses the client config file of a mirror's source into the settings of Kafka's Java client. Accepts the formats of
 * Java, librdkafka, kcat and MirrorMaker. Pure.
 */
public final class KafkaClientConfigParser {
    static final String SERVERS = "bootstrap.servers";
    static final String PROTOCOL = "security.protocol";
    static final String MECHANISM = "sasl.mechanism";
    static final String JAAS = "sasl.jaas.config";
    static final String TOKEN_URL = "sasl.oauthbearer.token.endpoint.url";

    /** librdkafka has the same key as a broker. */
    private static final String KEYTAB = SecuritySettingTable.KERBEROS_KEYTAB.key();

    private static final String CONSUMER = "consumer.";
    private static final String HANDLER = "sasl.login.callback.handler.class";
    private static final String SECURITY = "org.apache.kafka.common.security.";
    private static final String OAUTH_HANDLER = SECURITY + "oauthbearer.OAuthBearerLoginCallbackHandler";
    private static final String OAUTH_HANDLER_OF_KAFKA_3 =
            SECURITY + "oauthbearer.secured.OAuthBearerLoginCallbackHandler";

    /** The keys of librdkafka that Java has under another name. */
    private static final Map<String, String> SYNONYMS = Map.of(
            "metadata.broker.list", SERVERS,
            "sasl.mechanisms", MECHANISM,
            "ssl.ca.pem", "ssl.truststore.certificates",
            "ssl.certificate.pem", "ssl.keystore.certificate.chain",
            "ssl.key.pem", "ssl.keystore.key");

    /** Only librdkafka has these keys, and a backslash is an ordinary character in its files. */
    private static final Pattern LITERAL_LINE =
            Pattern.compile("(?m)^[ \\t]*sasl\\.(username|password|oauthbearer\\.client\\.(id|secret))[ \\t]*=.*");

    private static final Pattern QUOTED = Pattern.compile("(?s)([\"'])(.*)\\1");

    private KafkaClientConfigParser() {}

    /**
     * Leaves the keys that name other files as they are. Throws {@link RequestFailedException}, which quotes no value.
     */
    public static Map<String, String> parse(Mirror.Source source, String text) {
        Map<String, String> settings = ofCluster(source, unquoted(properties(source, text)));
        SYNONYMS.forEach((theirs, ours) ->
                Optional.ofNullable(settings.remove(theirs)).ifPresent(value -> settings.putIfAbsent(ours, value)));
        for (String key : List.of(PROTOCOL, MECHANISM)) {
            settings.computeIfPresent(
                    key, (same, value) -> value.contains("${") ? value : value.toUpperCase(Locale.ROOT));
        }
        settings.replace("ssl.endpoint.identification.algorithm", "none", "");
        if (settings.containsKey("ssl.truststore.certificates")) {
            settings.putIfAbsent("ssl.truststore.type", "PEM");
        }
        if (settings.containsKey("ssl.keystore.key")) {
            settings.putIfAbsent("ssl.keystore.type", "PEM");
        }
        if (settings.getOrDefault(PROTOCOL, "").startsWith("SASL")) {
            addLogin(source, settings);
        }
        return settings;
    }

    private static Map<String, String> properties(Mirror.Source source, String text) {
        try {
            return SettingsText.properties(LITERAL_LINE
                    .matcher(text)
                    .replaceAll(line -> Matcher.quoteReplacement(line.group().replace("\\", "\\\\"))));
        } catch (IllegalArgumentException malformed) {
            throw refusal(source, "it has \\u without a character code. Write each backslash twice, or use / in paths");
        }
    }

    /** A password may have quotes of its own, so it loses them only in a file that also quotes its protocol. */
    private static Map<String, String> unquoted(Map<String, String> written) {
        boolean quotesAll = written.keySet().stream()
                .anyMatch(key -> key.endsWith(PROTOCOL)
                        && QUOTED.matcher(written.get(key).strip()).matches());
        Map<String, String> settings = new TreeMap<>();
        written.forEach((key, value) -> {
            Matcher quoted = QUOTED.matcher(value.strip());
            boolean isSecret = key.endsWith("password") || key.endsWith("secret");
            settings.put(key, quoted.matches() && (quotesAll || !isSecret) ? quoted.group(2) : value.strip());
        });
        return settings;
    }

    /** MirrorMaker's file has the keys of each cluster behind a prefix. Keys without one apply to all clusters. */
    private static Map<String, String> ofCluster(Mirror.Source source, Map<String, String> all) {
        String cluster = clusterPrefix(source, all);
        Map<String, String> settings = new TreeMap<>();
        for (String prefix : List.of(CONSUMER, "", cluster + CONSUMER, cluster)) {
            all.forEach((key, value) -> {
                if (key.startsWith(prefix)) {
                    settings.put(key.substring(prefix.length()), value);
                }
            });
        }
        return settings;
    }

    /** The source's address chooses the cluster, so that no cluster gets the password of another. */
    private static String clusterPrefix(Mirror.Source source, Map<String, String> all) {
        List<String> keys = all.keySet().stream()
                .filter(key -> key.equals(SERVERS) || key.endsWith("." + SERVERS))
                .filter(key -> !all.get(key).isEmpty())
                .toList();
        if (keys.isEmpty()) {
            return Stream.of("source.cluster.", "source.")
                    .filter(prefix -> all.containsKey(prefix + PROTOCOL))
                    .findFirst()
                    .orElse("");
        }
        return keys.stream()
                .filter(key -> MirrorSourceClientConfig.lists(all.get(key), source))
                .min(Comparator.comparingInt(String::length))
                .map(key ->
                        key.substring(0, key.length() - SERVERS.length()).replaceFirst("(^|(?<=\\.))consumer\\.$", ""))
                .orElseThrow(() -> MirrorSourceClientConfig.notListed(source, String.join(" or ", keys)));
    }

    private static void addLogin(Mirror.Source source, Map<String, String> settings) {
        String mechanism = settings.getOrDefault(MECHANISM, "");
        String jaas = settings.getOrDefault(JAAS, "");
        if (jaas.matches("(?s)[^\"]*=[\u201c\u201d\u201e][^\"]*")) {
            throw refusal(source, JAAS + " has typographic quotes. Replace them with \"");
        }
        if (mechanism.isEmpty()
                && (settings.containsKey("sasl.username")
                        || jaas.matches("(?s)\\S*(Plain|Scram|OAuthBearer)LoginModule.*"))) {
            throw refusal(source, "it needs " + MECHANISM + ": PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER");
        }
        if (mechanism.equals("OAUTHBEARER")) {
            addOauth(settings);
        } else if (jaas.isEmpty() && mechanism.matches("|GSSAPI") && settings.containsKey(KEYTAB)) {
            addKerberos(source, settings);
        } else if (jaas.isEmpty() && mechanism.matches("PLAIN|SCRAM-.*") && settings.containsKey("sasl.username")) {
            if (!settings.containsKey("sasl.password")) {
                throw refusal(source, "it has sasl.username, but no sasl.password");
            }
            settings.put(
                    JAAS,
                    SECURITY + (mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram") + "LoginModule required"
                            + option("username", settings.get("sasl.username"))
                            + option("password", settings.get("sasl.password")) + ";");
        }
    }

    /** librdkafka runs kinit with these keys. Java's client gets and renews its ticket by itself. */
    private static void addKerberos(Mirror.Source source, Map<String, String> settings) {
        if (!settings.containsKey("sasl.kerberos.principal")) {
            throw refusal(source, "it has sasl.kerberos.keytab, but no sasl.kerberos.principal");
        }
        settings.remove("sasl.kerberos.kinit.cmd");
        settings.putIfAbsent(SaslConfigs.SASL_KERBEROS_SERVICE_NAME, "kafka");
        settings.put(
                JAAS,
                "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true doNotPrompt=true"
                        + option("keyTab", settings.get(KEYTAB))
                        + option("principal", settings.get("sasl.kerberos.principal")) + ";");
    }

    private static void addOauth(Map<String, String> settings) {
        // Kafka's default validator also serves brokers, and cannot be created without the library jose4j.
        settings.putIfAbsent("sasl.oauthbearer.jwt.validator.class", SECURITY + "oauthbearer.ClientJwtValidator");
        if (!settings.containsKey(TOKEN_URL)) {
            return;
        }
        settings.remove(HANDLER, OAUTH_HANDLER_OF_KAFKA_3);
        settings.putIfAbsent(HANDLER, OAUTH_HANDLER);
        StringBuilder jaas = new StringBuilder(SECURITY + "oauthbearer.OAuthBearerLoginModule required")
                .append(option("clientId", settings.get("sasl.oauthbearer.client.id")))
                .append(option("clientSecret", settings.get("sasl.oauthbearer.client.secret")));
        for (String extension :
                settings.getOrDefault("sasl.oauthbearer.extensions", "").split(",", -1)) {
            String[] pair = extension.strip().split("=", 2);
            jaas.append(pair.length == 2 ? option("extension_" + pair[0], pair[1]) : "");
        }
        settings.putIfAbsent(JAAS, jaas + ";");
    }

    /** Formats a JAAS option, or returns an empty string if the value is null. */
    private static String option(String name, String value) {
        return value == null
                ? ""
                : " " + name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }

    /** Returns the exception for an unusable file. The reason must contain no secret. */
    public static RequestFailedException refusal(Mirror.Source source, String reason) {
        return new RequestFailedException(ErrorCode.INVALID_CONFIG, source.configFile() + " cannot be used: " + reason);
    }
}
