package io.lograft.broker.app.config;

import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.PlaintextSaslConfig;
import io.lograft.broker.access.login.SaslMechanisms;
import io.lograft.broker.kafka.security.KerberosPrincipalToUserRules;
import io.lograft.metadata.setting.SecuritySettingTable;
import io.lograft.metadata.setting.Setting;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/** Parses and validates the broker's SASL and Kerberos settings into a {@link SaslConfig}. */
final class SaslConfigParser {
    static final Setting<List<String>> LISTENERS =
            SecuritySettingTable.PLAINTEXT_LISTENERS.readAs(SaslConfigParser::words);
    static final Setting<Set<String>> MECHANISMS =
            SecuritySettingTable.PLAINTEXT_MECHANISMS.readAs(SaslConfigParser::mechanisms);
    static final Setting<Set<String>> TLS_MECHANISMS =
            SecuritySettingTable.TLS_MECHANISMS.readAs(SaslConfigParser::mechanisms);
    static final Setting<Path> KEYTAB = SecuritySettingTable.KERBEROS_KEYTAB.readAs(Path::of);
    static final Setting<KerberosPrincipalToUserRules> RULES =
            SecuritySettingTable.KERBEROS_RULES.readAs(KerberosPrincipalToUserRules::parse);

    private SaslConfigParser() {}

    static SaslConfig read(BrokerConfigValues settings, SecurityMode mode, KafkaListenerConfig kafka)
            throws ConfigException {
        for (Setting<?> key : List.of(LISTENERS, KEYTAB)) {
            settings.require(
                    mode != SecurityMode.OPEN || settings.optional(key).isEmpty(),
                    key,
                    "only with a security.dir from \"lograft security init\", as an open broker has no users");
        }
        Set<Integer> listeners = new HashSet<>();
        for (String word : settings.optional(LISTENERS).orElse(List.of())) {
            List<Integer> named = IntStream.range(0, kafka.listeners().size())
                    .filter(number -> namesOf(kafka, number).contains(word))
                    .boxed()
                    .toList();
            settings.require(!named.isEmpty(), LISTENERS, "names or ports of the kafka:// listeners: " + all(kafka));
            listeners.addAll(named);
        }
        return new SaslConfig(
                settings.value(TLS_MECHANISMS),
                new PlaintextSaslConfig(listeners, settings.value(MECHANISMS)),
                settings.optional(KEYTAB),
                settings.value(SecuritySettingTable.KERBEROS_SERVICE),
                settings.value(RULES));
    }

    /** Removes the {@code FILE:} that Kerberos tools such as klist put before the path of a keytab. */
    static String withoutKeytabType(String name) {
        return name.replaceFirst("(?i)^FILE:", "");
    }

    private static List<String> namesOf(KafkaListenerConfig kafka, int number) {
        String port = Integer.toString(kafka.listeners().get(number).address().port());
        return kafka.names().isEmpty() ? List.of(port) : List.of(kafka.names().get(number), port);
    }

    private static String all(KafkaListenerConfig kafka) {
        return String.join(
                ", ",
                IntStream.range(0, kafka.listeners().size())
                        .mapToObj(number -> String.join(" or ", namesOf(kafka, number)))
                        .toList());
    }

    /** The parts between commas, in capitals. */
    static List<String> words(String text) {
        return List.of(text.strip().toUpperCase(Locale.ROOT).split("\\s*,\\s*"));
    }

    static boolean isMechanism(String word) {
        return SaslMechanisms.ALL.contains(word);
    }

    private static Set<String> mechanisms(String text) {
        for (String word : words(text)) {
            if (!isMechanism(word)) {
                throw new IllegalArgumentException(word + " is no mechanism");
            }
        }
        return Set.copyOf(words(text));
    }
}
