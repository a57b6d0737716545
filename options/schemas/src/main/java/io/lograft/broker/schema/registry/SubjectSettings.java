package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.format.CompatibilityPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The effective settings of a schema registry subject, such as compatibility and mode. Each value comes from the first
 * level that sets it: the subject, its context (namespace), the global settings, or the defaults.
 */
public record SubjectSettings(Map<String, String> values) {
    public static final String COMPATIBILITY = "compatibility";
    public static final String MODE = "mode";
    public static final String NORMALIZE = "normalize";
    public static final String POLICY = "compatibilityPolicy";
    public static final String GROUP = "compatibilityGroup";
    public static final String ALIAS = "alias";

    /** All but the mode, which Confluent's API keeps apart. */
    public static final List<String> CONFIG_KEYS = List.of(COMPATIBILITY, NORMALIZE, POLICY, GROUP, ALIAS);

    private static final Map<String, String> DEFAULTS =
            Map.of(COMPATIBILITY, CompatibilityLevel.BACKWARD.name(), MODE, Mode.READWRITE.name());

    /** Which changes a subject takes. */
    enum Mode {
        READWRITE,
        READONLY,
        /** Registrations bring their ids, and are not checked. */
        IMPORT
    }

    public static SubjectSettings of(SchemaRegistryImage image, SubjectName subject) {
        Map<String, String> values = new TreeMap<>(DEFAULTS);
        values.putAll(image.settingsOf(SubjectName.GLOBAL));
        values.putAll(image.settingsOf(subject.wholeContext()));
        values.putAll(image.settingsOf(subject));
        return new SubjectSettings(values);
    }

    /** The subject that requests for this name mean. An alias of an alias is not followed. */
    public static SubjectName resolveAlias(SchemaRegistryImage image, SubjectName subject) {
        String alias = image.settingsOf(subject).get(ALIAS);
        return alias == null ? subject : SubjectName.parse(alias, subject.context());
    }

    CompatibilityLevel level() {
        return CompatibilityLevel.valueOf(values.get(COMPATIBILITY));
    }

    Mode mode() {
        return Mode.valueOf(values.get(MODE));
    }

    CompatibilityPolicy policy() {
        return CompatibilityPolicy.valueOf(values.getOrDefault(POLICY, CompatibilityPolicy.STRICT.name()));
    }

    /** The property of the metadata whose value must be equal for two versions to be compared. */
    Optional<String> group() {
        return Optional.ofNullable(values.get(GROUP));
    }

    void checkWritable(SubjectName subject) {
        if (mode() == Mode.READONLY) {
            throw SchemaRegistryErrorCode.NOT_PERMITTED.because(
                    subject.title() + " is in mode READONLY; set its mode, or the one that it inherits, to READWRITE");
        }
    }
}
