package io.lograft.table.decode;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;

/**
 * Creates the parsers of records' JSON. A Jackson factory keeps up to 6,000 field names of up to 50,000 characters, which
 * would fill the heap. So only small payloads share one. Without {@code CANONICALIZE_FIELD_NAMES}, Jackson would keep no
 * names, but it would also report no byte offsets and accept malformed UTF-8.
 */
final class JsonPayloadParsers {
    private static final int SHARED_BYTES_MAX = 2 << 10;
    private static final JsonFactory SHARED = newFactory();

    private JsonPayloadParsers() {}

    static JsonParser of(byte[] payload) throws IOException {
        return (payload.length <= SHARED_BYTES_MAX ? SHARED : newFactory()).createParser(payload);
    }

    private static JsonFactory newFactory() {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .build();
    }
}
