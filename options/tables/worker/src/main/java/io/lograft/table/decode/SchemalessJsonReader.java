package io.lograft.table.decode;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.UnsafeByteOperations;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.table.column.TableValueType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.iceberg.util.ByteBuffers;

/**
 * Decodes JSON that has no schema in a registry. Kafka Connect's {@code {"schema": …, "payload": …}} gets the columns
 * of the schema that it carries. Other JSON stays text, because types that are guessed from single records would scatter
 * a field over several columns.
 */
final class SchemalessJsonReader {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int READERS_MAX = 20;

    /** A JSON object or array. The parts are null unless it has exactly the two properties of Kafka Connect. */
    record Document(ByteBuffer schema, ByteBuffer payload) {}

    private final Supplier<IcebergStructLimiter> budgets;

    /** By the bytes of Kafka Connect's schema, least recently used first. */
    private final LinkedHashMap<ByteBuffer, Optional<PayloadTableRowReader>> readers =
            new LinkedHashMap<>(16, 0.75f, true);

    SchemalessJsonReader(Supplier<IcebergStructLimiter> budgets) {
        this.budgets = budgets;
    }

    /** Returns empty unless the bytes are a JSON object or array in UTF-8. */
    static Optional<Document> parse(byte[] bytes) throws IOException {
        int first = 0;
        while (first < bytes.length && Character.isWhitespace(bytes[first])) {
            first++;
        }
        // The parser takes a zero among the first bytes for UTF-16 or UTF-32.
        boolean mayBeJson = first + 1 < bytes.length && (bytes[first] == '{' || bytes[first] == '[') && bytes[1] != 0;
        if (!mayBeJson || !isText(bytes)) {
            return Optional.empty();
        }
        try (JsonParser in = JsonPayloadParsers.of(bytes)) {
            Document document = read(in, bytes);
            return in.nextToken() == null ? Optional.of(document) : Optional.empty();
        } catch (JsonProcessingException notJson) {
            return Optional.empty();
        }
    }

    private static Document read(JsonParser in, byte[] bytes) throws IOException {
        if (in.nextToken() == JsonToken.START_ARRAY) {
            in.skipChildren();
            return new Document(null, null);
        }
        ByteBuffer schema = null;
        ByteBuffer payload = null;
        int count = 0;
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName(), count++) {
            in.nextToken();
            switch (name) {
                case "schema" -> schema = skipValue(in, bytes);
                case "payload" -> payload = skipValue(in, bytes);
                default -> in.skipChildren();
            }
        }
        return count == 2 && schema != null && payload != null
                ? new Document(schema, payload)
                : new Document(null, null);
    }

    private static ByteBuffer skipValue(JsonParser in, byte[] bytes) throws IOException {
        int from = (int) in.currentTokenLocation().getByteOffset();
        in.skipChildren();
        in.finishToken();
        return ByteBuffer.wrap(bytes, from, (int) in.currentLocation().getByteOffset() - from);
    }

    /** Returns empty if the document carries no schema of Kafka Connect. */
    Optional<PayloadTableRowReader> readerOf(Document document) throws IOException {
        ByteBuffer schema = document.schema();
        if (schema == null) {
            return Optional.empty();
        }
        if (!readers.containsKey(schema)) {
            byte[] copy = ByteBuffers.toByteArray(schema);
            try (JsonParser in = JsonPayloadParsers.of(copy)) {
                readers.put(
                        ByteBuffer.wrap(copy),
                        ConnectJsonSchema.translate(JSON.readTree(in))
                                .map(translated -> new JsonTableRowReader(translated, budgets.get())));
            }
            if (readers.size() > READERS_MAX) {
                readers.pollFirstEntry();
            }
        }
        return readers.get(schema);
    }

    /** Returns the bytes as one string. */
    static DecodedTableRow text(byte[] bytes) throws PayloadDecodeException {
        if (!isText(bytes)) {
            throw new PayloadDecodeException("it is not UTF-8 text");
        }
        return DecodedTableRow.of(TableValueType.STRING, new String(bytes, StandardCharsets.UTF_8));
    }

    private static boolean isText(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes).isValidUtf8();
    }
}
