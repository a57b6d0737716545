package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.lograft.broker.schema.format.Comparison;
import io.lograft.broker.schema.format.DecodeException;
import io.lograft.broker.schema.format.Findings;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.JsonText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.SchemaFormat;
import io.lograft.broker.schema.format.SchemaSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A JSON Schema of the drafts 4 to 2020-12. */
public final class JsonSchema extends ParsedSchema {
    private static final ObjectMapper PAYLOADS =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    private final String text;
    private final String meaning;
    private final JsonNode root;
    private final JsonDocuments documents;
    private final JsonValidator validator;

    private JsonSchema(String text, List<SchemaSource> references, Origin origin)
            throws InvalidSchemaException, IOException {
        this.text = text;
        this.meaning = digest(JsonText.canonical(JsonText.parseSchema(text)));
        this.root = JsonDocuments.SCHEMAS.readTree(text);
        if (!root.isObject() && !root.isBoolean()) {
            throw new InvalidSchemaException("it is no JSON object");
        }
        JsonValidator.Draft draft = JsonValidator.Draft.of(root);
        if (origin == Origin.NEW) {
            draft.ofSchemas().check(root, text.length());
        }
        this.documents = new JsonDocuments(root, references);
        this.validator = draft.validator(documents);
    }

    public static JsonSchema parse(String text, List<SchemaSource> references, Origin origin)
            throws InvalidSchemaException {
        JsonSchema schema;
        try {
            schema = new JsonSchema(text, references, origin);
        } catch (IOException invalid) {
            throw new InvalidSchemaException(DecodeException.detail(invalid));
        }
        if (origin == Origin.NEW) {
            if (!schema.documents.missing().isEmpty()) {
                throw new InvalidSchemaException("its $ref '"
                        + DecodeException.shortened(schema.documents.missing().getFirst())
                        + "' leads nowhere; no URL is fetched, so register that schema and name it in the references");
            }
            for (String pattern : schema.documents.patterns()) {
                requireValid(pattern);
            }
        }
        return schema;
    }

    private static void requireValid(String pattern) throws InvalidSchemaException {
        try {
            JsonPatterns.compile(pattern);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidSchemaException("its pattern '" + DecodeException.shortened(pattern) + "' is invalid: "
                    + DecodeException.detail(invalid));
        }
    }

    @Override
    public SchemaFormat format() {
        return SchemaFormat.JSON;
    }

    @Override
    public String meaning() {
        return meaning;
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
        return root.path("title").asText("");
    }

    @Override
    public void check(SchemaEnvelope envelope) throws IOException {
        check(ByteString.copyFrom(envelope.payload().slice()).toByteArray());
    }

    private void check(byte[] payload) throws IOException {
        JsonNode document;
        try {
            document = PAYLOADS.readTree(payload);
        } catch (JacksonException malformed) {
            throw new DecodeException("it is not valid JSON");
        }
        if (document.isMissingNode()) {
            throw new DecodeException("it is empty, which is not valid JSON");
        }
        validator.check(document, payload.length);
    }

    @Override
    public byte[] payloadOf(String json, String typeName) throws IOException {
        byte[] payload = json.getBytes(StandardCharsets.UTF_8);
        check(payload);
        return payload;
    }

    @Override
    protected Findings reading(ParsedSchema writer, Comparison comparison) {
        JsonSchema other = (JsonSchema) writer;
        return new JsonCompatibility(documents, other.documents, comparison).compare(root, other.root);
    }
}
