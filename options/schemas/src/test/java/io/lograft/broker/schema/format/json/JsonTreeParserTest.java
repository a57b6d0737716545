package io.lograft.broker.schema.format.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class JsonTreeParserTest {
    @Test
    void aNameMayHaveHalfOfASurrogatePair() throws Exception {
        String text = "{\"\\ud83d\":2}";
        ByteBuffer payload = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));

        assertThat(JsonTreeParser.schema(text).fieldNames().next()).isEqualTo(Character.toString(0xd83d));
        assertThat(JsonTreeParser.payload(payload, JsonSchemaDraftVersion.V4)).isEqualTo(JsonTreeParser.schema(text));
    }

    @Test
    void theNamesOfADocumentAreNotKeptForLaterOnes() throws IOException {
        String first = JsonTreeParser.schema("{\"cups\":2}").fieldNames().next();
        String second = JsonTreeParser.schema("{\"cups\":2}").fieldNames().next();

        assertThat(second).isEqualTo("cups").isNotSameAs(first);
    }
}
