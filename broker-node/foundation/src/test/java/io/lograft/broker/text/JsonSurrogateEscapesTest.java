package io.lograft.broker.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonSurrogateEscapesTest {
    @Test
    void halvesAndPairsBecomeTheirCharacters() {
        assertThat(JsonSurrogateEscapes.unescape("a\\ud83d \\\\\\uDC00\\ud83d\\ude00z"))
                .isEqualTo("a" + (char) 0xd83d + " \\\\" + (char) 0xdc00 + "😀z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\\\\ud83d", "\\u0022\\n", "\\ud83", "\\ud8xx", "\\"})
    void otherAndBrokenEscapesStay(String json) {
        assertThat(JsonSurrogateEscapes.unescape(json)).isEqualTo(json);
    }
}
