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
import io.lograft.table.column.FlawedValue;
import io.lograft.table.column.TableRowCellLimiter;
import io.lograft.table.column.TableValueType;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Types;

/**
 * Decodes JSON payloads into Iceberg column values, using a JSON Schema. A value of another type is flawed. Undeclared
 * properties go to the object's field {@code _other}, so that none is lost.
 */
final class JsonTableRowReader implements PayloadTableRowReader {
    private static final String OTHER = "_other";
    private static final JsonFactory JSON = new JsonFactory();

    /** A double keeps all digits of a number that has no more characters and no exponent. */
    private static final int EXACT_CHARS = 15;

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
    private final IcebergStructLimiter budget;
    private final TableRowCellLimiter cells = new TableRowCellLimiter();
    private final Part root;

    /** Compiles a schema in which each {@code $ref} is a local pointer. */
    JsonTableRowReader(JsonNode document, IcebergStructLimiter budget) {
        this.document = document;
        this.budget = budget;
        root = compile(document);
    }

    @Override
    public DecodedTableRow read(SchemaEnvelope envelope) throws IOException {
        cells.beginRecord();
        byte[] payload = new byte[envelope.payload().remaining()];
        envelope.payload().slice().get(payload);
        try (JsonParser in = JsonPayloadParsers.of(payload)) {
            if (in.nextToken() == null) {
                throw new PayloadDecodeException("it is empty, which is not valid JSON");
            }
            Object value = root.read(in);
            if (in.nextToken() != null) {
                throw new PayloadDecodeException("more follows after its JSON value");
            }
            return new DecodedTableRow(
                    root.shape(), value, null, document.path("title").asText());
        } catch (JsonProcessingException malformed) {
            throw new PayloadDecodeException(
                    "it is not valid JSON: " + PayloadDecodeException.shortened(malformed.getOriginalMessage()));
        }
    }

    private Part compile(JsonNode schema) {
        JsonSchemaColumnTypeResolver outline = new JsonSchemaColumnTypeResolver(document, schema);
        if (outline.isMerged() && budget.keepsChoiceAsJson()) {
            return AS_TEXT;
        }
        JsonNode annotations = outline.annotations();
        // Kafka Connect's converter has the name of a type as the title.
        String title = annotations.path("title").asText();
        if (title.equals(DeclaredColumnTypes.CONNECT_DECIMAL) && outline.type().equals("number")) {
            return decimal(annotations.path("connect.parameters"));
        }
        Part plain = plain(outline);
        if (plain.shape().equals(TableValueType.STRING)
                && annotations.path("connect.type").asText().equals("bytes")) {
            return new Part(DeclaredColumnTypes.base64(), plain.reading());
        }
        String name = title.matches("(io\\.debezium|org\\.apache\\.kafka)\\..*")
                ? title
                : annotations.path("format").textValue();
        return new Part(DeclaredColumnTypes.named(name, plain.shape()), plain.reading());
    }

    private Part plain(JsonSchemaColumnTypeResolver outline) {
        return switch (outline.type()) {
            case "string" ->
                new Part(
                        TableValueType.STRING,
                        in -> in.hasToken(JsonToken.VALUE_STRING) ? in.getText() : misfit(in, "a string"));
            case "boolean" ->
                new Part(
                        TableValueType.BOOLEAN,
                        in -> in.currentToken().isBoolean() ? in.getBooleanValue() : misfit(in, "a boolean"));
            case "number" -> new Part(TableValueType.DOUBLE, JsonTableRowReader::real);
            case "integer" -> new Part(TableValueType.LONG, JsonTableRowReader::whole);
            case "array" -> budget.compile(outline.identity(), 1, () -> array(element(outline.items())), () -> AS_TEXT);
            case "object" ->
                outline.properties().isEmpty() && outline.otherProperties().isObject()
                        ? budget.compile(
                                outline.identity(), 1, () -> map(element(outline.otherProperties())), () -> AS_TEXT)
                        : budget.compile(
                                outline.identity(), outline.properties().size(), () -> object(outline), () -> AS_TEXT);
            default -> AS_TEXT;
        };
    }

    private Part element(JsonNode schema) {
        return budget.element(() -> compile(schema));
    }

    /** Kafka Connect writes a decimal as a number, or its unscaled value in Base64. */
    private static Part decimal(JsonNode parameters) {
        int scale = parameters.path("scale").asInt();
        Optional<Types.DecimalType> declared = DeclaredColumnTypes.decimalType(
                parameters.path("connect.decimal.precision").asText(), scale);
        Types.DecimalType type = declared.orElse(DeclaredColumnTypes.ANY_DECIMAL);
        UnaryOperator<Object> toType = value ->
                ColumnConversions.orFlawed((BigDecimal) value, number -> ColumnConversions.decimal(number, type));
        UnaryOperator<Object> toDouble =
                value -> ColumnConversions.orFlawed((BigDecimal) value, ColumnConversions::real);
        return new Part(
                new TableValueType.Declared(
                        new TableValueType.Scalar(type), toType, TableValueType.DOUBLE, toDouble, ""),
                in -> switch (in.currentToken()) {
                    case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
                        ColumnConversions.orFlawed(in.getText(), BigDecimal::new);
                    case VALUE_STRING ->
                        ColumnConversions.orFlawed(
                                in.getText(),
                                text -> ColumnConversions.number(DeclaredColumnTypes.bytesOf(text), scale));
                    default -> misfit(in, "a decimal");
                });
    }

    private Part object(JsonSchemaColumnTypeResolver outline) {
        List<TableValueType.Field> fields = new ArrayList<>();
        List<Part> parts = new ArrayList<>();
        Map<String, Integer> indexes = new HashMap<>();
        outline.properties().forEach((name, schema) -> {
            indexes.put(name, parts.size());
            parts.add(budget.field(name, () -> compile(schema)));
            fields.add(TableValueType.Field.of(name, parts.getLast().shape()));
        });
        boolean isOpen = outline.otherProperties().asBoolean(true);
        if (isOpen) {
            fields.add(TableValueType.Field.of(OTHER, TableValueType.JSON));
        }
        return new Part(new TableValueType.Struct(fields, false, ""), in -> {
            if (!in.isExpectedStartObjectToken()) {
                return misfit(in, "an object");
            }
            cells.take(fields.size());
            Object[] values = new Object[fields.size()];
            StringJoiner others = null;
            String forbidden = null;
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                Integer index = indexes.get(name);
                in.nextToken();
                if (index != null) {
                    values[index] = parts.get(index).read(in);
                } else if (isOpen) {
                    others = others == null ? new StringJoiner(",", "{", "}") : others;
                    others.add(
                            "\"" + new String(JsonStringEncoder.getInstance().quoteAsString(name)) + "\":" + text(in));
                } else {
                    forbidden = name;
                    in.skipChildren();
                }
            }
            if (others != null) {
                values[parts.size()] = others.toString();
            }
            return forbidden == null
                    ? values
                    : new FlawedValue(
                            values,
                            "the schema allows no property '" + PayloadDecodeException.shortened(forbidden) + "'");
        });
    }

    private Part map(Part value) {
        return new Part(new TableValueType.MapOf(TableValueType.STRING, value.shape()), in -> {
            if (!in.isExpectedStartObjectToken()) {
                return misfit(in, "an object");
            }
            Map<String, Object> entries = new LinkedHashMap<>();
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                cells.take(1);
                in.nextToken();
                entries.put(name, value.read(in));
            }
            return entries;
        });
    }

    private Part array(Part element) {
        return new Part(new TableValueType.ListOf(element.shape()), in -> {
            if (!in.isExpectedStartArrayToken()) {
                return misfit(in, "an array");
            }
            List<Object> elements = new ArrayList<>();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                cells.take(1);
                elements.add(element.read(in));
            }
            return elements;
        });
    }

    private static Object real(JsonParser in) throws IOException {
        if (!in.currentToken().isNumeric()) {
            // Kafka Connect writes these as text, because JSON has no such numbers.
            return in.getText().matches("NaN|-?Infinity") ? Double.valueOf(in.getText()) : misfit(in, "a number");
        }
        String text = in.getText();
        return text.length() <= EXACT_CHARS && text.indexOf('e') < 0 && text.indexOf('E') < 0
                ? in.getDoubleValue()
                : ColumnConversions.orFlawed(text, digits -> ColumnConversions.real(new BigDecimal(digits)));
    }

    /** JSON Schema counts 1.0 among the integers. */
    private static Object whole(JsonParser in) throws IOException {
        if (!in.currentToken().isNumeric()) {
            return misfit(in, "an integer");
        }
        if (in.hasToken(JsonToken.VALUE_NUMBER_INT) && in.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return in.getLongValue();
        }
        try {
            return new BigDecimal(in.getText()).longValueExact();
        } catch (ArithmeticException | NumberFormatException unfit) {
            return FlawedValue.lost(PayloadDecodeException.shortened(in.getText()) + " is no integer of 64 bits");
        }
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

    /** Skips a value of an unexpected type. */
    private static FlawedValue misfit(JsonParser in, String expected) throws IOException {
        String found = in.currentToken().name().replaceAll("VALUE_|START_|_INT|_FLOAT", "");
        in.skipChildren();
        return FlawedValue.lost("expected " + expected + ", but found " + found.toLowerCase(Locale.ROOT));
    }
}
