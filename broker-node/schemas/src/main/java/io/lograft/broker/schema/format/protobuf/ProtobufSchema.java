package io.lograft.broker.schema.format.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.lograft.broker.schema.format.Comparison;
import io.lograft.broker.schema.format.DecodeException;
import io.lograft.broker.schema.format.Findings;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.JsonText;
import io.lograft.broker.schema.format.LimitedText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.PayloadSchema;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.SchemaFormat;
import io.lograft.broker.schema.format.SchemaSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;

/** A Protobuf schema. Its JSON is Protobuf's standard JSON, with the field names of the schema and default values. */
public final class ProtobufSchema extends ParsedSchema implements PayloadSchema {
    private final FileDescriptor file;
    private final JsonFormat.TypeRegistry types;
    private final String text;
    private final String serialized;
    private final String meaning;

    private ProtobufSchema(String source, FileDescriptor file) throws IOException {
        ProtoNormalForm normal = ProtoNormalForm.of(file);
        boolean isDescriptor = ProtoFiles.isDescriptor(source);
        this.file = file;
        this.types =
                JsonFormat.TypeRegistry.newBuilder().add(file.getMessageTypes()).build();
        this.text = isDescriptor ? ProtoPrinter.print(file) : source;
        this.serialized = isDescriptor
                ? source
                : Base64.getEncoder().encodeToString(normal.descriptor().toByteArray());
        this.meaning = digest(normal.meaning());
    }

    public static ProtobufSchema parse(String source, List<SchemaSource> references, Origin origin)
            throws InvalidSchemaException {
        try {
            FileDescriptor file = ProtoFiles.link(source, references, origin);
            if (origin == Origin.NEW) {
                for (Descriptor type : ProtoFiles.messages(file).toList()) {
                    requireUnreserved(type);
                    requireZeroFirst(type.getEnumTypes());
                }
                requireZeroFirst(file.getEnumTypes());
            }
            return new ProtobufSchema(source, file);
        } catch (IOException invalid) {
            throw new InvalidSchemaException(DecodeException.detail(invalid));
        }
    }

    /** Protobuf's library leaves this rule and the next to protoc. */
    private static void requireUnreserved(Descriptor type) throws InvalidSchemaException {
        for (FieldDescriptor field : type.getFields()) {
            if (type.isReservedNumber(field.getNumber()) || type.isReservedName(field.getName())) {
                throw new InvalidSchemaException(
                        "field '" + field.getFullName() + "' has a reserved number or name; choose another");
            }
        }
    }

    private static void requireZeroFirst(List<EnumDescriptor> enums) throws InvalidSchemaException {
        for (EnumDescriptor type : enums) {
            if (!type.isClosed() && type.getValues().getFirst().getNumber() != 0) {
                throw new InvalidSchemaException(
                        "enum " + type.getFullName() + " does not begin with 0; add a first value with that number");
            }
        }
    }

    @Override
    public SchemaFormat format() {
        return SchemaFormat.PROTOBUF;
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
        return ProtobufMessage.typeOf(file, envelope).getFullName();
    }

    @Override
    public void check(SchemaEnvelope envelope) throws IOException {
        ProtobufMessage.fitting(file, envelope, ProtobufWire.Purpose.VALIDATION);
    }

    @Override
    public Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException {
        Message message = ProtobufMessage.fitting(file, envelope, ProtobufWire.Purpose.DECODING)
                .parsed();
        LimitedText json = new LimitedText(jsonCharsMax);
        try {
            PackedMessages packed = new PackedMessages(file, types);
            Message printable = packed.printable(message);
            JsonFormat.printer()
                    .usingTypeRegistry(packed.types())
                    .preservingProtoFieldNames()
                    .alwaysPrintFieldsWithNoPresence()
                    .omittingInsignificantWhitespace()
                    .appendTo(printable, json);
        } catch (IllegalArgumentException | IllegalStateException | ClassCastException unprintable) {
            // A timestamp is out of range, or the schema has its own idea of one of Google's types.
            throw new DecodeException(DecodeException.detail(unprintable));
        }
        return new Rendering(message.getDescriptorForType().getFullName(), json.toString());
    }

    @Override
    public byte[] payloadOf(String json, String typeName) throws IOException {
        String wanted = typeName.isEmpty() ? recordName() : typeName;
        Descriptor type = ProtoFiles.messages(file)
                .filter(message -> message.getFullName().equals(wanted))
                .findFirst()
                .orElseThrow(() -> new DecodeException("the schema has no message type '" + wanted + "'"));
        Message.Builder message = DynamicMessage.newBuilder(type);
        JsonFormat.parser()
                .usingTypeRegistry(types)
                .merge(JsonText.parseRecord(json).toString(), message);
        ByteBuffer bytes = ByteBuffer.wrap(message.buildPartial().toByteArray());
        ProtobufWire.check(type, bytes, ProtobufWire.Purpose.VALIDATION);
        return new ProtobufMessage(type, bytes).withPath();
    }

    @Override
    protected Findings reading(ParsedSchema writer, Comparison comparison) {
        return ProtobufCompatibility.of(file, ((ProtobufSchema) writer).file, comparison);
    }
}
