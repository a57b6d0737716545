package io.lograft.model;

import java.util.List;

/**
 * The type, text and references of a schema, as submitted to the schema registry.
 *
 * @param type {@code AVRO}, {@code PROTOBUF} or {@code JSON}
 * @param metadata Confluent's field of this name as a JSON object; empty for none
 * @param ruleSet Confluent's rule set as a JSON object, which clients execute; empty for none
 */
public record SchemaDefinition(
        String type, String text, List<SchemaReference> references, String metadata, String ruleSet) {
    /** An empty type means Avro, as in Confluent's API. */
    public SchemaDefinition {
        type = type.isEmpty() ? "AVRO" : type;
        references = List.copyOf(references);
    }

    /** A schema without references, metadata and rules. */
    public static SchemaDefinition of(String type, String text) {
        return new SchemaDefinition(type, text, List.of(), "", "");
    }

    public SchemaDefinition withText(String other) {
        return new SchemaDefinition(type, other, references, metadata, ruleSet);
    }

    public SchemaDefinition withReferences(List<SchemaReference> others) {
        return new SchemaDefinition(type, text, others, metadata, ruleSet);
    }
}
