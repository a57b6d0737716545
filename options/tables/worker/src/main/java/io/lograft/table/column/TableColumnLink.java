package io.lograft.table.column;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.iceberg.types.Types;

/**
 * Ties an Iceberg column to the fields of records that fill it. It stays valid if the table's owner renames, comments
 * or drops the column.
 *
 * @param parentId the struct that has the column, or {@link #TOP}
 * @param name the column's first name
 * @param aliases the other names and the identities of its fields
 * @param unit what its numbers count, if they are dates or times; otherwise empty
 */
record TableColumnLink(int id, int parentId, String name, boolean isJson, List<String> aliases, String unit) {
    static final int TOP = -1;

    /** The alias of a column such as {@code value} or {@code value__json} that the table had before it stored links. */
    static final String INHERITED = "(inherited)";

    private static final int ALIASES_MAX = 100;
    private static final String NUMBERED = "(field ";
    private static final String JSON_DOC = "JSON text";
    private static final Pattern IDENTITY = Pattern.compile("\\((type \\S+|\\w+) of [^)]+\\)");

    /** Links a column by its name and comment. It may be new, or come from Lograft 0.5.0 or from the table's owner. */
    static TableColumnLink of(int parentId, Types.NestedField column) {
        String doc = Objects.requireNonNullElse(column.doc(), "");
        List<String> identities =
                IDENTITY.matcher(doc).results().map(MatchResult::group).toList();
        return new TableColumnLink(column.fieldId(), parentId, column.name(), doc.contains(JSON_DOC), identities, "");
    }

    /** Returns the comment of a new column, or null. */
    static String docFor(TableValueType.Field field) {
        String doc = (TableValueType.innermost(field.shape()) instanceof TableValueType.AsJson ? JSON_DOC + " " : "")
                + field.identity();
        return doc.isEmpty() ? null : doc.strip();
    }

    /** Returns true if the column is that of another branch of the field's union. */
    boolean isOfSibling(TableValueType.Field field) {
        if (field.identity().isEmpty() || aliases.contains(field.identity())) {
            return false;
        }
        String owner = field.identity().substring(field.identity().indexOf(" of "));
        return aliases.stream().anyMatch(alias -> alias.endsWith(owner));
    }

    /** One column of a struct has this alias if the Avro record of this name has filled the struct. */
    static String aliasOfRecord(String recordName) {
        return "(record " + recordName + ")";
    }

    TableColumnLink withAlias(String alias) {
        if (alias.isEmpty() || alias.equals(name) || aliases.contains(alias) || aliases.size() >= ALIASES_MAX) {
            return this;
        }
        List<String> more = new ArrayList<>(aliases);
        more.add(alias);
        return new TableColumnLink(id, parentId, name, isJson, List.copyOf(more), unit);
    }

    /**
     * Lograft 0.8.0 and earlier linked Protobuf fields by their numbers, and so to the columns of other names. Returns
     * the link without those numbers and names.
     */
    TableColumnLink withoutNumberedFields() {
        if (aliases.stream().noneMatch(alias -> alias.startsWith(NUMBERED))) {
            return this;
        }
        List<String> kept = aliases.stream()
                .filter(alias -> alias.startsWith("(") ? !alias.startsWith(NUMBERED) : name.startsWith(alias + "__"))
                .toList();
        return new TableColumnLink(id, parentId, name, isJson, kept, unit);
    }

    TableColumnLink withUnit(String newUnit) {
        return new TableColumnLink(id, parentId, name, isJson, aliases, newUnit);
    }

    TableColumnLink withId(int newId) {
        return new TableColumnLink(newId, parentId, name, isJson, aliases, unit);
    }
}
