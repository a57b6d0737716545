package io.lograft.metadata.setting;

import io.lograft.model.SettingUnit;
import java.time.Duration;
import java.util.function.LongFunction;
import java.util.regex.Pattern;

/**
 * The allowed values of an integer setting, which users may write with a unit. A value outside {@code min} to
 * {@code max} is rejected. An accepted value is then clamped to the range from {@code least} to {@code most}, which is
 * narrower where Kafka accepts more than Lograft supports.
 *
 * @param least the lowest value that takes effect
 * @param most the highest value that takes effect
 * @param isLimit true if users may write -1 for "no limit", which is read as {@code max}
 */
public record NumericSettingRange<T>(
        SettingType type, long min, long max, long least, long most, boolean isLimit, LongFunction<T> conversion)
        implements AllowedSettingValues<T> {
    private static final String NO_LIMIT = "-1";
    private static final Pattern FLOATING = Pattern.compile("[0-9]*\\.?[0-9]+([eE][+-]?[0-9]+)?");

    public static NumericSettingRange<Integer> ints(int min, int max) {
        return new NumericSettingRange<>(SettingType.INT, min, max, min, max, false, Math::toIntExact);
    }

    public static NumericSettingRange<Integer> intsFrom(int min) {
        return ints(min, Integer.MAX_VALUE);
    }

    public static NumericSettingRange<Long> longs(long min, long max) {
        return new NumericSettingRange<>(SettingType.LONG, min, max, min, max, false, Long::valueOf);
    }

    public static NumericSettingRange<Long> longsFrom(long min) {
        return longs(min, Long.MAX_VALUE);
    }

    public static NumericSettingRange<Duration> millis(long min, long max) {
        SettingType type = max > Integer.MAX_VALUE ? SettingType.LONG : SettingType.INT;
        return new NumericSettingRange<>(type, min, max, min, max, false, Duration::ofMillis);
    }

    /** Returns a range that also accepts -1 for no limit. */
    public NumericSettingRange<T> orNoLimit() {
        return new NumericSettingRange<>(type, min, max, least, most, true, conversion);
    }

    /**
     * Returns a range that clamps values to these bounds, for a setting where Kafka accepts more than Lograft supports.
     */
    public NumericSettingRange<T> adjustedTo(long low, long high) {
        return new NumericSettingRange<>(type, min, max, low, high, isLimit, conversion);
    }

    /**
     * Returns a range that accepts floating-point numbers, as Kafka does for some settings. The fraction is dropped.
     */
    public NumericSettingRange<T> floating() {
        return new NumericSettingRange<>(SettingType.DOUBLE, min, max, least, most, isLimit, conversion);
    }

    @Override
    public String describe(SettingUnit unit) {
        return "a whole number" + (max == Long.MAX_VALUE ? ", at least " + min : " from " + min + " to " + max)
                + (unit.description().isEmpty() ? "" : " (" + unit.description() + ")")
                + (isLimit ? ", or -1 for no limit" : "")
                + (least > min ? "; a value below " + least + " is raised to that" : "")
                + (most < max ? "; a value above " + most + " is lowered to that" : "");
    }

    @Override
    public String plain(String written, SettingUnit unit) {
        return Long.toString(Math.clamp(number(written, unit), least, most));
    }

    @Override
    public boolean isAdjusted(String written, SettingUnit unit) {
        long number = number(written, unit);
        return number < least || number > most;
    }

    private long number(String written, SettingUnit unit) {
        if (isLimit && written.equals(NO_LIMIT)) {
            return max;
        }
        boolean isFloating =
                type == SettingType.DOUBLE && FLOATING.matcher(written).matches();
        long number = isFloating ? (long) Double.parseDouble(written) : unit.parse(written);
        if (number < min || number > max) {
            throw written.matches("[+-]?[0-9]+")
                    ? new NumberFormatException("out of range")
                    : new IllegalArgumentException("that is " + number);
        }
        return number;
    }

    @Override
    public T parse(String plain) {
        long number = Long.parseLong(plain);
        if (number < min || number > max) {
            throw new NumberFormatException("out of range");
        }
        return conversion.apply(number);
    }
}
