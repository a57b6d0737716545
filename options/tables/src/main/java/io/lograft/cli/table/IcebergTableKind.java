package io.lograft.cli.table;

/** What the rows of an Iceberg table stand for. A table keeps its kind for good. */
public enum IcebergTableKind {
    /** Each record is a row. */
    APPEND,

    /** Each key has one row, which its newest record gives it. */
    UPSERT
}
