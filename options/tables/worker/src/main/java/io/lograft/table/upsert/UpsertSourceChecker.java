package io.lograft.table.upsert;

import io.lograft.table.commit.UpsertSource;

/** Refuses the records that would replace or delete rows that are not theirs. Show it the records in the order of reading. */
public final class UpsertSourceChecker {
    /** Each snapshot stores the texts. */
    private static final int CHARS_MAX = 200;

    private String keyForm;
    private String keyType;
    private String table;
    private boolean hasOtherTables;

    public UpsertSourceChecker(UpsertSource stored) {
        keyForm = stored.keyForm();
        keyType = stored.keyType();
        table = stored.table();
        hasOtherTables = stored.hasOtherTables();
    }

    /** Returns what to store with the records so far. */
    public UpsertSource source() {
        return new UpsertSource(keyForm, keyType, table, hasOtherTables);
    }

    public boolean hasKeys() {
        return !keyForm.isEmpty();
    }

    public boolean hasKeysWithSchema() {
        return hasKeys() && !keyForm.equals(RowKey.NO_SCHEMA);
    }

    /**
     * Throws unless the key can be compared with the earlier ones.
     *
     * @param typeName the full name of the key's type; empty if its format has none
     */
    public void checkKey(RowKey key, String typeName) throws InvalidRecordException {
        boolean hasUnsortedKeys =
                !key.unsortedForm().equals(key.form()) && keyForm.equals(shortened(key.unsortedForm()));
        if (hasUnsortedKeys && key.hasSortedJson()) {
            throw new InvalidRecordException("its key has several properties in JSON text, which the table's earlier"
                    + " keys may have in another order; write a new table with --table or --to");
        }
        String form = hasUnsortedKeys ? keyForm : shortened(key.form());
        String type = shortened(typeName.substring(typeName.lastIndexOf('.') + 1));
        if (differ(keyForm, form) && !hasKeysWithSchema()) {
            throw InvalidRecordException.ofWrongOption(
                    "its key has a schema, but the table compares its keys as bytes; continue with --key bytes, or write a new table from a new topic");
        }
        if (differ(keyForm, form)) {
            throw new InvalidRecordException("its key is " + form + ", but the earlier keys are " + keyForm
                    + "; if the primary key has changed, write a new table from a new topic");
        }
        if (differ(keyType, type)) {
            throw new InvalidRecordException("its key has the type " + type + ", but the earlier keys have " + keyType
                    + "; for keys of several types, write a new table with --key bytes");
        }
        keyForm = form;
        keyType = type.isEmpty() ? keyType : type;
    }

    /**
     * Notes a change of a row. Returns true if it is not from the first source table, whose truncations then do not apply.
     *
     * @param sourceTable empty if the record names none
     */
    public boolean noteChangeIn(String sourceTable) {
        String name = shortened(sourceTable);
        table = table.isEmpty() ? name : table;
        boolean isOther = differ(table, name);
        hasOtherTables |= isOther;
        return isOther;
    }

    /** Throws if the table may have rows of another source table. The rows do not say from which they came. */
    public void checkTruncationOf(String sourceTable) throws InvalidRecordException {
        String name = shortened(sourceTable);
        if (hasOtherTables || differ(table, name)) {
            throw new InvalidRecordException("it truncates " + name + ", but the topic also has the changes of other"
                    + " tables, whose rows must stay; delete the truncated rows yourself, and then skip it");
        }
        table = table.isEmpty() ? name : table;
    }

    private static boolean differ(String first, String second) {
        return !first.isEmpty() && !second.isEmpty() && !first.equals(second);
    }

    private static String shortened(String text) {
        return text.length() <= CHARS_MAX
                ? text
                : text.substring(0, CHARS_MAX) + "… " + Integer.toHexString(text.hashCode());
    }
}
