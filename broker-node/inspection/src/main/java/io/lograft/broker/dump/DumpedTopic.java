package io.lograft.broker.dump;

import io.lograft.record.DecodedRecord;

/** An internal topic whose records {@code log dump} decodes only through an option. Without it, they are shown as bytes. */
public interface DumpedTopic {
    String name();

    /** Returns the fields of a record that has a key. A user's topic may have the same name, so it must take any bytes. */
    Record fieldsOf(DecodedRecord record);
}
