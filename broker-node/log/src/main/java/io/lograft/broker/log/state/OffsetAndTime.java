package io.lograft.broker.log.state;

/** The offset and timestamp of a record found by a timestamp search. */
public record OffsetAndTime(long offset, long timestampMs) {}
