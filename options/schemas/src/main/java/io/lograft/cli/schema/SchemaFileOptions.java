package io.lograft.cli.schema;

import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.cli.CliFailure;
import io.lograft.model.NotUtf8Exception;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The arguments that {@code schema register} and {@code schema check} share: a subject, and a schema file with its type
 * and references.
 */
final class SchemaFileOptions {
    /** A file may begin with a byte order mark. */
    private static final int BYTES_MAX = SchemaLimits.BYTES_MAX + 3;

    private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+?)(?::([1-9][0-9]{0,8}|latest))?");

    @Parameters(
            index = "0",
            paramLabel = "SUBJECT",
            description = "The subject. For a topic's values it is TOPIC-value.")
    private String subject;

    @Parameters(index = "1", paramLabel = "FILE", description = "The schema, or - for standard input.")
    private String file;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description =
                    "avro, protobuf or json. Default: protobuf for FILE.proto, json for FILE.json, and else avro.")
    private String type;

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT[:VERSION]",
            description =
                    "A version that the schema imports under this name; may be repeated. Default version: the latest.")
    private List<String> references = List.of();

    String subject() {
        return subject;
    }

    SchemaDefinition read() throws IOException {
        List<SchemaReference> imported =
                references.stream().map(SchemaFileOptions::reference).toList();
        return SchemaDefinition.of(type(), text()).withReferences(imported);
    }

    private String type() {
        if (type != null) {
            return type.toUpperCase(Locale.ROOT);
        }
        String name = file.toLowerCase(Locale.ROOT);
        if (name.endsWith(".proto")) {
            return "PROTOBUF";
        }
        return name.endsWith(".json") ? "JSON" : "AVRO";
    }

    private String text() throws IOException {
        byte[] bytes;
        if (file.equals("-")) {
            bytes = System.in.readNBytes(BYTES_MAX + 1);
        } else {
            try (InputStream in = Files.newInputStream(Path.of(file))) {
                bytes = in.readNBytes(BYTES_MAX + 1);
            }
        }
        if (bytes.length > BYTES_MAX) {
            throw new CliFailure(
                    "INVALID_SCHEMA", file + " is larger than the " + SchemaLimits.BYTES_MAX + " bytes of a schema");
        }
        try {
            return Utf8Text.decode(bytes);
        } catch (NotUtf8Exception notText) {
            throw new CliFailure("INVALID_SCHEMA", file + ": " + notText.getMessage());
        }
    }

    private static SchemaReference reference(String text) {
        Matcher parts = REFERENCE.matcher(text);
        if (!parts.matches()) {
            throw new CliFailure(CliFailure.USAGE, "--reference '" + text + "' is not like NAME=SUBJECT[:VERSION]");
        }
        return new SchemaReference(
                parts.group(1),
                parts.group(2),
                new SchemaVersionOptionConverter().convert(Objects.toString(parts.group(3), "latest")));
    }
}
