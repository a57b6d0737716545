package io.lograft.broker.app.config;

import io.lograft.broker.text.JaasEntry;
import io.lograft.metadata.setting.Setting;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Holds a Kafka broker's settings while they are translated into Lograft's. It resolves per-listener overrides, and
 * tracks which settings were read and which are unsupported. Does no I/O.
 */
final class KafkaConfigTranslationState {
    private final Map<String, String> kafka;
    private final Set<String> read = new HashSet<>();
    private final List<UnsupportedKafkaSetting> unsupported = new ArrayList<>();

    /** Takes the settings under their Kafka keys. */
    KafkaConfigTranslationState(Map<String, String> kafka) {
        this.kafka = kafka;
    }

    Set<String> read() {
        return read;
    }

    List<UnsupportedKafkaSetting> unsupported() {
        return unsupported;
    }

    /** Returns the key of the listener's override, or else the broker-wide key, if either is set. */
    Optional<String> nameFor(String listener, String setting) {
        return nameAt(listener, setting).or(() -> Optional.of(setting).filter(kafka::containsKey));
    }

    /**
     * Returns the key of the listener's override. Separators are treated alike, because environment variables cannot
     * distinguish an underscore from a dot.
     */
    Optional<String> nameAt(String listener, String setting) {
        String wanted = dotted("listener.name." + listener + "." + setting);
        return kafka.keySet().stream()
                .filter(name -> dotted(name).equals(wanted))
                .findFirst();
    }

    private static String dotted(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]+", ".");
    }

    /** Returns the value, and marks its line as read. */
    String take(String name) {
        read.add(name);
        return kafka.get(name);
    }

    Optional<String> takeFor(String listener, String setting) {
        return nameFor(listener, setting).map(this::take);
    }

    List<JaasEntry> takeJaas(String name) {
        try {
            return JaasEntry.parse(take(name));
        } catch (IllegalArgumentException malformed) {
            refuse(name, malformed.getMessage());
            return List.of();
        }
    }

    String line(String name) {
        return name + "=" + kafka.get(name);
    }

    /**
     * Refuses a line unless this Lograft setting is also given. In the suggested fix, {@code %s} stands for that
     * setting.
     */
    void refuseUnlessSet(Setting<?> setting, String line, String fix) {
        String named = fix.replace("%s", setting.key() + " (" + ConfigLoader.variableOf(setting.key()) + ")");
        report(new UnsupportedKafkaSetting(line, named, Optional.of(setting.key())));
    }

    void refuse(String line, String fix) {
        report(new UnsupportedKafkaSetting(line, fix, Optional.empty()));
    }

    private void report(UnsupportedKafkaSetting line) {
        if (!unsupported.contains(line)) {
            unsupported.add(line);
        }
    }
}
