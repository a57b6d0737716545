package io.lograft.table.decode;

import io.lograft.broker.schema.format.DecodeException;
import java.time.OffsetDateTime;
import org.apache.iceberg.util.DateTimeUtil;

/** Iceberg's timestamps count microseconds in 64 bits, which is less range than the formats have. */
public final class ColumnTimes {
    /** A little less than 64 bits hold, so that no library overflows on the way. */
    private static final long MICROS_MAX = 9_000_000_000_000_000_000L;

    private ColumnTimes() {}

    public static boolean fits(long count, long microsEach) {
        return count <= MICROS_MAX / microsEach && count >= -MICROS_MAX / microsEach;
    }

    /** The time that lies so many units after 1970. */
    static OffsetDateTime instant(long count, long microsEach) throws DecodeException {
        if (!fits(count, microsEach)) {
            throw new DecodeException("the timestamp " + count + " is out of range");
        }
        return DateTimeUtil.timestamptzFromMicros(count * microsEach);
    }
}
