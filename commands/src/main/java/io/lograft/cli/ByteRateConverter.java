package io.lograft.cli;

import io.lograft.model.AmbiguousValueException;
import io.lograft.model.SettingUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a CLI option in bytes per second, written as in a setting: 1048576, 10MB or 10MB/s. Pure. */
public final class ByteRateConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
        try {
            return SettingUnit.BYTES.parse(text);
        } catch (AmbiguousValueException ambiguous) {
            throw new TypeConversionException("'" + text + "': " + ambiguous.getMessage());
        } catch (IllegalArgumentException wrong) {
            throw new TypeConversionException("'" + text + "' is not a number of " + SettingUnit.BYTES.description());
        }
    }
}
