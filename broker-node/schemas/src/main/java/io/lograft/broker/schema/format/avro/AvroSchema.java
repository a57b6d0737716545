package io.lograft.broker.schema.format.avro;

import com.google.gson.stream.JsonWriter;
import io.lograft.broker.schema.format.Comparison;
import io.lograft.broker.schema.format.Findings;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.JsonText;
import io.lograft.broker.schema.format.LimitedText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.PayloadSchema;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.SchemaFormat;
import io.lograft.broker.schema.format.SchemaSource;
import io.lograft.broker.schema.format.SharedImports;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.avro.Schema;

/**
 * A parsed Avro schema. Its fingerprint covers all properties, because Avro's Parsing Canonical Form drops defaults and
 * logical types.
 */
public final class AvroSchema extends ParsedSchema implements PayloadSchema {
    private final String text;
    private final Schema root;
    private final String meaning;
    private final int ownChars;

    private AvroSchema(String text, Schema root, int ownChars) throws InvalidSchemaException {
        this.text = text;
        this.root = root;
        this.ownChars = ownChars;
        this.meaning = digest(JsonText.canonical(JsonText.parseSchema(root.toString())));
    }

    public static AvroSchema parse(String source, List<SchemaSource> references, Origin origin, SharedImports shared)
            throws InvalidSchemaException {
        String text = AvroText.plain(source);
        if (origin == Origin.NEW) {
            // Avro's parser does not tell the line of a syntax error.
            var unused = JsonText.parseSchema(text);
        }
        Optional<Schema> linked = AvroText.linked(text, references, origin, shared);
        if (linked.isPresent()) {
            return new AvroSchema(text, linked.get(), text.length());
        }
        Schema root = AvroText.copied(text, references, origin);
        return new AvroSchema(text, root, root.toString().length());
    }

    @Override
    public int ownChars() {
        return ownChars;
    }

    @Override
    public SchemaFormat format() {
        return SchemaFormat.AVRO;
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
        return form.equalsIgnoreCase("resolved") ? root.toString() : text;
    }

    @Override
    public String recordName() {
        return switch (root.getType()) {
            case RECORD, ENUM, FIXED -> root.getFullName();
            default -> "";
        };
    }

    @Override
    public void check(SchemaEnvelope envelope) throws IOException {
        AvroPayloads.read(root, envelope.payload(), AvroSink.NONE);
    }

    @Override
    public Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException {
        LimitedText json = new LimitedText(jsonCharsMax);
        AvroPayloads.read(root, envelope.payload(), new AvroValues(new JsonWriter(json)));
        return new Rendering(recordName(), json.toString());
    }

    @Override
    public byte[] payloadOf(String json, String typeName) throws IOException {
        return AvroWriter.encode(root, json);
    }

    @Override
    protected Findings reading(ParsedSchema writer, Comparison comparison) {
        return AvroCompatibility.of(root, ((AvroSchema) writer).root, comparison);
    }
}
