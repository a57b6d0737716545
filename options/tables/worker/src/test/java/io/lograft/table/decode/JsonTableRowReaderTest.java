package io.lograft.table.decode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.table.lake.TestLake;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTableRowReaderTest {
    @Test
    void aLongFieldNameIsNotKeptForTheNextRecord() throws IOException {
        JsonTableRowReader reader = new JsonTableRowReader(
                new ObjectMapper().readTree("{\"type\":\"object\",\"additionalProperties\":{\"type\":\"integer\"}}"),
                new IcebergStructLimiter(new TestLake().load().columns(), List.of()));
        String name = "x".repeat(40_000);
        SchemaEnvelope record =
                PayloadTableRowReader.envelopeOf(ByteBuffer.wrap(("{\"" + name + "\":1}").getBytes(UTF_8)));

        Object first = firstKeyOf(reader.read(record));

        assertThat(first).isEqualTo(name);
        assertThat(firstKeyOf(reader.read(record))).isNotSameAs(first);
    }

    private static Object firstKeyOf(DecodedTableRow row) {
        return ((Map<?, ?>) row.value()).keySet().iterator().next();
    }
}
