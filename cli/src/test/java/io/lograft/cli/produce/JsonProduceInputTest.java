package io.lograft.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.LineReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonProduceInputTest {
    private final List<String> read = new ArrayList<>();

    /** In these inputs, ¶ stands for each kind of line end. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '§', textBlock = """
        {"value":"é",}                  | line 1, column 13: JSON allows no trailing comma
        [¶  {"value":"1"},¶]            | line 2, column 16: JSON allows no trailing comma
        {"headers":[{},]}               | line 1, column 15: JSON allows no trailing comma
        {"value":"1"},¶{"value":"2"}    | line 1, column 14: a comma follows the record
        {"value":"1"}{"value":"2"}      | line 1, column 14: a second record follows
        ¶¶// orders¶{"value":"1"}       | line 3, column 1: JSON allows no comments
        {"value":"1"} # first           | line 1, column 15: JSON allows no comments
        {"key":1/* id */}               | line 1, column 9: JSON allows no comments
        ```json¶{"value":"1"}¶```       | line 1, column 1: a Markdown fence is not JSON
        {'value':'1'}                   | line 1, column 2: JSON needs double quotes
        {value:"1"}                     | line 1, column 2: expected a field name in double quotes or '}', but found 'v'
        {“value”:"1"}                   | such as a typographic quote
        {"value":None}                  | line 1, column 10: None is not a JSON number, true, false or null
        {"key":007}                     | line 1, column 8: 007 is not a JSON number
        {"value":"C:\\data"}            | line 1, column 14: JSON has no such escape
        {"value":"C:\\users"}           | line 1, column 15: \\u needs four hexadecimal digits
        {"key":"a" "value":"1"}         | line 1, column 12: expected a comma or a closing bracket, but found '"'
        {"value":"1"¶{"value":"2"}      | line 2, column 1: expected a comma or a closing bracket, but found '{' (the record begins in line 1)
        {"value":}                      | line 1, column 10: expected a value, but found '}'
        [{"value":"1"}¶{"value":"2"}]   | line 2, column 1: expected a comma or a closing bracket
        ["a"]                           | line 1, column 2: expected a record like
        [[{}]]                          | line 1, column 2: expected a record like
        key,value                       | line 1, column 1: expected a record like
        }                               | line 1, column 1: expected a record like
        [{"value":"1"},¶                | line 1: the input ends before the ']' of the array
        [{},¶{"value":"1                | line 2 (record 2 of the array): the input ends inside this record
        """)
    void aMistakeIsNamedWithItsPlace(String input, String message) {
        for (String end : List.of("\n", "\r\n", "\r")) {
            assertThatThrownBy(() -> readAll(input.replace("¶", end), false))
                    .isInstanceOf(JsonSyntaxException.class)
                    .hasMessageContaining(message);
        }
    }

    @Test
    void aStringEndsWithinItsLine() {
        assertThatThrownBy(() -> readAll("{\"value\":\"1}\n{\"value\":\"2\"}\n", false))
                .hasMessageStartingWith("line 1, column 12: the line ends inside a string");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{ \"a\" : [ 1, -2.5E+3, true, NULL, [], {\"b\":{}} ], \"c\":0}",
                "{\"a\":\"}]\\\"\\\\\\/\\'\\u00e9 \t\r//é\"}"
            })
    void aRecordIsPassedOnAsItIs(String record) throws IOException {
        ProduceInput input =
                readAll(record + " \n\f\n\uFEFF" + record + "\n[" + record + "," + record + "]\n" + record, false);

        assertThat(read)
                .containsExactly(
                        "line 1 " + record,
                        "line 3 " + record,
                        "line 4 (record 1 of the array) " + record,
                        "line 4 (record 2 of the array) " + record,
                        "line 5 " + record);
        assertThat(input.lineCount()).isEqualTo(5);
    }

    @Test
    void aRecordWithOtherTextOnItsLineIsNotPassedOn() {
        assertThatThrownBy(() -> readAll("{}\n{} x\n", false)).hasMessageStartingWith("line 2, column 4");
        assertThat(read).containsExactly("line 1 {}");
    }

    @Test
    void aRecordThatASignalHasCutOffIsDropped() throws IOException {
        ProduceInput input = readAll("[{},\n{\"val", true);

        assertThat(read).containsExactly("line 1 (record 1 of the array) {}");
        assertThat(input.restBytes()).isEqualTo(5);
    }

    @Test
    void theSizeAndTheDepthOfARecordAreBounded() {
        assertThatThrownBy(() -> readAll("{\"value\":\"" + "x".repeat(LineReader.LINE_BYTES_MAX), false))
                .hasMessage("line 1: the record is longer than 8388608 bytes");
        assertThatThrownBy(() -> readAll("{\"a\":" + "[".repeat(300), false))
                .hasMessageEndingWith("more than 255 brackets are open");
    }

    private ProduceInput readAll(String text, boolean isCutOff) throws IOException {
        ProduceInput input = new JsonProduceInput(new ByteArrayInputStream(text.getBytes(UTF_8)), () -> isCutOff);
        for (byte[] record = input.next(); record != null; record = input.next()) {
            read.add(input.place() + " " + new String(record, UTF_8));
        }
        return input;
    }
}
