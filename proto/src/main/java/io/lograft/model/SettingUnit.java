package io.lograft.model;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The unit of a numeric setting, which follows from the suffix of its name ({@code log.retention.ms}). It converts
 * values with an explicit unit: {@code 7d} is 604800000 for a setting in milliseconds.
 */
public enum SettingUnit {
    MILLISECONDS(1, "milliseconds, or with a unit such as 30s, 15min, 12h or 7d"),
    SECONDS(1_000, "seconds, or with a unit such as 15min, 12h or 7d"),
    MINUTES(60_000, "minutes, or with a unit such as 12h or 7d"),
    HOURS(3_600_000, "hours, or with a unit such as 12h or 7d"),
    /** KB, MB, GB and TB are powers of 1024 here, as for the JVM's own sizes, and so are KiB, MiB, GiB and TiB. */
    BYTES(1, "bytes, or with a unit such as 512KB, 10MB or 1GB"),
    /** A number without a unit. */
    COUNT(1, "");

    private static final int CHARS_MAX = 40;
    private static final Pattern NUMBER =
            Pattern.compile("([+-]?[0-9]+(?:_[0-9]+)*)(\\.[0-9]+)?(?:\\s*([a-zA-Z]+)(?:/s)?)?");

    private static final Pattern LONG_TIME =
            Pattern.compile("(^|\\.)(retention|roll|segment|compaction\\.lag|expiration)\\.ms$");

    /** A word for a unit, in lower case, and its size in milliseconds or in bytes. */
    private record Word(long factor, List<String> spellings) {
        private Word(long factor, String... spellings) {
            this(factor, List.of(spellings));
        }
    }

    private static final List<Word> TIMES = List.of(
            new Word(1, "ms", "msec", "millis", "millisecond", "milliseconds"),
            new Word(1_000, "s", "sec", "secs", "second", "seconds"),
            new Word(60_000, "m", "min", "mins", "minute", "minutes"),
            new Word(3_600_000, "h", "hr", "hrs", "hour", "hours"),
            new Word(86_400_000, "d", "day", "days"),
            new Word(7 * 86_400_000, "w", "week", "weeks"));

    private static final List<Word> SIZES = List.of(
            new Word(1, "b", "byte", "bytes"),
            new Word(1L << 10, "k", "kb", "kib"),
            new Word(1L << 20, "m", "mb", "mib"),
            new Word(1L << 30, "g", "gb", "gib"),
            new Word(1L << 40, "t", "tb", "tib"));

    private final long factor;
    private final String description;

    SettingUnit(long factor, String description) {
        this.factor = factor;
        this.description = description;
    }

    /** Returns the unit that a setting's name implies. */
    public static SettingUnit of(String setting) {
        List<String> words = Arrays.asList(setting.split("\\.", -1));
        return switch (words.getLast()) {
            case "ms" -> MILLISECONDS;
            case "seconds" -> SECONDS;
            case "minutes" -> MINUTES;
            case "hours" -> HOURS;
            case "bytes" -> BYTES;
            default -> words.contains("bytes") || setting.endsWith("buffer.size") ? BYTES : COUNT;
        };
    }

    /** Describes the accepted units for users. Empty for a plain count. */
    public String description() {
        return description;
    }

    /**
     * Parses a number with optional underscores and an optional unit. Throws IllegalArgumentException if it is invalid,
     * or not a whole number in this unit, and {@link AmbiguousValueException} if it has two meanings.
     */
    public long parse(String text) {
        Matcher matcher = NUMBER.matcher(text.length() > CHARS_MAX ? "" : text);
        if (!matcher.matches()) {
            throw new NumberFormatException("not a number");
        }
        long number = number(matcher);
        Optional<String> ambiguity = ambiguity(matcher);
        if (ambiguity.isPresent()) {
            throw new AmbiguousValueException(ambiguity.get(), number);
        }
        return number;
    }

    private Optional<String> ambiguity(Matcher parts) {
        String fraction = Objects.requireNonNullElse(parts.group(2), "");
        String word = Objects.requireNonNullElse(parts.group(3), "");
        String amount = parts.group(1) + fraction;
        if (this != BYTES && word.equals("M")) {
            return Optional.of(
                    "M may mean minutes or months; write " + amount + "min, or a number of days such as 30d");
        }
        if (amount.matches("[1-9][0-9]{0,2}\\.[0-9]{3}")) {
            String decimal = amount.endsWith("0") ? amount.replaceFirst("\\.?0{1,3}$", "") : amount + "0";
            return Optional.of("the dot may separate thousands or a fraction; write " + amount.replace(".", "") + word
                    + " or " + decimal + word);
        }
        if (word.matches("[KMGT]i?b") && parts.group().endsWith("/s")) {
            return Optional.of(
                    word + "/s may mean bits or bytes; for bytes, write " + amount + word.replace('b', 'B') + "/s");
        }
        return Optional.empty();
    }

    private long number(Matcher matcher) {
        String digits = matcher.group(1).replace("_", "");
        String fraction = matcher.group(2);
        String word = matcher.group(3);
        if (fraction == null && word == null) {
            return Long.parseLong(digits);
        }
        long given = word == null ? factor : factor(word.toLowerCase(Locale.ROOT));
        BigDecimal whole =
                new BigDecimal(digits + (fraction == null ? "" : fraction)).multiply(BigDecimal.valueOf(given));
        BigDecimal[] parts = whole.divideAndRemainder(BigDecimal.valueOf(factor));
        if (parts[1].signum() != 0) {
            throw new IllegalArgumentException("that is not a whole number of " + name().toLowerCase(Locale.ROOT));
        }
        try {
            return parts[0].longValueExact();
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("that is too large", e);
        }
    }

    private long factor(String word) {
        List<Word> words = switch (this) {
            case MILLISECONDS, SECONDS, MINUTES, HOURS -> TIMES;
            case BYTES -> SIZES;
            case COUNT -> List.of();
        };
        return words.stream()
                .filter(known -> known.spellings().contains(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("\"" + word + "\" is not a unit of this setting"))
                .factor();
    }

    /**
     * Returns a warning for a millisecond value that was probably meant as seconds, such as 3600, 86400 or 604800. Only
     * settings that are usually hours or days are checked, because such a value is plausible for a timeout.
     */
    public static Optional<String> secondsNote(String setting, String value) {
        if (!LONG_TIME.matcher(setting).find() || !value.matches("[0-9]{1,18}")) {
            return Optional.empty();
        }
        long milliseconds = Long.parseLong(value);
        boolean isRoundInSecondsOnly = milliseconds > 0 && milliseconds % 3_600 == 0 && milliseconds % 60_000 != 0;
        return isRoundInSecondsOnly
                ? Optional.of(setting + "=" + value + " is a number of milliseconds; if seconds were meant, write "
                        + value + "s")
                : Optional.empty();
    }
}
