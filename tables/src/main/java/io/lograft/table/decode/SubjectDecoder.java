package io.lograft.table.decode;

import io.lograft.broker.schema.ParsedSchemaFetcher;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.avro.AvroSchema;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decodes values without a schema id by the subject that {@code --subject} names, as it is in one round.
 *
 * <p>JSON and Protobuf identify their fields, so the newest version decodes them. Avro's bytes have a meaning only with
 * their writer's version. So each version is tried, and a value is decoded only if all that fit it agree.
 */
final class SubjectDecoder {
    private static final int VERSIONS_MAX = 100;

    private record Version(int number, AvroSchema schema, PayloadTableRowReader reader) {}

    private final PayloadTableRowReader usual;

    /** Newest first. It is empty if there is no choice. */
    private final List<Version> versions = new ArrayList<>();

    SubjectDecoder(
            ParsedSchemaFetcher registry,
            String subject,
            Optional<Integer> chosen,
            Supplier<IcebergStructLimiter> budgets)
            throws IOException {
        ParsedSchema named = (chosen.isPresent() ? registry.version(subject, chosen.get()) : registry.newest(subject))
                .orElseThrow(() -> new IOException("the registry has no "
                        + chosen.map(number -> "version " + number + " of the ").orElse("") + "subject '" + subject
                        + "', which --subject names"));
        usual = PayloadTableRowReader.of(named, budgets);
        List<Integer> numbers =
                chosen.isEmpty() && named instanceof AvroSchema ? registry.versions(subject) : List.of();
        if (numbers.size() > VERSIONS_MAX) {
            throw new IOException("the subject '" + subject + "' has more than " + VERSIONS_MAX
                    + " versions; name the writer's with --subject-version");
        }
        for (int number : numbers.size() > 1 ? numbers.reversed() : List.<Integer>of()) {
            if (registry.version(subject, number).orElse(null) instanceof AvroSchema schema) {
                versions.add(new Version(number, schema, PayloadTableRowReader.of(schema, budgets)));
            }
        }
    }

    DecodingOutcome decode(byte[] value) {
        SchemaEnvelope envelope = PayloadTableRowReader.envelopeOf(ByteBuffer.wrap(value));
        Version fitting = null;
        String meaning = null;
        for (Version version : versions) {
            Optional<String> json = jsonOf(version, envelope);
            if (json.isPresent() && fitting == null) {
                fitting = version;
                meaning = json.get();
            } else if (json.isPresent() && !json.get().equals(meaning)) {
                return new DecodingOutcome.Undecodable(
                        null,
                        "versions " + version.number() + " and " + fitting.number()
                                + " of its subject decode it differently",
                        "name the writer's version with --subject-version");
            }
        }
        PayloadTableRowReader reader = fitting == null ? usual : fitting.reader();
        return DecodingOutcome.of(null, () -> reader.read(envelope));
    }

    /** Returns empty if the value does not fit the version. */
    private static Optional<String> jsonOf(Version version, SchemaEnvelope envelope) {
        try {
            return Optional.of(version.schema()
                    .render(envelope, PayloadTableRowReader.JSON_CHARS_MAX)
                    .json());
        } catch (IOException misfit) {
            return Optional.empty();
        }
    }
}
