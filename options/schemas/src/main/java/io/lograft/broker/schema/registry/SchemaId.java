package io.lograft.broker.schema.registry;

/** A schema's id within a context (namespace) of the schema registry. Each context numbers its schemas from 1. */
public record SchemaId(String context, int number) implements Comparable<SchemaId> {
    @Override
    public int compareTo(SchemaId other) {
        return number != other.number ? Integer.compare(number, other.number) : context.compareTo(other.context);
    }
}
