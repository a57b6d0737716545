package io.lograft.cli;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.Year;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a timestamp on the command line. It is either a date and time with a zone, or a number of seconds,
 * milliseconds, microseconds or nanoseconds since the epoch, whose magnitude decides the unit. A number is refused
 * if it may be a date without separators, or lies far in the future: a reset to it would skip every unread record.
 */
public final class TimestampParser {
    /** The forms that {@link #parse} takes, for descriptions of options. */
    public static final String FORMS = "seconds or milliseconds since the epoch, or like 2026-01-31T12:00:00Z";

    /** Below this a number is so early in 1970 that it is taken for the milliseconds of a test. */
    private static final BigDecimal SECONDS_MIN = BigDecimal.valueOf(100_000_000L);

    /**
     * Numbers below this are seconds. It is the year 5138 in seconds, and 1973 in milliseconds. Each finer unit's limit
     * is a thousand times higher.
     */
    private static final BigDecimal SECONDS_END = BigDecimal.valueOf(100_000_000_000L);

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,19}(\\.[0-9]{1,9})?");
    private static final Pattern DATE_TIME = Pattern.compile("([0-9]{4,}-[0-9]{2}-[0-9]{2})[Tt ](.+)");
    private static final DateTimeFormatter WITH_ZONE = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .appendPattern("[XXX][XX][X]")
            .toFormatter(Locale.ROOT);

    /** What {@code date} prints without separators, in the orders that people use. */
    private static final List<String> DATES_IN_DIGITS = List.of(
            "uuuuMM",
            "uuMMdd",
            "uuuuMMdd",
            "ddMMuuuu",
            "MMdduuuu",
            "uuuuMMddHH",
            "uuuuMMddHHmm",
            "uuMMddHHmmss",
            "uuuuMMddHHmmss",
            "uuuuMMddHHmmssSSS");

    private static final int YEAR_MIN = 2000;
    private static final Duration AHEAD_MAX = Duration.ofDays(366);

    private TimestampParser() {}

    /** Returns the line that shows the user which time a command has understood. */
    public static String note(Instant time) {
        return "the time is taken as " + time;
    }

    /** Returns true if the text is a number, whose unit {@link #parse} infers. */
    public static boolean isNumber(String text) {
        return NUMBER.matcher(text.strip()).matches();
    }

    /** Returns true if these digits are also a date from 2000 to next year. */
    public static boolean mayBeDate(String digits) {
        return DATES_IN_DIGITS.stream().anyMatch(form -> isDate(digits, form));
    }

    private static boolean isDate(String digits, String form) {
        if (digits.length() != form.length()) {
            return false;
        }
        try {
            int year =
                    DateTimeFormatter.ofPattern(form, Locale.ROOT).parse(digits).get(ChronoField.YEAR);
            return year >= YEAR_MIN && year <= Year.now(ZoneOffset.UTC).getValue() + 1;
        } catch (DateTimeException noDate) {
            return false;
        }
    }

    /** Parses a timestamp. Throws IllegalArgumentException if it is malformed or lacks a zone. */
    public static Instant parse(String text) {
        return parse(text, null);
    }

    /** Parses a timestamp like {@link #parse}, but reads one without a zone as UTC, as Kafka's tools do. */
    public static Instant parseUtc(String text) {
        return parse(text, ZoneOffset.UTC);
    }

    private static Instant parse(String text, ZoneOffset fallback) {
        String trimmed = text.strip();
        try {
            return isNumber(trimmed) ? number(trimmed) : dateTime(trimmed, fallback);
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("'" + text + "' is neither " + FORMS, e);
        }
    }

    private static Instant number(String text) {
        if (mayBeDate(text.replaceFirst("\\..*", ""))) {
            throw new IllegalArgumentException(
                    "'" + text + "' may be a date, or a time since the epoch; write it like 2026-01-31T12:00:00Z");
        }
        Instant time = sinceEpoch(new BigDecimal(text));
        if (time.isAfter(Instant.now().plus(AHEAD_MAX))) {
            throw new IllegalArgumentException("'" + text + "' would be " + time
                    + ", more than a year from now; write the time like 2026-01-31T12:00:00Z");
        }
        return time;
    }

    private static Instant sinceEpoch(BigDecimal number) {
        int digitsBelowSecond = number.compareTo(SECONDS_MIN) < 0 ? 3 : 0;
        while (digitsBelowSecond < 9 && number.compareTo(SECONDS_END.scaleByPowerOfTen(digitsBelowSecond)) >= 0) {
            digitsBelowSecond += 3;
        }
        if (number.compareTo(SECONDS_END.scaleByPowerOfTen(digitsBelowSecond)) >= 0) {
            throw new ArithmeticException("too far in the future");
        }
        BigDecimal seconds = number.scaleByPowerOfTen(-digitsBelowSecond);
        BigDecimal whole = seconds.setScale(0, RoundingMode.DOWN);
        long nanos = seconds.subtract(whole).movePointRight(9).longValue();
        return Instant.ofEpochSecond(whole.longValueExact(), nanos);
    }

    private static Instant dateTime(String text, ZoneOffset fallback) {
        Matcher parts = DATE_TIME.matcher(text);
        String normal = parts.matches() ? parts.group(1) + "T" + parts.group(2) : text;
        var parsed = WITH_ZONE.parseBest(normal, OffsetDateTime::from, LocalDateTime::from);
        if (parsed instanceof OffsetDateTime zoned) {
            return zoned.toInstant();
        }
        if (fallback == null) {
            throw new IllegalArgumentException("'" + text + "' has no zone: add Z for UTC, or an offset like +01:00");
        }
        return LocalDateTime.from(parsed).toInstant(fallback);
    }
}
