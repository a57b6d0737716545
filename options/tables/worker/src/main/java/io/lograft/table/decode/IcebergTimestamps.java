package io.lograft.table.decode;

import java.time.DateTimeException;
import java.time.OffsetDateTime;
import org.apache.iceberg.util.DateTimeUtil;

/**
 * Converts timestamps to Iceberg's 64-bit microseconds, and checks that they fit. The record formats allow a wider
 * range.
 */
public final class IcebergTimestamps {
    /** Slightly below the 64-bit limit, so that no library overflows in a conversion. */
    private static final long MICROS_MAX = 9_000_000_000_000_000_000L;

    private IcebergTimestamps() {}

    public static boolean fits(long count, long microsEach) {
        return count <= MICROS_MAX / microsEach && count >= -MICROS_MAX / microsEach;
    }

    /** Returns the time that lies so many units after 1970, or throws a DateTimeException. */
    static OffsetDateTime instant(long count, long microsEach) {
        if (!fits(count, microsEach)) {
            throw new DateTimeException("the timestamp " + count + " is out of range");
        }
        return DateTimeUtil.timestamptzFromMicros(count * microsEach);
    }
}
