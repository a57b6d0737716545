package io.lograft.table.decode;

import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.ParsedSchemaReferenceCache;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.avro.AvroSchema;
import io.lograft.table.column.FlawedValue;
import io.lograft.table.column.TableRowCellLimiter;
import io.lograft.table.column.TableValueType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.BinaryData;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Decodes Avro payloads into Iceberg column values. A union of null and one type becomes that type, and any other union
 * a struct with a field for each branch.
 */
final class AvroTableRowReader implements PayloadTableRowReader {
    private static final int LENGTH_BYTES_MAX = 5;

    private final AvroSchema schema;
    private final IcebergStructLimiter budget;
    private final TableRowCellLimiter cells = new TableRowCellLimiter();

    /** The types that become JSON text, each parsed at its first use. */
    private final IdentityHashMap<Schema, AvroSchema> printers = new IdentityHashMap<>();

    private final boolean isBareBytes;
    private final AvroFieldDecoder root;
    private BinaryDecoder decoder;
    private byte[] payload;

    AvroTableRowReader(AvroSchema schema, IcebergStructLimiter budget) {
        this.schema = schema;
        this.budget = budget;
        Schema type = new Schema.Parser(NameValidator.NO_VALIDATION)
                .setValidateDefaults(false)
                .parse(schema.textIn("resolved"));
        isBareBytes = type.getType() == Schema.Type.BYTES;
        root = compile(type);
    }

    @Override
    public DecodedTableRow read(SchemaEnvelope envelope) throws IOException {
        cells.beginRecord();
        // Avro's decoder believes the lengths and counts in a payload, so the registry's check comes first.
        schema.check(envelope);
        int size = envelope.payload().remaining();
        // Confluent's serializers write a value that is only bytes without its length.
        byte[] length = new byte[LENGTH_BYTES_MAX];
        int lengthSize = isBareBytes ? BinaryData.encodeInt(size, length, 0) : 0;
        payload = ByteBuffer.allocate(lengthSize + size)
                .put(length, 0, lengthSize)
                .put(envelope.payload().slice())
                .array();
        decoder = DecoderFactory.get().binaryDecoder(payload, decoder);
        return DecodedTableRow.of(root.shape(), root.reading().from(decoder));
    }

    private AvroFieldDecoder compile(Schema type) {
        return switch (type.getType()) {
            case RECORD ->
                AvroToIcebergTypeMapper.named(
                        type, budget.compile(type, type.getFields().size(), () -> record(type), () -> json(type)));
            case UNION -> union(type);
            case ARRAY -> budget.compile(type, 1, () -> array(element(type.getElementType())), () -> json(type));
            case MAP -> budget.compile(type, 1, () -> map(element(type.getValueType())), () -> json(type));
            case NULL -> new AvroFieldDecoder(TableValueType.STRING, in -> null);
            default -> AvroToIcebergTypeMapper.of(type);
        };
    }

    private AvroFieldDecoder element(Schema type) {
        return budget.element(() -> compile(type));
    }

    private AvroFieldDecoder record(Schema type) {
        List<TableValueType.Field> fields = new ArrayList<>();
        List<AvroFieldDecoder> parts = new ArrayList<>();
        for (Schema.Field field : type.getFields()) {
            parts.add(budget.field(field.name(), () -> compile(field.schema())));
            fields.add(new TableValueType.Field(
                    field.name(), parts.getLast().shape(), "", field.aliases(), branchName(field.schema())));
        }
        return new AvroFieldDecoder(new TableValueType.Struct(fields, false, type.getFullName()), in -> {
            cells.take(parts.size());
            Object[] values = new Object[parts.size()];
            for (int index = 0; index < values.length; index++) {
                values[index] = parts.get(index).reading().from(in);
            }
            return values;
        });
    }

    private static String branchName(Schema type) {
        return switch (type.getType()) {
            case ARRAY -> branchName(type.getElementType());
            case MAP -> branchName(type.getValueType());
            case UNION ->
                branchesOf(type).size() == 1 ? branchName(branchesOf(type).getFirst()) : "";
            default -> type.getName();
        };
    }

    private static List<Schema> branchesOf(Schema union) {
        return union.getTypes().stream()
                .filter(branch -> branch.getType() != Schema.Type.NULL)
                .toList();
    }

    private AvroFieldDecoder union(Schema type) {
        List<Schema> all = type.getTypes();
        List<Schema> branches = branchesOf(type);
        if (branches.size() != 1) {
            return budget.compile(type, branches.size(), () -> choice(all, branches), () -> json(type));
        }
        AvroFieldDecoder only = compile(branches.getFirst());
        int onlyIndex = all.indexOf(branches.getFirst());
        return new AvroFieldDecoder(
                only.shape(), in -> in.readIndex() == onlyIndex ? only.reading().from(in) : null);
    }

    private AvroFieldDecoder choice(List<Schema> all, List<Schema> branches) {
        List<TableValueType.Field> fields = new ArrayList<>();
        List<AvroFieldDecoder> parts = new ArrayList<>();
        for (Schema branch : branches) {
            boolean isAmbiguous = branches.stream()
                            .filter(other -> other.getName().equals(branch.getName()))
                            .count()
                    > 1;
            String name = isAmbiguous ? branch.getFullName().replace('.', '_') : branch.getName();
            parts.add(budget.field(name, () -> compile(branch)));
            fields.add(TableValueType.Field.of(name, parts.getLast().shape()));
        }
        int[] slots = all.stream().mapToInt(branches::indexOf).toArray();
        return new AvroFieldDecoder(new TableValueType.Struct(fields, true, ""), in -> {
            int slot = slots[in.readIndex()];
            if (slot < 0) {
                return null;
            }
            cells.take(parts.size());
            Object[] values = new Object[parts.size()];
            values[slot] = parts.get(slot).reading().from(in);
            return values;
        });
    }

    private AvroFieldDecoder array(AvroFieldDecoder element) {
        return new AvroFieldDecoder(new TableValueType.ListOf(element.shape()), in -> {
            List<Object> elements = new ArrayList<>();
            for (long left = in.readArrayStart(); left > 0; left = left > 1 ? left - 1 : in.arrayNext()) {
                cells.take(1);
                elements.add(element.reading().from(in));
            }
            return elements;
        });
    }

    private AvroFieldDecoder map(AvroFieldDecoder value) {
        return new AvroFieldDecoder(new TableValueType.MapOf(TableValueType.STRING, value.shape()), in -> {
            Map<String, Object> entries = new LinkedHashMap<>();
            for (long left = in.readMapStart(); left > 0; left = left > 1 ? left - 1 : in.mapNext()) {
                cells.take(1);
                entries.put(in.readString(), value.reading().from(in));
            }
            return entries;
        });
    }

    /** The text is that of {@code consume --decode}. */
    private AvroFieldDecoder json(Schema type) {
        return new AvroFieldDecoder(TableValueType.JSON, in -> {
            int from = payload.length - in.inputStream().available();
            GenericDatumReader.skip(type, in);
            int to = payload.length - in.inputStream().available();
            SchemaEnvelope part = new SchemaEnvelope(0, null, null, ByteBuffer.wrap(payload, from, to - from));
            try {
                return printer(type).render(part, JSON_CHARS_MAX).json();
            } catch (PayloadDecodeException unprintable) {
                return FlawedValue.lost(unprintable.getMessage());
            }
        });
    }

    private AvroSchema printer(Schema type) throws PayloadDecodeException {
        AvroSchema printer = printers.get(type);
        if (printer == null) {
            try {
                printer = AvroSchema.parse(
                        type.toString(), List.of(), ParsedSchema.Origin.STORED, ParsedSchemaReferenceCache.NONE);
            } catch (InvalidSchemaException invalid) {
                throw new PayloadDecodeException(
                        "the type " + type.getName() + " cannot be used: " + invalid.getMessage());
            }
            printers.put(type, printer);
        }
        return printer;
    }
}
