package io.lograft.broker.app.config;

import static io.lograft.metadata.setting.SecuritySettingTable.KERBEROS_KEYTAB;
import static io.lograft.metadata.setting.SecuritySettingTable.KERBEROS_RULES;
import static io.lograft.metadata.setting.SecuritySettingTable.KERBEROS_SERVICE;
import static io.lograft.metadata.setting.SecuritySettingTable.PLAINTEXT_LISTENERS;
import static io.lograft.metadata.setting.SecuritySettingTable.PLAINTEXT_MECHANISMS;
import static io.lograft.metadata.setting.SecuritySettingTable.TLS_MECHANISMS;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_AUDIENCES;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_ISSUER;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_KEYS;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_USER;

import io.lograft.broker.access.login.SaslMechanisms;
import io.lograft.broker.text.JaasEntry;
import io.lograft.metadata.setting.Setting;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates the SASL settings of a Kafka broker's listeners (mechanisms, Kerberos and OAuth) into Lograft's settings.
 * It does no I/O, and an instance serves one translation.
 */
final class KafkaSaslConfigTranslator {
    static final String ENABLED = "sasl.enabled.mechanisms";

    private static final String SESSION_MAX = "connections.max.reauth.ms";

    private final KafkaConfigTranslationState lines;
    private final Map<String, String> settings = new TreeMap<>();

    private KafkaSaslConfigTranslator(KafkaConfigTranslationState lines) {
        this.lines = lines;
    }

    /** Returns the settings under Lograft's keys, and records unsupported ones in {@code lines}. */
    static Map<String, String> translate(ListenerSecurityProtocols protocols, KafkaConfigTranslationState lines) {
        KafkaSaslConfigTranslator sasl = new KafkaSaslConfigTranslator(lines);
        sasl.mechanisms(
                protocols.forClients(ListenerSecurityProtocols.SASL_PLAINTEXT),
                protocols.forClients(ListenerSecurityProtocols.SASL_SSL));
        return sasl.settings;
    }

    private void mechanisms(List<String> withoutTls, List<String> withTls) {
        List<String> all = Stream.concat(withoutTls.stream(), withTls.stream()).toList();
        all.forEach(this::checkMechanisms);
        if (!withoutTls.isEmpty()) {
            settings.put(PLAINTEXT_LISTENERS.key(), String.join(",", withoutTls));
            plaintextMechanisms(withoutTls);
        }
        if (withTls.isEmpty()) {
            // A listener with SASL_PLAINTEXT accepts TLS too, and must not offer more mechanisms that way.
            allow(TLS_MECHANISMS, withoutTls);
        } else {
            allowIfSame(TLS_MECHANISMS, withTls, "with TLS");
        }
        List<String> withKerberos = enabling(SaslMechanisms.GSSAPI, all);
        if (!withKerberos.isEmpty()) {
            kerberos(withKerberos);
        }
        List<String> withTokens = enabling(SaslMechanisms.OAUTHBEARER, all);
        if (!withTokens.isEmpty()) {
            tokens(withTokens);
        }
    }

    private void checkMechanisms(String listener) {
        for (String mechanism : enabledAt(listener)) {
            if (!SaslConfigParser.isMechanism(mechanism)) {
                lines.refuse(enabledLine(listener), "Lograft does not have " + mechanism + "; leave it out");
            }
        }
    }

    private void plaintextMechanisms(List<String> listeners) {
        for (String listener : listeners) {
            if (enabledAt(listener).stream().anyMatch(SaslMechanisms::sendsSecret)) {
                lines.refuseUnlessSet(
                        PLAINTEXT_MECHANISMS,
                        enabledLine(listener),
                        "without TLS, PLAIN and OAUTHBEARER show the secret to the network, and it also opens gRPC and"
                                + " the console; leave them out, or accept that by setting %s to "
                                + String.join(",", enabledAt(listener)));
                return;
            }
        }
        allowIfSame(PLAINTEXT_MECHANISMS, listeners, "without TLS");
    }

    private void allowIfSame(Setting<?> setting, List<String> listeners, String kind) {
        Set<String> first = Set.copyOf(enabledAt(listeners.getFirst()));
        listeners.stream()
                .filter(listener -> !Set.copyOf(enabledAt(listener)).equals(first))
                .findFirst()
                .ifPresentOrElse(
                        other -> lines.refuseUnlessSet(
                                setting,
                                enabledLine(other),
                                "it differs between " + listeners.getFirst() + " and " + other + ", and all listeners "
                                        + kind + " have the same mechanisms here; name them in %s"),
                        () -> allow(setting, listeners));
    }

    private void allow(Setting<?> setting, List<String> listeners) {
        String mechanisms = listeners.stream()
                .flatMap(listener -> enabledAt(listener).stream())
                .filter(SaslConfigParser::isMechanism)
                .distinct()
                .collect(Collectors.joining(","));
        if (!mechanisms.isEmpty()) {
            settings.put(setting.key(), mechanisms);
        }
    }

    private void tokens(List<String> listeners) {
        lines.refuseUnlessSet(
                TOKEN_KEYS, enabledLine(listeners.getFirst()), "all listeners accept the tokens of one issuer; set %s");
        for (Setting<?> setting : List.of(TOKEN_KEYS, TOKEN_ISSUER, TOKEN_AUDIENCES, TOKEN_USER)) {
            useCommonValue(
                    setting,
                    listeners,
                    listener -> lines.nameAt(listener, "oauthbearer." + setting.key())
                            .map(lines::take)
                            .or(() -> lines.takeFor(listener, setting.key())));
        }
    }

    private void kerberos(List<String> listeners) {
        useCommonValue(KERBEROS_KEYTAB, listeners, listener -> kerberosOption(listener, "keyTab"));
        if (!settings.containsKey(KERBEROS_KEYTAB.key())) {
            lines.refuseUnlessSet(
                    KERBEROS_KEYTAB,
                    enabledLine(listeners.getFirst()),
                    "GSSAPI needs one keytab with the principals of all listeners, and Lograft reads no JAAS file; set %s"
                            + " to the keyTab of the entry KafkaServer, or leave GSSAPI out of " + ENABLED);
        }
        useCommonValue(KERBEROS_SERVICE, listeners, this::service);
        useCommonValue(KERBEROS_RULES, listeners, listener -> lines.takeFor(listener, KERBEROS_RULES.key()));
        listeners.forEach(this::checkSessionLimit);
    }

    /** Kafka accepts tickets for its principal. It needs the service's name only to call other brokers. */
    private Optional<String> service(String listener) {
        Optional<String> named = lines.takeFor(listener, KERBEROS_SERVICE.key());
        return kerberosOption(listener, "principal")
                .filter(name -> name.contains("/"))
                .or(() -> named)
                .or(() -> kerberosOption(listener, "serviceName"))
                .or(() -> kerberosOption(listener, "principal"))
                .map(name -> name.replaceFirst("[/@].*", ""));
    }

    /** Refuses a session limit, which Kafka uses to disconnect a principal that the KDC has disabled. */
    private void checkSessionLimit(String listener) {
        lines.nameAt(listener, "gssapi." + SESSION_MAX)
                .or(() -> lines.nameFor(listener, SESSION_MAX))
                .filter(name -> !lines.take(name).equals("0"))
                .ifPresent(name -> lines.refuse(
                        lines.line(name),
                        "a connection outlives its ticket; leave it out, and end a user's connections with"
                                + " \"lograft security block USER\""));
    }

    /** Uses the value on which all listeners agree. Kafka has these settings per listener, but Lograft per broker. */
    private void useCommonValue(
            Setting<?> setting, List<String> listeners, Function<String, Optional<String>> valueAt) {
        List<Optional<String>> values =
                listeners.stream().map(valueAt).distinct().toList();
        if (values.size() == 1) {
            values.getFirst().ifPresent(value -> settings.put(setting.key(), value));
        } else if (KafkaSecurityConfigTranslator.SAME_NAMES.contains(setting.key())) {
            lines.refuse(
                    "listener.name.*." + setting.key(),
                    "it differs between " + String.join(" and ", listeners) + "; set only " + setting.key());
        }
    }

    private Optional<String> kerberosOption(String listener, String option) {
        return lines.nameAt(listener, "gssapi.sasl.jaas.config").stream()
                .flatMap(name -> lines.takeJaas(name).stream())
                .filter(JaasEntry::isKerberos)
                .flatMap(entry -> entry.option(option).stream())
                .findFirst();
    }

    private List<String> enabling(String mechanism, List<String> listeners) {
        return listeners.stream()
                .filter(listener -> enabledAt(listener).contains(mechanism))
                .toList();
    }

    private List<String> enabledAt(String listener) {
        return SaslConfigParser.words(lines.takeFor(listener, ENABLED).orElse(SaslMechanisms.GSSAPI));
    }

    private String enabledLine(String listener) {
        return lines.nameFor(listener, ENABLED).map(lines::line).orElse(ENABLED + "=GSSAPI (the default)");
    }
}
