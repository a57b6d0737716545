package io.lograft.cli.migration;

import io.lograft.client.Operations;
import io.lograft.model.Amount;
import io.lograft.model.SettingUnit;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The retention settings that {@code kafka import} gives a topic, with a check of whether they would delete imported
 * records. Pure.
 */
record ImportedTopicRetention(Value policy, Value time, Value size) {
    static final String POLICY = "cleanup.policy";
    static final String TIME = "retention.ms";
    static final String SIZE = "retention.bytes";

    /** The built-in retention defaults. */
    static final Map<String, String> STANDARD = Map.of(POLICY, "delete", TIME, "604800000", SIZE, "-1");

    /** Where a value comes from. */
    enum Origin {
        OPTION("--config"),
        KAFKA("Kafka"),
        TOPIC("the topic here"),
        CLUSTER("this cluster's default");

        private final String text;

        Origin(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** Settings with one origin. */
    record Layer(Origin origin, Map<String, String> settings) {}

    /** One of the three settings. */
    record Value(String key, String text, Origin origin) {
        /** Throws IllegalArgumentException for a text that is no number. */
        long number() {
            return SettingUnit.of(key).parse(text.strip());
        }

        @Override
        public String toString() {
            return key + "=" + text + " (from " + origin + ")";
        }
    }

    /** Takes each setting from the first layer that has it; the last one has all. */
    static ImportedTopicRetention of(Layer... layers) {
        return new ImportedTopicRetention(first(POLICY, layers), first(TIME, layers), first(SIZE, layers));
    }

    private static Value first(String key, Layer... layers) {
        return Stream.of(layers)
                .filter(layer -> layer.settings().containsKey(key))
                .map(layer -> new Value(key, layer.settings().get(key), layer.origin()))
                .findFirst()
                .orElseThrow();
    }

    /** The defaults for topics that follow from the settings of a broker. */
    static Map<String, String> defaults(List<Operations.Setting> ofBroker) {
        Map<String, String> given = new HashMap<>();
        ofBroker.forEach(setting -> given.put(setting.name(), setting.value()));
        Map<String, String> defaults = new HashMap<>(STANDARD);
        for (String unit : List.of("hours", "minutes")) {
            String value = given.getOrDefault("log.retention." + unit, "");
            if (!value.isEmpty()) {
                long count = SettingUnit.of(unit).parse(value);
                defaults.put(TIME, count < 0 ? "-1" : Long.toString(SettingUnit.MILLISECONDS.parse(count + unit)));
            }
        }
        for (String key : STANDARD.keySet()) {
            if (!given.getOrDefault("log." + key, "").isEmpty()) {
                defaults.put(key, given.get("log." + key));
            }
        }
        return defaults;
    }

    boolean compacts() {
        return policy.text().contains("compact");
    }

    /**
     * Says what would be deleted of a partition by a setting that the command line did not give.
     *
     * @param firstTime of its oldest records
     */
    Optional<String> unintendedLoss(Optional<Instant> firstTime, long sizeBytes, Instant now) {
        if (compacts() && policy.origin() == Origin.CLUSTER) {
            return Optional.of(policy + " keeps only the last record of each key");
        }
        if (!policy.text().contains("delete")) {
            return Optional.empty();
        }
        if (time.origin() != Origin.OPTION && time.number() >= 0 && firstTime.isPresent()) {
            Duration age = Duration.between(firstTime.get(), now);
            if (age.toMillis() >= time.number()) {
                return Optional.of(time + " deletes its oldest records, which are "
                        + (age.toDays() > 0 ? Amount.of(age.toDays(), "day") : Amount.of(age.toMinutes(), "minute"))
                        + " old");
            }
        }
        if (size.origin() != Origin.OPTION && size.number() >= 0 && sizeBytes > size.number()) {
            return Optional.of(size + " deletes the oldest records of its " + sizeBytes + " bytes");
        }
        return Optional.empty();
    }
}
