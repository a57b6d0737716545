package io.lograft.cli.schema;

import io.lograft.model.SchemaVersion;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a schema version in a CLI option: a number, or {@code latest}. Pure. */
final class SchemaVersionOptionConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        if (text.equals("latest")) {
            return SchemaVersion.LATEST;
        }
        if (!text.matches("[1-9][0-9]{0,8}")) {
            throw new TypeConversionException("'" + text + "' is neither a version from 1 on nor latest");
        }
        return Integer.valueOf(text);
    }
}
