package io.lograft.table.commit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.text.JsonTrees;

/**
 * What the records of a table with upserts have had in common so far. A text is empty until a record has shown it.
 *
 * @param keyForm the names and types of the keys' fields
 * @param keyType the name of the keys' Avro record or Protobuf message, without its namespace
 * @param table the source table that Debezium has named first
 * @param hasOtherTables true if Debezium has named another one since
 */
public record UpsertSource(String keyForm, String keyType, String table, boolean hasOtherTables) {
    static final UpsertSource UNKNOWN = new UpsertSource("", "", "", false);

    void addTo(ObjectNode json) {
        add(json, "key", keyForm);
        add(json, "keyType", keyType);
        add(json, "table", table);
        if (hasOtherTables) {
            json.put("otherTables", true);
        }
    }

    private static void add(ObjectNode json, String name, String text) {
        if (!text.isEmpty()) {
            json.put(name, text);
        }
    }

    static UpsertSource decode(ObjectNode json) {
        return new UpsertSource(text(json, "key"), text(json, "keyType"), text(json, "table"), json.has("otherTables"));
    }

    private static String text(ObjectNode json, String name) {
        return json.has(name) ? JsonTrees.text(json.get(name)) : "";
    }
}
