package io.lograft.broker.schema.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CanonicalJsonTest {
    @Test
    void namesAndValuesKeepHalfOfASurrogatePair() throws Exception {
        String escaped = "{\"a\\ud83d\": \"\\uDC00 \\\\ud\"}";
        String plain = "{\"a\ud83d\":\"\udc00 \\\\ud\"}";

        assertThat(CanonicalJson.canonical(CanonicalJson.parseSchema(escaped))).isEqualTo(plain);
        assertThat(CanonicalJson.canonical(CanonicalJson.parseSchema(plain))).isEqualTo(plain);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TRUE]", "\"a\tb\"]", "\"\\'\"]", "a]", "1,]", "1] 2", "\"\\udxyz\"]"})
    void invalidJsonIsRefusedWithAndWithoutASurrogate(String end) {
        for (String start : new String[] {"[\"a\", ", "[\"\\ud83d\", "}) {
            assertThatThrownBy(() -> CanonicalJson.parseSchema(start + end))
                    .isInstanceOf(InvalidSchemaException.class)
                    .hasMessageContaining("not valid JSON");
        }
    }
}
