package io.lograft.table.column;

/**
 * Stands in for a part of a decoded record that its Iceberg column cannot hold completely. The row keeps its other
 * fields, and gets the reason in {@code _error} and the record's bytes in {@code _raw}.
 *
 * @param kept what the column gets instead; may be null
 */
public record FlawedValue(Object kept, String reason) {
    /** Returns a value whose column is null. */
    public static FlawedValue lost(String reason) {
        return new FlawedValue(null, reason);
    }
}
