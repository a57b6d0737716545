package io.lograft.broker.validation;

import io.lograft.metadata.setting.SchemaValidationSettingTable;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A topic's settings for validating produced keys and values against the schema registry.
 *
 * @param isEnforced false if records that fail validation are only counted, and not rejected
 */
public record TopicSchemaValidationRules(Part key, Part value, boolean isEnforced) {
    public static final TopicSchemaValidationRules NONE = of(Map.of());

    /** How much of a key or a value is checked. */
    public enum Depth {
        NONE,
        ID,
        PAYLOAD
    }

    /** What a subject is named after. */
    public enum Naming {
        TOPIC,
        RECORD,
        TOPIC_RECORD
    }

    /** The rules for keys, or those for values. */
    public record Part(Depth depth, Naming naming) {
        private static Part of(SchemaValidationSettingTable.Part settings, Map<String, String> topic) {
            String depth = settings.validation()
                    .ofTopic(topic)
                    .orElse(settings.confluentValidation().ofTopic(topic).orElse(false) ? "id" : "none");
            // The class TopicRecordNameStrategy means topic-record.
            String naming = settings.strategy()
                    .ofTopic(topic)
                    .or(() -> settings.confluentStrategy()
                            .ofTopic(topic)
                            .map(type ->
                                    type.replaceAll(".*\\.|NameStrategy", "").replace("TopicRecord", "topic-record")))
                    .orElse("topic");
            return new Part(Depth.valueOf(constant(depth)), Naming.valueOf(constant(naming)));
        }

        private static String constant(String word) {
            return word.replace('-', '_').toUpperCase(Locale.ROOT);
        }

        private boolean needsParsedSchemas() {
            return depth == Depth.PAYLOAD || (depth == Depth.ID && naming != Naming.TOPIC);
        }
    }

    /** Reads a topic's settings, which the quorum has checked. */
    public static TopicSchemaValidationRules of(Map<String, String> topic) {
        return new TopicSchemaValidationRules(
                Part.of(SchemaValidationSettingTable.KEY, topic),
                Part.of(SchemaValidationSettingTable.VALUE, topic),
                !SchemaValidationSettingTable.MODE.ofTopic(topic).equals(Optional.of("count")));
    }

    public boolean checksAnything() {
        return key.depth != Depth.NONE || value.depth != Depth.NONE;
    }

    /** Returns whether validating records against these rules may take long enough to keep other clients waiting. */
    boolean isCostly() {
        return key.needsParsedSchemas() || value.needsParsedSchemas();
    }
}
