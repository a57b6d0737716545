package io.lograft.table.decode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.json.JsonSchema;
import io.lograft.table.column.TableRowCellLimiter;
import io.lograft.table.column.TableValueType;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Decodes JSON payloads into Iceberg column values, using a JSON Schema. It validates only the types. Undeclared
 * properties go to the object's field {@code _other}, so that none is lost.
 */
final class JsonTableRowReader implements PayloadTableRowReader {
    private static final String OTHER = "_other";
    private static final JsonFactory JSON = new JsonFactory();

    /** Below this, a double has every whole number. */
    private static final double EXACT_MAX = 0x1p53;

    /** Begins at the value's first token, which is not null, and ends at its last. */
    private interface Reading {
        Object from(JsonParser in) throws IOException;
    }

    private record Part(TableValueType shape, Reading reading) {
        Object read(JsonParser in) throws IOException {
            return in.currentToken() == JsonToken.VALUE_NULL ? null : reading.from(in);
        }
    }

    private static final Part AS_TEXT = new Part(TableValueType.JSON, JsonTableRowReader::text);

    private final JsonNode document;
    private final IcebergStructLimiter budget = new IcebergStructLimiter();
    private final TableRowCellLimiter cells = new TableRowCellLimiter();
    private final Part root;
    private final TableValueType.Struct columns;

    JsonTableRowReader(JsonSchema schema) {
        document = schema.joined();
        root = compile(document);
        columns = TableValueType.asColumns(root.shape());
    }

    @Override
    public DecodedTableRow read(SchemaEnvelope envelope) throws IOException {
        cells.beginRecord();
        byte[] payload = new byte[envelope.payload().remaining()];
        envelope.payload().slice().get(payload);
        try (JsonParser in = JSON.createParser(payload)) {
            if (in.nextToken() == null) {
                throw new PayloadDecodeException("it is empty, which is not valid JSON");
            }
            Object value = root.read(in);
            if (in.nextToken() != null) {
                throw new PayloadDecodeException("more follows after its JSON value");
            }
            return DecodedTableRow.of(columns, value);
        } catch (JsonProcessingException malformed) {
            throw new PayloadDecodeException(
                    "it is not valid JSON: " + PayloadDecodeException.shortened(malformed.getOriginalMessage()));
        }
    }

    private Part compile(JsonNode schema) {
        JsonSchemaColumnTypeResolver outline = new JsonSchemaColumnTypeResolver(document, schema);
        return switch (outline.type()) {
            case "string" ->
                new Part(
                        TableValueType.STRING,
                        in -> at(in, in.hasToken(JsonToken.VALUE_STRING), "a string")
                                .getText());
            case "boolean" ->
                new Part(
                        TableValueType.BOOLEAN,
                        in -> at(in, in.currentToken().isBoolean(), "a boolean").getBooleanValue());
            case "number" ->
                new Part(
                        TableValueType.DOUBLE,
                        in -> at(in, in.currentToken().isNumeric(), "a number").getDoubleValue());
            case "integer" -> new Part(TableValueType.LONG, JsonTableRowReader::whole);
            case "array" -> budget.compile(outline.identity(), 1, () -> array(compile(outline.items())), () -> AS_TEXT);
            case "object" ->
                outline.properties().isEmpty() && outline.otherProperties().isObject()
                        ? budget.compile(
                                outline.identity(), 1, () -> map(compile(outline.otherProperties())), () -> AS_TEXT)
                        : budget.compile(
                                outline.identity(), outline.properties().size(), () -> object(outline), () -> AS_TEXT);
            default -> AS_TEXT;
        };
    }

    private Part object(JsonSchemaColumnTypeResolver outline) {
        List<TableValueType.Field> fields = new ArrayList<>();
        List<Part> parts = new ArrayList<>();
        Map<String, Integer> indexes = new HashMap<>();
        outline.properties().forEach((name, schema) -> {
            indexes.put(name, parts.size());
            parts.add(compile(schema));
            fields.add(new TableValueType.Field(name, parts.getLast().shape()));
        });
        boolean isOpen = outline.otherProperties().asBoolean(true);
        if (isOpen) {
            fields.add(new TableValueType.Field(OTHER, TableValueType.JSON));
        }
        return new Part(new TableValueType.Struct(fields), in -> {
            at(in, in.isExpectedStartObjectToken(), "an object");
            cells.take(fields.size());
            Object[] values = new Object[fields.size()];
            StringJoiner others = null;
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                Integer index = indexes.get(name);
                if (index != null) {
                    values[index] = member(in, name, parts.get(index));
                } else if (isOpen) {
                    others = others == null ? new StringJoiner(",", "{", "}") : others;
                    others.add(otherMember(in, name));
                } else {
                    throw new PayloadDecodeException(
                            "the schema allows no property '" + PayloadDecodeException.shortened(name) + "'");
                }
            }
            if (others != null) {
                values[parts.size()] = others.toString();
            }
            return values;
        });
    }

    private static Object member(JsonParser in, String name, Part part) throws IOException {
        in.nextToken();
        try {
            return part.read(in);
        } catch (PayloadDecodeException misfit) {
            throw misfit.within(PayloadDecodeException.shortened(name));
        }
    }

    private static String otherMember(JsonParser in, String name) throws IOException {
        in.nextToken();
        return "\"" + new String(JsonStringEncoder.getInstance().quoteAsString(name)) + "\":" + text(in);
    }

    private Part map(Part value) {
        return new Part(new TableValueType.MapOf(TableValueType.STRING, value.shape()), in -> {
            at(in, in.isExpectedStartObjectToken(), "an object");
            Map<String, Object> entries = new LinkedHashMap<>();
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                cells.take(1);
                entries.put(name, member(in, name, value));
            }
            return entries;
        });
    }

    private Part array(Part element) {
        return new Part(new TableValueType.ListOf(element.shape()), in -> {
            at(in, in.isExpectedStartArrayToken(), "an array");
            List<Object> elements = new ArrayList<>();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                cells.take(1);
                elements.add(element.read(in));
            }
            return elements;
        });
    }

    /** JSON Schema counts 1.0 among the integers. */
    private static Object whole(JsonParser in) throws IOException {
        at(in, in.currentToken().isNumeric(), "an integer");
        boolean fits = in.hasToken(JsonToken.VALUE_NUMBER_INT)
                ? in.getNumberType() != JsonParser.NumberType.BIG_INTEGER
                : in.getDoubleValue() % 1 == 0 && Math.abs(in.getDoubleValue()) < EXACT_MAX;
        if (!fits) {
            throw new PayloadDecodeException(
                    PayloadDecodeException.shortened(in.getText()) + " is no integer of 64 bits");
        }
        return in.getLongValue();
    }

    /** Numbers keep their digits. */
    private static String text(JsonParser in) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(text)) {
            int depth = 0;
            do {
                JsonToken token = in.currentToken();
                if (token.isNumeric()) {
                    out.writeNumber(in.getText());
                } else {
                    out.copyCurrentEvent(in);
                }
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            } while (depth > 0 && in.nextToken() != null);
        }
        return text.toString();
    }

    private static JsonParser at(JsonParser in, boolean isExpected, String expected) throws PayloadDecodeException {
        if (!isExpected) {
            String found = in.currentToken().name().replaceAll("VALUE_|START_|_INT|_FLOAT", "");
            throw new PayloadDecodeException("expected " + expected + ", but found " + found.toLowerCase(Locale.ROOT));
        }
        return in;
    }
}
