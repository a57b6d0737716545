package io.lograft.broker.app.config;

import io.lograft.metadata.setting.NetworkSettingTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Resolves the security protocol of each listener in a Kafka broker's configuration. Names and protocols are in upper
 * case. Pure.
 */
final class ListenerSecurityProtocols {
    static final String PLAINTEXT = "PLAINTEXT";
    static final String SASL_PLAINTEXT = "SASL_PLAINTEXT";
    static final String SASL_SSL = "SASL_SSL";

    private static final String MAP = "listener.security.protocol.map";

    private final Map<String, String> kafka;

    /** Takes the settings under their Kafka keys. */
    ListenerSecurityProtocols(Map<String, String> kafka) {
        this.kafka = kafka;
    }

    String of(String listener) {
        return mapped(listener).orElse(isController(listener) || listener.equals("KAFKA") ? PLAINTEXT : listener);
    }

    private Optional<String> mapped(String listener) {
        return words(MAP, "").stream()
                .filter(entry -> entry.startsWith(listener + ":"))
                .map(entry -> entry.substring(listener.length() + 1))
                .findFirst();
    }

    boolean isController(String listener) {
        return words("controller.listener.names", "CONTROLLER").contains(listener);
    }

    /** The listeners with this protocol, except those of controllers. */
    List<String> forClients(String protocol) {
        return all().keySet().stream()
                .filter(listener -> !isController(listener) && of(listener).equals(protocol))
                .toList();
    }

    /** The line that names the listeners, for messages. */
    String line() {
        return Stream.of("listeners", NetworkSettingTable.ADVERTISED_LISTENERS.key(), MAP)
                .filter(kafka::containsKey)
                .map(name -> name + "=" + kafka.get(name))
                .findFirst()
                .orElse("listeners (not set)");
    }

    /**
     * Returns each listener's protocol, in order. Like Kafka's container images, it falls back to the advertised
     * listeners. Without either, there is one listener named PLAINTEXT.
     */
    Map<String, String> all() {
        Map<String, String> all = new LinkedHashMap<>();
        String advertised = kafka.getOrDefault(NetworkSettingTable.ADVERTISED_LISTENERS.key(), PLAINTEXT);
        Stream.of(kafka.getOrDefault("listeners", advertised).split(",", -1))
                .map(listener -> listener.replaceFirst("://.*", "").strip())
                .filter(name -> !name.isEmpty() && !KafkaListenerTranslator.OWN_SCHEMES.contains(name))
                .map(name -> name.toUpperCase(Locale.ROOT))
                .forEach(name -> all.put(name, of(name)));
        return all;
    }

    boolean hasSasl() {
        return all().values().stream().anyMatch(ListenerSecurityProtocols::isSasl);
    }

    /**
     * Returns true if any listener uses TLS or SASL. A listener without a mapped protocol, such as a controller's,
     * counts if it is named after such a protocol.
     */
    boolean asksForSecurity() {
        return all().keySet().stream()
                .map(listener -> mapped(listener).orElse(listener))
                .anyMatch(protocol -> protocol.equals("SSL") || isSasl(protocol));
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
