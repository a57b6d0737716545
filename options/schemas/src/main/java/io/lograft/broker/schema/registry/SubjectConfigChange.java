package io.lograft.broker.schema.registry;

import io.lograft.broker.schema.format.CompatibilityPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A request to change the settings, such as compatibility or mode, of a schema registry subject or context.
 *
 * @param changes the new values; an empty value removes the setting
 * @param isForced true to allow entering IMPORT mode although there are subjects
 */
public record SubjectConfigChange(SubjectName owner, Map<String, String> changes, boolean isForced) {
    private static final int VALUE_CHARS_MAX = 1_000;

    /** Decides the change. The response is the owner's previous settings. */
    public SchemaRegistryWriteResult<Map<String, String>> decide(SchemaRegistryImage image) {
        Map<String, String> former = image.settingsOf(owner);
        SchemaRegistryRecord.Config next = appliedTo(former);
        if (image.has(next)) {
            return SchemaRegistryWriteResult.unchanged(former);
        }
        SubjectSettings before = SubjectSettings.of(image, owner);
        if (!changes.containsKey(SubjectSettings.MODE)) {
            before.checkWritable(owner);
        }
        boolean entersImport = before.mode() != SubjectSettings.Mode.IMPORT
                && SubjectSettings.Mode.IMPORT.name().equals(next.settings().get(SubjectSettings.MODE));
        if (entersImport && !isForced && hasLiveVersion(image)) {
            throw SchemaRegistryErrorCode.NOT_PERMITTED.because(
                    owner.title() + " has versions already; force the mode IMPORT if you mean to add to them");
        }
        return SchemaRegistryWriteResult.adding(image, List.of(next), former);
    }

    /** Returns true if it sets the mode READWRITE for the whole registry, or for its default context. */
    public boolean allowsAllWrites() {
        return (owner.equals(SubjectName.GLOBAL) || owner.equals(SubjectName.parse("")))
                && SubjectSettings.Mode.READWRITE.name().equalsIgnoreCase(changes.get(SubjectSettings.MODE));
    }

    /** Throws for a name, a key or a value that is not valid. */
    SchemaRegistryRecord.Config appliedTo(Map<String, String> former) {
        owner.checkStorable();
        Map<String, String> settings = new HashMap<>(former);
        changes.forEach((key, value) -> {
            if (!key.equals(SubjectSettings.MODE) && !SubjectSettings.CONFIG_KEYS.contains(key)) {
                throw SchemaRegistryErrorCode.INVALID_LEVEL.because(
                        "the setting '" + key + "' is not supported; there are "
                                + String.join(", ", SubjectSettings.CONFIG_KEYS) + " and " + SubjectSettings.MODE);
            }
            if (value.isEmpty()) {
                settings.remove(key);
            } else {
                settings.put(key, checked(key, value));
            }
        });
        return new SchemaRegistryRecord.Config(owner, settings);
    }

    private String checked(String key, String value) {
        if (value.length() > VALUE_CHARS_MAX) {
            throw SchemaRegistryErrorCode.INVALID_LEVEL.because(key + " may have " + VALUE_CHARS_MAX + " characters");
        }
        if (key.equals(SubjectSettings.ALIAS) && owner.isContext()) {
            throw SchemaRegistryErrorCode.INVALID_LEVEL.because("only a subject can be an alias");
        }
        return switch (key) {
            case SubjectSettings.COMPATIBILITY -> oneOf(CompatibilityLevel.values(), key, value);
            case SubjectSettings.MODE -> oneOf(SubjectSettings.Mode.values(), key, value);
            case SubjectSettings.POLICY -> oneOf(CompatibilityPolicy.values(), key, value);
            case SubjectSettings.NORMALIZE -> oneOf(new Boolean[] {true, false}, key, value);
            default -> value;
        };
    }

    private static String oneOf(Object[] allowed, String key, String value) {
        List<String> words = Stream.of(allowed).map(Object::toString).toList();
        SchemaRegistryErrorCode fault = key.equals(SubjectSettings.MODE)
                ? SchemaRegistryErrorCode.INVALID_MODE
                : SchemaRegistryErrorCode.INVALID_LEVEL;
        return words.stream()
                .filter(value::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() ->
                        fault.because(key + " is '" + value + "', and must be one of " + String.join(", ", words)));
    }

    private boolean hasLiveVersion(SchemaRegistryImage image) {
        return image.allVersions()
                .filter(version -> !version.isDeleted())
                .map(version -> version.name().subject())
                .anyMatch(subject -> owner.equals(SubjectName.GLOBAL)
                        || subject.equals(owner)
                        || subject.wholeContext().equals(owner));
    }
}
