package io.lograft.table.column;

import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;

/** Iceberg's type promotions: int to long, float to double, and a decimal to more digits. */
final class IcebergTypePromotion {
    private IcebergTypePromotion() {}

    /** Returns true if the narrow type equals the wide one, or can be promoted to it. */
    static boolean includes(Type.PrimitiveType wide, Type.PrimitiveType narrow) {
        return TypeUtil.isPromotionAllowed(narrow, wide);
    }

    /** Turns a decoded value of the narrow type into one for a column of the wide type. */
    static UnaryOperator<Object> conversion(Type wide, Type narrow) {
        if (wide.typeId() == Type.TypeID.TIMESTAMP) {
            // A decoded time may have nanoseconds, which Iceberg would round up before 1970.
            return value -> value instanceof OffsetDateTime time
                    ? time.truncatedTo(ChronoUnit.MICROS)
                    : ((LocalDateTime) value).truncatedTo(ChronoUnit.MICROS);
        }
        if (wide.typeId() == narrow.typeId()) {
            return UnaryOperator.identity();
        }
        return wide.typeId() == Type.TypeID.LONG
                ? value -> ((Number) value).longValue()
                : value -> ((Number) value).doubleValue();
    }
}
