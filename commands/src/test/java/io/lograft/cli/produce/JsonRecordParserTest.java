package io.lograft.cli.produce;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonRecordParserTest {
    private final JsonRecordParser records = new JsonRecordParser("users");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"key":"42","payload":"two coffees"}           | neither "value" nor "valueBase64", but the unknown "payload"
        {"id":42}                                      | but the unknown "id"
        {"key":"42"}                                   | write "value":null for no value
        {"key":"42","Value":"x"}                       | "Value" is not known; write "value"
        {"Key":"42","value":"x"}                       | "Key" is not known; write "key"
        {"key_base64":"AA==","value":"x"}              | write "keyBase64"
        {"value":{"a":1}}                              | "value" is not a string
        {"key":true,"value":"x"}                       | "key" is not a string
        {"value":"x","value":null}                     | it has "value" twice
        {"value":"x","valueBase64":"AA=="}             | both as text and in Base64
        {"valueBase64":"no!"}                          | "valueBase64" is not Base64
        {"value":"\\ud83d"}                             | half of a surrogate pair
        {"value":"x","timestampMs":"2026-01-01"}       | "timestampMs" is "2026-01-01"
        {"value":"x","timestampMs":1799000000}         | looks like seconds
        {"value":"x","timestampMs":-5}                 | "timestampMs" is "-5"
        {"value":"x","headers":{"a":"1"}}              | "headers" is not a list
        {"value":"x","headers":["a=1"]}                | a header is not an object
        {"value":"x","headers":[{"key":"a","v":"1"}]}  | a header has neither "value"
        """)
    void aLineThatWouldBeWrittenAsSomethingElseIsRefused(String line, String cause) {
        assertThatThrownBy(() -> records.record(line.getBytes(UTF_8)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void textOfACodePageIsRefused() {
        assertThatThrownBy(() -> records.record("{\"value\":\"Zürich\"}".getBytes(ISO_8859_1)))
                .hasMessageStartingWith("it is not UTF-8 text");
    }

    @Test
    void aNullValueIsSpelledOutAndOtherFieldsAreNamed() {
        byte[] line = "{\"key\":\"😀\",\"value\":null,\"offset\":3,\"ts\":7}".getBytes(UTF_8);
        assertThat(records.record(line).value()).isNull();
        assertThat(records.ignoredFields()).containsExactly("\"ts\"");
    }
}
