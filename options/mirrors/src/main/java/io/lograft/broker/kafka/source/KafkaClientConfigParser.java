package io.lograft.broker.kafka.source;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.text.SettingValueChecks;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.ErrorCode;
import io.lograft.model.PropertiesText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses the {@code client.properties} of a mirror's source, which has the settings of Kafka's Java client. Pure.
 */
public final class KafkaClientConfigParser {
    static final String SERVERS = "bootstrap.servers";
    static final String PROTOCOL = "security.protocol";
    static final String MECHANISM = "sasl.mechanism";
    static final String JAAS = "sasl.jaas.config";
    static final String TOKEN_URL = "sasl.oauthbearer.token.endpoint.url";

    private static final String HANDLER = "sasl.login.callback.handler.class";
    private static final String SECURITY = "org.apache.kafka.common.security.";
    private static final String OAUTH_HANDLER = SECURITY + "oauthbearer.OAuthBearerLoginCallbackHandler";
    private static final String OAUTH_HANDLER_OF_KAFKA_3 =
            SECURITY + "oauthbearer.secured.OAuthBearerLoginCallbackHandler";

    /** Java's client would ignore these keys of librdkafka, and connect in another way than their author meant. */
    private static final Map<String, String> JAVA_KEYS_BY_LIBRDKAFKAS = Map.of(
            "metadata\\.broker\\.list", SERVERS,
            "sasl\\.mechanisms", MECHANISM,
            "sasl\\.(username|password|kerberos\\.(keytab|principal)|oauthbearer\\.(client\\.(id|secret)|extensions))",
                    JAAS,
            "ssl\\.ca\\.(location|pem)", "ssl.truststore.location",
            "ssl\\.(certificate|key)\\.(location|pem)", "ssl.keystore.location");

    private KafkaClientConfigParser() {}

    /**
     * Leaves the keys that name other files as they are. Throws {@link RequestFailedException}, which quotes no value.
     */
    public static Map<String, String> parse(Mirror.Source source, String text) {
        Map<String, String> settings;
        try {
            settings = PropertiesText.parse(text);
        } catch (IllegalArgumentException malformed) {
            throw refusal(source, malformed.getMessage());
        }
        settings.replaceAll((key, value) -> value.strip());
        settings.forEach((key, value) -> faultOfKey(key, settings)
                .or(() -> faultOfValue(key, value))
                .ifPresent(fault -> {
                    throw refusal(source, fault);
                }));
        for (String key : List.of(PROTOCOL, MECHANISM)) {
            settings.computeIfPresent(
                    key, (same, value) -> value.contains("${") ? value : value.toUpperCase(Locale.ROOT));
        }
        if (settings.getOrDefault(PROTOCOL, "").startsWith("SASL")) {
            completeLogin(source, settings);
        }
        return settings;
    }

    private static Optional<String> faultOfKey(String key, Map<String, String> settings) {
        for (Map.Entry<String, String> keys : JAVA_KEYS_BY_LIBRDKAFKAS.entrySet()) {
            if (key.matches(keys.getKey())) {
                return Optional.of(key + " is a key of librdkafka. Write the file for Kafka's Java client, with "
                        + keys.getValue());
            }
        }
        Stream<String> ofConsumer = Stream.of(key)
                .filter(any -> key.matches("consumer\\.(ssl|sasl)\\..+"))
                .map(any -> key.substring("consumer.".length()));
        return Stream.concat(Stream.of(SERVERS, PROTOCOL, JAAS), ofConsumer)
                .filter(plain -> key.endsWith("." + plain) && !settings.containsKey(plain))
                .findFirst()
                .map(plain -> "it has " + key + ", but no " + plain + ". Write the source's keys without a prefix");
    }

    /** Quotes and # may belong to a password, and Java's client takes them so. */
    private static Optional<String> faultOfValue(String key, String value) {
        if (key.endsWith("basic.auth.user.info")) {
            return SettingValueChecks.faultOfQuotes(value).map(fault -> key + ": " + fault);
        }
        if (!key.matches("(bootstrap|security|ssl|sasl|client)\\.[\\w.]+") || key.matches(".*(password|secret)")) {
            return Optional.empty();
        }
        return (key.equals(JAAS) ? SettingValueChecks.faultOfQuotes(value) : SettingValueChecks.faultOf(value))
                .map(fault -> key + ": " + fault);
    }

    private static void completeLogin(Mirror.Source source, Map<String, String> settings) {
        String mechanism = settings.getOrDefault(MECHANISM, "");
        String jaas = settings.getOrDefault(JAAS, "");
        if (jaas.matches("(?s)[^\"]*=[\u201c\u201d\u201e][^\"]*")) {
            throw refusal(source, JAAS + " has typographic quotes. Replace them with \"");
        }
        boolean isKnownModule = jaas.matches("(?s)\\S*(Plain|Scram|OAuthBearer)LoginModule.*");
        if (isKnownModule && !mechanism.matches("PLAIN|SCRAM-SHA-(256|512)|OAUTHBEARER|.*\\$\\{.*")) {
            throw refusal(source, "it needs " + MECHANISM + ": PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER");
        }
        if (mechanism.equals("OAUTHBEARER")) {
            completeOauth(settings);
        }
    }

    private static void completeOauth(Map<String, String> settings) {
        // Kafka's default validator also serves brokers, and cannot be created without the library jose4j.
        settings.putIfAbsent("sasl.oauthbearer.jwt.validator.class", SECURITY + "oauthbearer.ClientJwtValidator");
        if (settings.containsKey(TOKEN_URL)) {
            settings.remove(HANDLER, OAUTH_HANDLER_OF_KAFKA_3);
            settings.putIfAbsent(HANDLER, OAUTH_HANDLER);
            settings.putIfAbsent(JAAS, SECURITY + "oauthbearer.OAuthBearerLoginModule required;");
        }
    }

    /** Returns the exception for an unusable file. The reason must contain no secret. */
    public static RequestFailedException refusal(Mirror.Source source, String reason) {
        return new RequestFailedException(ErrorCode.INVALID_CONFIG, source.configFile() + " cannot be used: " + reason);
    }
}
