package io.lograft.cli.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.LineReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collections;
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
        {"value":"é",}                  | line 1: Unexpected character ('}'
        [¶  {"value":"1"},¶]            | line 3: Unexpected character (']'
        {"headers":[{},]}               | line 1: Unexpected character (']'
        {"value":"1"},¶{"value":"2"}    | line 1: Unexpected character (','
        ¶¶// orders¶{"value":"1"}       | line 3: Unexpected character ('/'
        {"value":"1"} # first           | line 1: Unexpected character ('#'
        {"key":1/* id */}               | comment
        ```json¶{"value":"1"}¶```       | line 1: Unexpected character ('`'
        {'value':'1'}                   | was expecting double-quote to start field name
        {value:"1"}                     | was expecting double-quote to start field name
        {“value”:"1"}                   | only ASCII may stand outside of strings
        {"value":None}                  | line 1: Unrecognized token 'None'
        {"key":007}                     | Leading zeroes not allowed
        {"value":"C:\\data"}            | line 1: Unrecognized character escape 'd'
        {"value":"C:\\users"}           | expected a hex-digit
        {"key":"a" "value":"1"}         | was expecting comma
        {"value":"1"¶{"value":"2"}      | to separate Object entries (the record begins in line 1)
        {"value":}                      | line 1: Unexpected character ('}'
        [{"value":"1"}¶{"value":"2"}]   | line 2: Unexpected character ('{'
        ["a"]                           | line 1: expected a record like
        [[{}]]                          | line 1: expected a record like
        {}¶7                            | line 2: expected a record like
        key,value                       | line 1: Unexpected character ('k'
        }                               | line 1: Unexpected close marker '}'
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
                .hasMessageStartingWith("line 1: Illegal unquoted character");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{ \"a\" : [ 1, -2.5E+3, true, null, [], {\"b\":{}} ], \"c\":0}",
                "{\"a\":\"}]\\\"\\\\\\/\\u00e9 //é\"}"
            })
    void aRecordIsPassedOnAsItIs(String record) throws IOException {
        ProduceInput input =
                readAll("\uFEFF" + record + " \r\n\n" + record + "\n[" + record + "," + record + "]\n" + record, false);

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
    void theRecordsBeforeAMistakeArePassedOn() {
        assertThatThrownBy(() -> readAll("{}\n{} x\n", false)).hasMessageStartingWith("line 2: ");
        assertThat(read).containsExactly("line 1 {}", "line 2 {}");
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
                .hasMessage("line 1: Document nesting depth (256) exceeds the maximum allowed (255)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void theResultDoesNotDependOnHowTheBytesArrive(String end) throws IOException {
        byte[] text = String.join(end, "\uFEFF{\"é\":1}", "[{\"a\":[{}]},", "{}] {", "}", "")
                .getBytes(UTF_8);
        for (int piece = 1; piece <= text.length; piece++) {
            List<InputStream> pieces = new ArrayList<>();
            for (int at = 0; at < text.length; at += piece) {
                pieces.add(new ByteArrayInputStream(text, at, piece));
            }
            read.clear();

            assertThat(readAll(new SequenceInputStream(Collections.enumeration(pieces)), false)
                            .lineCount())
                    .isEqualTo(4);
            assertThat(read)
                    .containsExactly(
                            "line 1 {\"é\":1}",
                            "line 2 (record 1 of the array) {\"a\":[{}]}",
                            "line 3 (record 2 of the array) {}",
                            "line 3 {" + end + "}");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "UTF-32", "ISO-8859-1"})
    void anotherEncodingIsRefused(Charset encoding) {
        assertThatThrownBy(() -> readAll(new ByteArrayInputStream("{\"value\":\"Zürich\"}".getBytes(encoding)), false))
                .hasMessageStartingWith("line 1: ")
                .hasMessageContaining("the input must be UTF-8");
    }

    private ProduceInput readAll(String text, boolean isCutOff) throws IOException {
        return readAll(new ByteArrayInputStream(text.getBytes(UTF_8)), isCutOff);
    }

    private ProduceInput readAll(InputStream bytes, boolean isCutOff) throws IOException {
        ProduceInput input = new JsonProduceInput(bytes, () -> isCutOff);
        for (byte[] record = input.next(); record != null; record = input.next()) {
            read.add(input.place() + " " + new String(record, UTF_8));
        }
        return input;
    }
}
