package io.lograft.table.commit;

import com.google.gson.JsonObject;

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

    void addTo(JsonObject json) {
        add(json, "key", keyForm);
        add(json, "keyType", keyType);
        add(json, "table", table);
        if (hasOtherTables) {
            json.addProperty("otherTables", true);
        }
    }

    private static void add(JsonObject json, String name, String text) {
        if (!text.isEmpty()) {
            json.addProperty(name, text);
        }
    }

    static UpsertSource decode(JsonObject json) {
        return new UpsertSource(text(json, "key"), text(json, "keyType"), text(json, "table"), json.has("otherTables"));
    }

    private static String text(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsString() : "";
    }
}
