package io.lograft.broker.queue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.regex.Pattern;

/**
 * The parsed record header {@code lograft-deliver-at}, which delays a record's delivery from a queue. A numeric
 * timestamp may be in seconds, milliseconds, microseconds or nanoseconds. The unit that gives a year from 2001 to 2286
 * is chosen, or milliseconds if none does.
 *
 * <p>Successive leaders of a partition must parse a header alike, even if they run different Lograft versions. So any
 * new format must be enabled by a new flag in {@link QueueScanSettings}. Does no I/O.
 *
 * @param dueMs the delivery time since the Unix epoch; 0 for no delay
 * @param isUnreadable true if the header has a value that cannot be parsed as a time
 */
public record QueueDeliveryTime(long dueMs, boolean isUnreadable) {
    static final QueueDeliveryTime NONE = new QueueDeliveryTime(0, false);

    private static final QueueDeliveryTime UNREADABLE = new QueueDeliveryTime(0, true);
    private static final int BYTES_MAX = 64;
    private static final int DIGITS_MAX = 18;
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,19}(\\.[0-9]*)?([eE]\\+?[0-9]{1,2})?");
    private static final Pattern QUOTED = Pattern.compile("\".*\"|'.*'");

    /** Parses only whole milliseconds, as brokers of 0.3.0 do. */
    static QueueDeliveryTime ofDigits(byte[] value) {
        if (value == null || value.length == 0) {
            return NONE;
        }
        long number = 0;
        for (byte digit : value) {
            if (digit < '0' || digit > '9' || value.length > DIGITS_MAX) {
                return UNREADABLE;
            }
            number = number * 10 + (digit - '0');
        }
        return new QueueDeliveryTime(number, false);
    }

    public static QueueDeliveryTime ofAnyForm(byte[] value) {
        QueueDeliveryTime plain = ofDigits(value);
        if (!plain.isUnreadable) {
            return plain.dueMs == 0 ? NONE : ofNumber((double) plain.dueMs);
        }
        if (value.length == Long.BYTES && value[0] == 0) {
            return ofNumber((double) ByteBuffer.wrap(value).getLong());
        }
        if (value.length > BYTES_MAX) {
            return UNREADABLE;
        }
        String text = new String(value, StandardCharsets.UTF_8).strip();
        text = QUOTED.matcher(text).matches() ? text.substring(1, text.length() - 1) : text;
        return NUMBER.matcher(text).matches() ? ofNumber(Double.parseDouble(text)) : ofDate(text);
    }

    /** A small number is probably a duration, which has no start here. */
    private static QueueDeliveryTime ofNumber(double number) {
        if (number < 1e9 || number >= 1e19) {
            return number == 0 ? NONE : UNREADABLE;
        }
        double ms = number;
        if (number < 1e10) {
            ms = number * 1e3;
        } else if (number >= 1e18) {
            ms = number / 1e6;
        } else if (number >= 1e15 && number < 1e16) {
            ms = number / 1e3;
        }
        return new QueueDeliveryTime((long) Math.ceil(ms), false);
    }

    /** A date without an offset is refused, because the producer's time zone is not known. */
    private static QueueDeliveryTime ofDate(String text) {
        try {
            long ms = OffsetDateTime.parse(text.replace(' ', 'T'))
                    .toInstant()
                    .plusNanos(999_999)
                    .toEpochMilli();
            return new QueueDeliveryTime(Math.max(0, ms), false);
        } catch (DateTimeException | ArithmeticException noDate) {
            return UNREADABLE;
        }
    }
}
