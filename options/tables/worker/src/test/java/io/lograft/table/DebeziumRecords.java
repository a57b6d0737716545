package io.lograft.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lograft.record.RecordHeader;
import java.util.List;

/** Makes keys and values as Debezium sends them through Kafka Connect's JsonConverter. Write ' for " in all texts. */
final class DebeziumRecords {
    /** The source table has the columns id, name and body. */
    static final String COLUMNS = field("id", "int64") + "," + field("name", "string") + "," + field("body", "string");

    private DebeziumRecords() {}

    static String field(String name, String type) {
        return "{'field':'" + name + "','optional':true,'type':'" + type + "'}";
    }

    static byte[] key(String idType, long id) {
        return connectJson(field("id", idType), "{'id':" + id + "}");
    }

    static String row(long id, String name, String body) {
        return "{'id':" + id + ",'name':'" + name + "','body':'" + body + "'}";
    }

    /** The row after the change is JSON, and may be null. An update has the same row in {@code before}. */
    static byte[] change(String columns, String operation, String after, long timeUs) {
        return changeIn("customers", columns, operation, after, timeUs);
    }

    static byte[] changeIn(String table, String columns, String operation, String after, long timeUs) {
        String before = operation.equals("u") ? after : null;
        return envelope("'table':'" + table + "'", columns, operation, before, after, timeUs);
    }

    /** The source has JSON's properties {@code table}, {@code connector}, {@code snapshot} and {@code ts_us}, or some. */
    static byte[] envelope(String source, String columns, String operation, String before, String after, long timeUs) {
        String sourceFields = String.join(
                ",",
                field("table", "string"),
                field("connector", "string"),
                field("snapshot", "string"),
                field("ts_us", "int64"));
        return connectJson(
                String.join(
                        ",",
                        struct("before", columns),
                        struct("after", columns),
                        struct("source", sourceFields),
                        field("op", "string"),
                        field("ts_ms", "int64"),
                        field("ts_us", "int64")),
                "{'source':{" + source + "},'before':" + before + ",'after':" + after + ",'op':'" + operation
                        + "','ts_ms':" + timeUs / 1_000 + ",'ts_us':" + timeUs + "}");
    }

    /** MongoDB's document is one text, which an update lacks if the document has been deleted since. */
    static byte[] documentChange(String operation, String document, long timeUs) {
        return connectJson(
                String.join(
                        ",",
                        field("before", "string"),
                        field("after", "string"),
                        struct("source", field("connector", "string")),
                        field("op", "string"),
                        field("ts_ms", "int64")),
                "{'source':{'connector':'mongodb'},'after':" + document + ",'op':'" + operation + "','ts_ms':"
                        + timeUs / 1_000 + "}");
    }

    static List<RecordHeader> formerKey(long id) {
        return List.of(new RecordHeader("__debezium.oldkey", bytes("{'id':" + id + "}")));
    }

    private static String struct(String name, String fields) {
        return "{'field':'" + name + "','optional':true,'type':'struct','fields':[" + fields + "]}";
    }

    static byte[] connectJson(String fields, String payload) {
        return bytes(
                "{'schema':{'type':'struct','optional':false,'fields':[" + fields + "]},'payload':" + payload + "}");
    }

    static byte[] bytes(String text) {
        return text.replace('\'', '"').getBytes(UTF_8);
    }
}
