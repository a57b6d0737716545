package io.lograft.broker.decode;

/** Selects a record's key or its value, each of which can have a schema. */
public enum KeyOrValue {
    KEY("__key_schema_id"),
    VALUE("__value_schema_id");

    private final String header;

    KeyOrValue(String header) {
        this.header = header;
    }

    /** The header in which a serializer may name the schema, instead of in a prefix. */
    public String header() {
        return header;
    }

    /** The subject under which serializers register this part's schemas by default. */
    public String subject(String topic) {
        return topic + (this == KEY ? "-key" : "-value");
    }
}
