package io.lograft.broker.schema.registry;

/** A schema's id. Each context counts its own from 1. */
public record SchemaId(String context, int number) implements Comparable<SchemaId> {
    @Override
    public int compareTo(SchemaId other) {
        return number != other.number ? Integer.compare(number, other.number) : context.compareTo(other.context);
    }
}
