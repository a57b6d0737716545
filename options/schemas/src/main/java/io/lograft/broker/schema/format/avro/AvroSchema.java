package io.lograft.broker.schema.format.avro;

import com.fasterxml.jackson.core.JsonGenerator;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.BoundedStringWriter;
import io.lograft.broker.schema.format.CanonicalJson;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.ParsedSchemaReferenceCache;
import io.lograft.broker.schema.format.PayloadJsonRenderer;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import io.lograft.broker.schema.format.SchemaCompatibilityIssues;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.text.JsonText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.avro.Schema;

/**
 * A parsed Avro schema. Its fingerprint covers all properties, because Avro's Parsing Canonical Form drops defaults and
 * logical types.
 */
public final class AvroSchema extends ParsedSchema implements PayloadJsonRenderer {
    private final String text;
    private final Schema root;
    private final String fingerprint;
    private final int ownChars;

    private AvroSchema(String text, Schema root, int ownChars) throws InvalidSchemaException {
        this.text = text;
        this.root = root;
        this.ownChars = ownChars;
        this.fingerprint = digest(CanonicalJson.canonical(CanonicalJson.parseSchema(root.toString())));
    }

    public static AvroSchema parse(
            String source, List<NamedSchemaText> references, Origin origin, ParsedSchemaReferenceCache shared)
            throws InvalidSchemaException {
        String text = AvroSchemaParser.stripComments(source);
        if (origin == Origin.NEW) {
            // Avro's parser does not tell the line of a syntax error.
            var unused = CanonicalJson.parseSchema(text);
        }
        Optional<Schema> linked = AvroSchemaParser.parseWithSharedTypes(text, references, origin, shared);
        if (linked.isPresent()) {
            return new AvroSchema(text, linked.get(), text.length());
        }
        Schema root = AvroSchemaParser.parseWithCopiedTypes(text, references, origin);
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
    public String fingerprint() {
        return fingerprint;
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
        AvroBinaryReader.read(root, envelope.payload(), AvroValueVisitor.NONE);
    }

    @Override
    public Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException {
        BoundedStringWriter json = new BoundedStringWriter(jsonCharsMax);
        JsonGenerator out = JsonText.generator(json);
        AvroBinaryReader.read(root, envelope.payload(), new AvroJsonConverter(out));
        out.close();
        return new Rendering(recordName(), json.toString());
    }

    @Override
    public byte[] payloadOf(String json, String typeName) throws IOException {
        return JsonToAvroEncoder.encode(root, json);
    }

    @Override
    protected SchemaCompatibilityIssues checkCanRead(ParsedSchema writer, SchemaComparisonContext comparison) {
        return AvroCompatibility.of(root, ((AvroSchema) writer).root, comparison);
    }
}
