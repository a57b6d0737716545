package io.lograft.broker.app.config;

import io.lograft.metadata.setting.NetworkSettingTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The security protocol of each listener of a Kafka broker. Names and protocols are in capitals. Pure. */
final class ListenerProtocols {
    static final String PLAINTEXT = "PLAINTEXT";
    static final String SASL_PLAINTEXT = "SASL_PLAINTEXT";
    static final String SASL_SSL = "SASL_SSL";

    private final Map<String, String> kafka;

    /** The settings are by Kafka's names. */
    ListenerProtocols(Map<String, String> kafka) {
        this.kafka = kafka;
    }

    String of(String listener) {
        return words("listener.security.protocol.map", "").stream()
                .filter(entry -> entry.startsWith(listener + ":"))
                .map(entry -> entry.substring(listener.length() + 1))
                .findFirst()
                .orElse(isController(listener) || listener.equals("KAFKA") ? PLAINTEXT : listener);
    }

    boolean isController(String listener) {
        return words("controller.listener.names", "CONTROLLER").contains(listener);
    }

    /** True for the listener by which Kafka's brokers reach each other. */
    boolean isBetweenBrokers(String listener) {
        return words("inter.broker.listener.name", "").contains(listener);
    }

    /**
     * By listener, in their order. An image of Kafka takes its listeners from the advertised ones if it has no others.
     * Without either, a broker has one listener that is named PLAINTEXT.
     */
    Map<String, String> all() {
        Map<String, String> all = new LinkedHashMap<>();
        String advertised = kafka.getOrDefault(NetworkSettingTable.ADVERTISED_LISTENERS.key(), PLAINTEXT);
        Stream.of(kafka.getOrDefault("listeners", advertised).split(",", -1))
                .map(listener -> listener.replaceFirst("://.*", "").strip())
                .filter(name -> !name.isEmpty() && !KafkaAddresses.OWN_SCHEMES.contains(name))
                .map(name -> name.toUpperCase(Locale.ROOT))
                .forEach(name -> all.put(name, of(name)));
        return all;
    }

    boolean hasSasl() {
        return all().values().stream().anyMatch(ListenerProtocols::isSasl);
    }

    static boolean isSasl(String protocol) {
        return protocol.equals(SASL_PLAINTEXT) || protocol.equals(SASL_SSL);
    }

    private List<String> words(String setting, String otherwise) {
        return Stream.of(kafka.getOrDefault(setting, otherwise)
                        .toUpperCase(Locale.ROOT)
                        .replaceAll("\\s", "")
                        .split(",", -1))
                .filter(word -> !word.isEmpty())
                .toList();
    }
}
