package io.lograft.table.decode;

import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.table.column.FlawedValue;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.function.Function;
import org.apache.iceberg.types.Types;

/**
 * Converts dates, times and numbers to the values of Iceberg columns, for all record formats. The methods throw if a
 * column cannot hold the value, so call them within {@link #orFlawed}.
 */
final class ColumnConversions {
    static final int DIGITS_MAX = 38;

    /** Counting the digits of a larger number, or changing its scale, would take long. */
    private static final int BITS_MAX = 4_096;

    private static final int SCALE_MAX = 1_000;
    private static final int DOUBLE_DIGITS = 17;

    private ColumnConversions() {}

    /** Returns the converted value, or a {@link FlawedValue} with the reason why there is none. */
    static <T> Object orFlawed(T value, Function<T, Object> conversion) {
        try {
            return conversion.apply(value);
        } catch (DateTimeException | ArithmeticException | IllegalArgumentException unfit) {
            return FlawedValue.lost(PayloadDecodeException.detail(unfit));
        }
    }

    static LocalDate date(long epochDay) {
        if (epochDay < Integer.MIN_VALUE || epochDay > Integer.MAX_VALUE) {
            throw new DateTimeException("the date " + epochDay + " is out of range");
        }
        return LocalDate.ofEpochDay(epochDay);
    }

    /** Parses a time with an offset, as in RFC 3339. */
    static OffsetDateTime instant(String text) {
        OffsetDateTime time = OffsetDateTime.parse(text.replace(' ', 'T'));
        return IcebergTimestamps.instant(time.toEpochSecond(), 1_000_000).withNano(time.getNano());
    }

    /** Returns text, because Spark cannot read a table with a time column. MySQL's times may lie outside the day. */
    static String timeOfDay(long count, long nanosEach) {
        Duration time = Duration.ofNanos(Math.multiplyExact(count, nanosEach)).abs();
        long hours = time.toHours();
        String withinHour = DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(time.minusHours(hours)));
        return (count < 0 ? "-" : "") + (hours < 10 ? "0" : "") + hours + withinHour.substring("00".length());
    }

    static BigDecimal number(byte[] unscaled, int scale) {
        return new BigDecimal(new BigInteger(unscaled), scale);
    }

    /** Returns the number with the column's scale. If that rounds it, the result is a {@link FlawedValue}. */
    static Object decimal(BigDecimal number, Types.DecimalType type) {
        if (number.unscaledValue().bitLength() > BITS_MAX || Math.abs((long) number.scale()) > SCALE_MAX) {
            throw tooLong(type);
        }
        BigDecimal scaled = number.setScale(type.scale(), RoundingMode.HALF_EVEN);
        if (scaled.precision() > type.precision()) {
            throw tooLong(type);
        }
        return scaled.compareTo(number) == 0
                ? scaled
                : new FlawedValue(scaled, "a decimal was rounded to " + type.scale() + " places");
    }

    private static ArithmeticException tooLong(Types.DecimalType type) {
        return new ArithmeticException("a decimal has more than " + type.precision() + " digits");
    }

    /** Returns the nearest double. If that has other digits than the number, the result is a {@link FlawedValue}. */
    static Object real(BigDecimal number) {
        double nearest = number.doubleValue();
        if (Double.isInfinite(nearest)) {
            throw new ArithmeticException("a number is too large for a double");
        }
        // Some programs print a double with more digits than it needs, such as 0.10000000000000001.
        MathContext digits = new MathContext(Math.min(number.precision(), DOUBLE_DIGITS));
        boolean isKept = BigDecimal.valueOf(nearest).compareTo(number) == 0
                || new BigDecimal(nearest).round(digits).compareTo(number) == 0;
        return isKept ? nearest : new FlawedValue(nearest, "a number has more digits than a double");
    }
}
