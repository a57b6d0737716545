package io.lograft.cli;

import io.lograft.model.AmbiguousValueException;
import io.lograft.model.SettingUnit;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a duration in a CLI option, such as 10m. It requires a unit, because 10 could mean seconds or milliseconds.
 * Pure.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
    private static final Duration LONGEST = Duration.ofDays(36_500);

    @Override
    public Duration convert(String text) {
        String expected = "'" + text + "' is not a time like 500ms, 30s, 10m, 12h or 7d";
        if (!text.matches("0|[0-9].*[a-zA-Z]")) {
            throw new TypeConversionException(expected);
        }
        Duration time;
        try {
            time = Duration.ofMillis(SettingUnit.MILLISECONDS.parse(text));
        } catch (AmbiguousValueException ambiguous) {
            throw new TypeConversionException("'" + text + "': " + ambiguous.getMessage());
        } catch (IllegalArgumentException wrong) {
            throw new TypeConversionException(expected);
        }
        if (time.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("'" + text + "' is more than 100 years");
        }
        return time;
    }
}
