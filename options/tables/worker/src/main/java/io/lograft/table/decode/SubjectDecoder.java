package io.lograft.table.decode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.lograft.broker.schema.ParsedSchemaFetcher;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.avro.AvroSchema;
import io.lograft.table.column.UnusableTableOptionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Decodes values without a schema id by the subject that {@code --subject} names, as it is in one round.
 *
 * <p>JSON and Protobuf identify their fields, so the newest version decodes them. Avro's bytes have a meaning only with
 * their writer's version. So each version is tried, and a value is decoded only if all that fit it agree.
 */
final class SubjectDecoder {
    private static final int VERSIONS_MAX = 100;
    /** By default the factory would keep the keys of records' maps. */
    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build());

    private record Version(int number, AvroSchema schema, PayloadTableRowReader reader) {}

    private record Renaming(String name, String alias) {}

    private final PayloadTableRowReader usual;
    private final Set<Renaming> renamings = new HashSet<>();

    /** Newest first. It is empty if there is no choice. */
    private final List<Version> versions = new ArrayList<>();

    SubjectDecoder(
            ParsedSchemaFetcher registry,
            String subject,
            Optional<Integer> chosen,
            Supplier<IcebergStructLimiter> budgets)
            throws IOException {
        ParsedSchema named = (chosen.isPresent() ? registry.version(subject, chosen.get()) : registry.newest(subject))
                .orElseThrow(() -> new UnusableTableOptionException("the registry has no "
                        + chosen.map(number -> "version " + number + " of the ").orElse("") + "subject '" + subject
                        + "', which --subject names"));
        usual = PayloadTableRowReader.of(named, budgets);
        List<Integer> numbers =
                chosen.isEmpty() && named instanceof AvroSchema ? registry.versions(subject) : List.of();
        int count = numbers.size() > 1 ? Math.min(numbers.size(), VERSIONS_MAX) : 0;
        for (int number : numbers.reversed().subList(0, count)) {
            if (registry.version(subject, number).orElse(null) instanceof AvroSchema schema) {
                versions.add(new Version(number, schema, PayloadTableRowReader.of(schema, budgets)));
                addAliasesIn(JSON.readTree(schema.textIn("resolved")));
            }
        }
    }

    private void addAliasesIn(JsonNode node) {
        node.path("aliases")
                .forEach(alias -> renamings.add(new Renaming(node.path("name").asText(), alias.asText())));
        node.forEach(this::addAliasesIn);
    }

    DecodingOutcome decode(byte[] value) throws IOException {
        SchemaEnvelope envelope = PayloadTableRowReader.envelopeOf(ByteBuffer.wrap(value));
        Version fitting = null;
        String meaning = null;
        for (Version version : versions) {
            Optional<String> json = jsonOf(version, envelope);
            if (json.isPresent() && fitting == null) {
                fitting = version;
            } else if (json.isPresent() && !agree(meaning, json.get())) {
                return new DecodingOutcome.Undecodable(
                        null,
                        "versions " + version.number() + " and " + fitting.number()
                                + " of its subject decode it differently",
                        "name the writer's version with --subject-version");
            }
            meaning = json.orElse(meaning);
        }
        PayloadTableRowReader reader = fitting == null ? usual : fitting.reader();
        return DecodingOutcome.of(null, () -> reader.read(envelope));
    }

    /** Returns true if the texts differ at most in the names of renamed fields. */
    private boolean agree(String newerJson, String olderJson) throws IOException {
        if (newerJson.equals(olderJson)) {
            return true;
        }
        try (JsonParser newer = JSON.createParser(newerJson);
                JsonParser older = JSON.createParser(olderJson)) {
            for (JsonToken token = newer.nextToken(); token != null; token = newer.nextToken()) {
                if (token != older.nextToken()) {
                    return false;
                }
                boolean isRenamed = token == JsonToken.FIELD_NAME
                        && renamings.contains(new Renaming(newer.getText(), older.getText()));
                if (!isRenamed && !newer.getText().equals(older.getText())) {
                    return false;
                }
            }
            return true;
        } catch (JsonProcessingException beyondLimits) {
            return false;
        }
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
