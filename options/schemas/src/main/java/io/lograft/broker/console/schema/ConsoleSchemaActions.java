package io.lograft.broker.console.schema;

import io.lograft.broker.console.ConsoleQueryParameters;
import io.lograft.client.SchemaAdmin;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaReference;
import io.lograft.model.SchemaVersion;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Handles the web console's requests that check and register schemas. */
record ConsoleSchemaActions(SchemaAdmin schemas, ConsoleQueryParameters query) {
    private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+?)(?::([1-9][0-9]{0,8}))?");

    /** {@code reasons} is empty if the schema is compatible. */
    record SchemaChecked(List<String> reasons, List<String> warnings) {}

    /** A schema that the subject has already keeps its version. */
    record SchemaRegistered(int version, int id) {}

    SchemaChecked check() {
        SchemaAdmin.Compatibility found = schemas.check(subject(), definition());
        return new SchemaChecked(found.reasons(), found.warnings());
    }

    SchemaRegistered register() {
        SchemaVersion version = schemas.register(subject(), definition());
        return new SchemaRegistered(version.version(), version.id());
    }

    private String subject() {
        return query.required("subject").strip();
    }

    /** A browser sends the lines of a text area with carriage returns. */
    private SchemaDefinition definition() {
        return SchemaDefinition.of(
                        query.required("type"), query.required("schema").replace("\r\n", "\n"))
                .withReferences(query.text("references")
                        .lines()
                        .filter(line -> !line.isBlank())
                        .map(ConsoleSchemaActions::reference)
                        .toList());
    }

    private static SchemaReference reference(String line) {
        Matcher parts = REFERENCE.matcher(line.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException("the reference '" + line + "' is not like NAME=SUBJECT[:VERSION]");
        }
        return new SchemaReference(
                parts.group(1),
                parts.group(2),
                parts.group(3) == null ? SchemaVersion.LATEST : Integer.parseInt(parts.group(3)));
    }
}
