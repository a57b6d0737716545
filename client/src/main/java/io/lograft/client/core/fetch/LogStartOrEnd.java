package io.lograft.client.core.fetch;

/** The start or the end of a partition's log, as the target of a seek or an offset reset. */
public enum LogStartOrEnd {
    EARLIEST,
    LATEST
}
