package io.lograft.broker.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonTreesTest {
    @Test
    void numbersKeepTheirTextAndEscapesAreThoseOfStoredData() {
        String text = "[1.50,1e2,-0,-0.0,1E+99999999999,12345678901234567890123,\"\\u001f\\t\\u2028\\u2029<é/\"]";

        assertThat(JsonTrees.write(JsonTrees.parse("\uFEFF" + text + "\r\n"))).isEqualTo(text);
    }

    @Test
    void theLastOfTwoEqualNamesCountsInThePlaceOfTheFirst() {
        assertThat(JsonTrees.write(JsonTrees.parse("{\"a\":1,\"b\":2,\"a\":3}")))
                .isEqualTo("{\"a\":3,\"b\":2}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``        | line 1, column 1: the text is empty
            {}~{}     | line 2, column 1: there is text after the JSON
            [1,~2     | line 2, column 2: Unexpected end-of-input: expected close marker for Array
            [NaN]     | line 1, column 5: Non-standard token 'NaN'
            // a~{}   | line 1, column 1: Unexpected character ('/' (code 47)): maybe a (non-standard) comment?
            """)
    void aMistakeIsNamedWithItsPlace(String text, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> JsonTrees.parse(text.replace('~', '\n')))
                .withMessage(message);
    }

    @Test
    void aValueOfAnotherTypeIsNeverReadAsZeroOrEmpty() {
        for (JsonNode value : JsonTrees.parse("[null,{},[],\"x\",1.5,9223372036854775808]")) {
            assertThatIllegalArgumentException().isThrownBy(() -> JsonTrees.longOf(value));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> JsonTrees.text(JsonTrees.parse("null")));
    }

    @Test
    void aHugeExponentIsNotCalculatedWith() {
        assertThatIllegalArgumentException().isThrownBy(JsonTrees.parse("1e999999999")::decimalValue);
    }
}
