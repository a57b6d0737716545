package io.lograft.broker.rest;

import io.lograft.proto.v1.NewRecord;
import java.util.concurrent.TimeUnit;

/** The values of the parameter {@code timestamp_unit}, which applies to timestamps and delivery times. Pure. */
enum RestTimestampUnit {
    S(TimeUnit.SECONDS),
    MS(TimeUnit.MILLISECONDS),
    US(TimeUnit.MICROSECONDS),
    NS(TimeUnit.NANOSECONDS);

    /** As seconds, these are the years 1973 to 5138. As milliseconds, they are 1970 to 1973. */
    private static final long LIKELY_SECONDS_MIN = 100_000_000L;

    private static final long LIKELY_SECONDS_MAX = 100_000_000_000L;

    private final TimeUnit unit;

    RestTimestampUnit(TimeUnit unit) {
        this.unit = unit;
    }

    /** Turns the record's times from this unit into milliseconds. */
    void convert(NewRecord.Builder record) {
        record.setTimestampMs(unit.toMillis(record.getTimestampMs()))
                .setDeliverAtMs(unit.toMillis(record.getDeliverAtMs()));
    }

    static boolean looksLikeSeconds(long time) {
        return time >= LIKELY_SECONDS_MIN && time < LIKELY_SECONDS_MAX;
    }
}
