package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.CanonicalJson;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import io.lograft.broker.schema.format.SchemaCompatibilityIssues;
import io.lograft.broker.schema.format.SchemaEnvelope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A parsed JSON Schema in the schema registry. Drafts 4 to 2020-12 are supported. */
public final class JsonSchema extends ParsedSchema {
    private final String text;
    private final String fingerprint;
    private final String title;
    private final JsonSchemaDraftVersion draft;
    private final BundledJsonSchema documents;
    private final JsonSchemaDocumentValidator validator;

    private JsonSchema(String text, List<NamedSchemaText> references, Origin origin)
            throws InvalidSchemaException, IOException {
        this.text = text;
        this.fingerprint = digest(CanonicalJson.canonical(CanonicalJson.parseSchema(text)));
        JsonNode root = JsonTreeParser.schema(text);
        if (!root.isObject() && !root.isBoolean()) {
            throw new InvalidSchemaException("it is no JSON object");
        }
        this.title = root.path("title").asText("");
        // Registries take draft 7 unless the schema names another.
        this.draft = JsonSchemaDraftVersion.of(root, JsonSchemaDraftVersion.V7);
        JsonSchemaRefResolver resources = new JsonSchemaRefResolver(root, draft, references);
        if (origin == Origin.NEW) {
            if (root.path("type").asText("").matches("record|enum|fixed")) {
                throw new InvalidSchemaException(
                        "it looks like Avro, but was sent as JSON Schema; give --type avro, or the schemaType AVRO");
            }
            JsonSchemaDocumentValidator.ofSchemas(draft).check(root, text.length());
            resources.check();
        }
        this.documents = JsonSchemaBundler.bundle(root, resources);
        this.validator = JsonSchemaDocumentValidator.of(documents);
    }

    public static JsonSchema parse(String text, List<NamedSchemaText> references, Origin origin)
            throws InvalidSchemaException {
        try {
            return new JsonSchema(text, references, origin);
        } catch (IOException invalid) {
            throw new InvalidSchemaException(PayloadDecodeException.detail(invalid));
        }
    }

    /** The schema with its references as one document of draft 2020-12, in which each {@code $ref} is a local pointer. It keeps the annotations that may declare a type, such as {@code format}. */
    public JsonNode joined() {
        return documents.annotated();
    }

    @Override
    public int ownChars() {
        return Math.max(text.length(), documents.chars());
    }

    @Override
    public SchemaFormat format() {
        return SchemaFormat.JSON;
    }

    @Override
    public String fingerprint() {
        return fingerprint;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String textIn(String form) {
        return text;
    }

    @Override
    public String recordName() {
        return title;
    }

    @Override
    public void check(SchemaEnvelope envelope) throws IOException {
        check(envelope.payload());
    }

    private void check(ByteBuffer payload) throws PayloadDecodeException {
        validator.check(JsonTreeParser.payload(payload, draft), payload.remaining());
    }

    @Override
    public byte[] payloadOf(String json, String typeName) throws IOException {
        byte[] payload = json.getBytes(StandardCharsets.UTF_8);
        check(ByteBuffer.wrap(payload));
        return payload;
    }

    @Override
    protected SchemaCompatibilityIssues checkCanRead(ParsedSchema writer, SchemaComparisonContext comparison) {
        BundledJsonSchema written = ((JsonSchema) writer).documents;
        return JsonSchemaCompatibility.of(documents, written, comparison)
                .and(new JsonSchemaMeanings(documents, written, comparison).compare());
    }
}
