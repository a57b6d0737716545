package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.BoundedStringWriter;
import io.lograft.broker.schema.format.CanonicalJson;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.ParsedSchemaReferenceCache;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.PayloadJsonRenderer;
import io.lograft.broker.schema.format.SchemaComparisonContext;
import io.lograft.broker.schema.format.SchemaCompatibilityIssues;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.text.JsonTrees;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;

/**
 * A parsed Protobuf schema. It renders records in Protobuf's standard JSON, keeping the schema's field names and
 * including default values.
 */
public final class ProtobufSchema extends ParsedSchema implements PayloadJsonRenderer {
    private static final String FILE_NAME = "default";

    private final FileDescriptor file;

    private final String text;
    private final String serialized;
    private final String fingerprint;

    /** Made at its first use. It lists all imported types, and validation does not need it. */
    private volatile JsonFormat.TypeRegistry types;

    private ProtobufSchema(String source, FileDescriptor file, ProtoFileLinker imports) throws IOException {
        ProtoOptionResolver options = imports.optionsOf(file);
        ProtoNormalForm normal = ProtoNormalForm.of(file, options);
        this.file = file;
        this.fingerprint = digest(normal.canonicalText());
        if (ProtoFileLinker.isDescriptor(source)) {
            String printed = ProtoPrinter.print(file, options);
            this.text = roundTrips(printed, normal, imports) ? printed : source;
            this.serialized = source;
        } else {
            this.text = ProtoFileParser.withLineFeeds(source);
            this.serialized =
                    Base64.getEncoder().encodeToString(normal.descriptor().toByteArray());
        }
    }

    public static ProtobufSchema parse(
            String source, List<NamedSchemaText> references, Origin origin, ParsedSchemaReferenceCache shared)
            throws InvalidSchemaException {
        ProtoFileLinker imports = new ProtoFileLinker(ProtoBuiltIns.BY_NAME);
        for (NamedSchemaText reference : references) {
            imports.add(reference, shared);
        }
        FileDescriptor file = imports.link(new NamedSchemaText(FILE_NAME, source), origin);
        if (origin == Origin.NEW) {
            ProtoFileValidator.check(file);
        }
        try {
            return new ProtobufSchema(source, file, imports);
        } catch (IOException invalid) {
            throw new InvalidSchemaException(PayloadDecodeException.detail(invalid));
        }
    }

    /**
     * Returns true if the printed text parses back to the same schema. Text cannot express everything, such as an
     * option that no import defines. The descriptor is then stored instead.
     */
    private static boolean roundTrips(String printed, ProtoNormalForm normal, ProtoFileLinker imports)
            throws IOException {
        try {
            FileDescriptor again = imports.link(new NamedSchemaText(FILE_NAME, printed), Origin.STORED);
            return ProtoNormalForm.of(again, imports.optionsOf(again))
                    .canonicalText()
                    .equals(normal.canonicalText());
        } catch (InvalidSchemaException unprintable) {
            return false;
        }
    }

    private JsonFormat.TypeRegistry types() {
        if (types == null) {
            types = JsonFormat.TypeRegistry.newBuilder()
                    .add(file.getMessageTypes())
                    .build();
        }
        return types;
    }

    @Override
    public SchemaFormat format() {
        return SchemaFormat.PROTOBUF;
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
        return form.equalsIgnoreCase("serialized") ? serialized : text;
    }

    @Override
    public String recordName() {
        return file.getMessageTypes().stream()
                .map(Descriptor::getFullName)
                .findFirst()
                .orElse("");
    }

    @Override
    public String recordName(SchemaEnvelope envelope) throws IOException {
        return ProtobufRecordPayload.typeOf(file, envelope).getFullName();
    }

    @Override
    public void check(SchemaEnvelope envelope) throws IOException {
        ProtobufRecordPayload.resolve(file, envelope, ProtobufPayloadValidator.Purpose.VALIDATION);
    }

    @Override
    public Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException {
        return render(messageOf(envelope), jsonCharsMax);
    }

    /** Throws if the payload does not fit the schema to its last byte. */
    public Message messageOf(SchemaEnvelope envelope) throws IOException {
        return ProtobufRecordPayload.resolve(file, envelope, ProtobufPayloadValidator.Purpose.DECODING)
                .parsed();
    }

    /** Parses a payload that may have fields or enum values which the schema lacks. They become unknown fields. */
    public Message messageWithUnknownFields(SchemaEnvelope envelope) throws IOException {
        return ProtobufRecordPayload.resolve(file, envelope, ProtobufPayloadValidator.Purpose.PARTIAL_DECODING)
                .parsed();
    }

    /** The JSON of such a message, or of one within it. */
    public Rendering render(Message message, int jsonCharsMax) throws IOException {
        BoundedStringWriter json = new BoundedStringWriter(jsonCharsMax);
        try {
            ProtobufAnyResolver packed = new ProtobufAnyResolver(file, types());
            Message printable = packed.printable(message);
            JsonFormat.printer()
                    .usingTypeRegistry(packed.types())
                    .preservingProtoFieldNames()
                    .alwaysPrintFieldsWithNoPresence()
                    .omittingInsignificantWhitespace()
                    .appendTo(printable, json);
        } catch (IllegalArgumentException | IllegalStateException | ClassCastException unprintable) {
            // A timestamp is out of range, or the schema has its own idea of one of Google's types.
            throw new PayloadDecodeException(PayloadDecodeException.detail(unprintable));
        }
        return new Rendering(message.getDescriptorForType().getFullName(), json.toString());
    }

    @Override
    public void checkTypeName(String typeName) throws IOException {
        typeNamed(typeName);
    }

    private Descriptor typeNamed(String typeName) throws IOException {
        String wanted = typeName.isEmpty() ? recordName() : typeName;
        return ProtoFileLinker.messages(file)
                .filter(message -> message.getFullName().equals(wanted))
                .findFirst()
                .orElseThrow(() -> new PayloadDecodeException("the schema has no message type '" + wanted + "'"));
    }

    @Override
    public byte[] payloadOf(String json, String typeName) throws IOException {
        Descriptor type = typeNamed(typeName);
        Message.Builder message = DynamicMessage.newBuilder(type);
        JsonFormat.parser().usingTypeRegistry(types()).merge(JsonTrees.write(CanonicalJson.parseRecord(json)), message);
        ByteBuffer bytes = ByteBuffer.wrap(message.buildPartial().toByteArray());
        ProtobufPayloadValidator.check(type, bytes, ProtobufPayloadValidator.Purpose.VALIDATION);
        return new ProtobufRecordPayload(type, bytes).withPath();
    }

    @Override
    protected SchemaCompatibilityIssues checkCanRead(ParsedSchema writer, SchemaComparisonContext comparison) {
        ProtobufSchema written = (ProtobufSchema) writer;
        try {
            return ProtobufCompatibility.of(
                    file,
                    written.file,
                    new ProtobufFieldParameters(this),
                    new ProtobufFieldParameters(written),
                    comparison);
        } catch (IOException unreadable) {
            return SchemaCompatibilityIssues.refusal(
                    "cannot be compared, because an option confluent.field_meta is malformed", "correct that option");
        }
    }
}
