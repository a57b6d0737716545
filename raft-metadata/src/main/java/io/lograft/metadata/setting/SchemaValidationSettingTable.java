package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.oneOf;

/** The settings that say which schemas the records of a topic must have. */
public final class SchemaValidationSettingTable {
    private static final String CONFLUENT_PACKAGE = "io.confluent.kafka.serializers.subject.";

    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.SCHEMAS);

    /**
     * The validation settings for either record keys or record values. Lograft's settings take precedence over
     * Confluent's.
     */
    public record Part(
            Setting<String> validation,
            Setting<String> strategy,
            Setting<Boolean> confluentValidation,
            Setting<String> confluentStrategy) {}

    private record PartKeys(String validation, String strategy, String confluentValidation, String confluentStrategy) {}

    public static final Part KEY = part(
            "key",
            new PartKeys(
                    "key.schema.validation",
                    "key.subject.name.strategy",
                    "confluent.key.schema.validation",
                    "confluent.key.subject.name.strategy"));
    public static final Part VALUE = part(
            "value",
            new PartKeys(
                    "value.schema.validation",
                    "value.subject.name.strategy",
                    "confluent.value.schema.validation",
                    "confluent.value.subject.name.strategy"));

    public static final Setting<String> MODE = ROWS.withoutBrokerKey(oneOf("enforce", "count"))
            .topicKey("schema.validation.mode")
            .byDefault("enforce")
            .described("With enforce, a record that fails validation is refused. With count, it is written, and only"
                    + " counted for its client.");

    private SchemaValidationSettingTable() {}

    private static Part part(String name, PartKeys keys) {
        return new Part(
                ROWS.withoutBrokerKey(oneOf("none", "id", "payload"))
                        .topicKey(keys.validation)
                        .byDefault("none")
                        .described("With id, each " + name + " must name a schema of its subject. With payload, it must"
                                + " also fit that schema to its last byte. A null " + name + " always passes."),
                ROWS.withoutBrokerKey(oneOf("topic", "record", "topic-record"))
                        .topicKey(keys.strategy)
                        .byDefault("topic")
                        .described("The subject of a " + name + " is TOPIC-" + name
                                + ", the full name of its record type, or" + " both as TOPIC-NAME."),
                ROWS.withoutBrokerKey(flag())
                        .topicKey(keys.confluentValidation)
                        .described("True means " + name + ".schema.validation=id, unless that is set."),
                ROWS.withoutBrokerKey(oneOf(
                                CONFLUENT_PACKAGE + "TopicNameStrategy",
                                CONFLUENT_PACKAGE + "RecordNameStrategy",
                                CONFLUENT_PACKAGE + "TopicRecordNameStrategy"))
                        .topicKey(keys.confluentStrategy)
                        .described("Confluent's form of " + name
                                + ".subject.name.strategy. It counts unless that is set."));
    }
}
