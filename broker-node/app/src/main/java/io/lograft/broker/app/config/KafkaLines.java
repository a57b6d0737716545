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
 * The lines of a Kafka broker's settings while they are translated. It finds the line that counts for a listener, and
 * records which lines were read and which cannot be kept. Pure.
 */
final class KafkaLines {
    private final Map<String, String> kafka;
    private final Set<String> read = new HashSet<>();
    private final List<UnkeptLine> unkept = new ArrayList<>();

    /** The settings are by Kafka's names. */
    KafkaLines(Map<String, String> kafka) {
        this.kafka = kafka;
    }

    Set<String> read() {
        return read;
    }

    List<UnkeptLine> unkept() {
        return unkept;
    }

    /** The listener's own setting, or else the broker's. */
    Optional<String> nameFor(String listener, String setting) {
        return nameAt(listener, setting).or(() -> Optional.of(setting).filter(kafka::containsKey));
    }

    /** A variable's name does not keep the underscore in a listener's name apart from a dot. */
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

    /** Refuses a line unless Lograft's setting is given too. The cure has {@code %s} for that setting. */
    void need(Setting<?> setting, String line, String cure) {
        String named = cure.replace("%s", setting.key() + " (" + ConfigLoader.variableOf(setting.key()) + ")");
        report(new UnkeptLine(line, named, Optional.of(setting.key())));
    }

    void refuse(String line, String cure) {
        report(new UnkeptLine(line, cure, Optional.empty()));
    }

    private void report(UnkeptLine line) {
        if (!unkept.contains(line)) {
            unkept.add(line);
        }
    }
}
