package io.lograft.table.upsert;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.table.column.TableValueType;
import io.lograft.table.decode.DecodedTableRow;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.apache.iceberg.types.Comparators;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RowKeyTest {
    private static final TableValueType DECIMAL = new TableValueType.Scalar(Types.DecimalType.of(38, 2));
    private static final TableValueType TEXTS = new TableValueType.Struct(
            List.of(
                    TableValueType.Field.of("b", TableValueType.STRING),
                    TableValueType.Field.of("a", TableValueType.STRING)),
            false,
            "");

    private static RowKey keyOf(TableValueType shape, Object value) throws InvalidRecordException {
        return RowKey.of(new DecodedTableRow(shape, value, null, ""));
    }

    /** Tables store these bytes. With others, each key would get a second row. */
    @ParameterizedTest
    @MethodSource("storedForms")
    void theStoredFormIsFixed(TableValueType shape, Object value, String form, String hex) throws IOException {
        assertThat(keyOf(shape, value))
                .isEqualTo(new RowKey(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), form, false));
    }

    static Stream<Arguments> storedForms() {
        return Stream.of(
                Arguments.of(TableValueType.INT, 7, "number", "028000000000000007"),
                Arguments.of(TableValueType.LONG, 7L, "number", "028000000000000007"),
                Arguments.of(DECIMAL, new BigDecimal("7.00"), "number", "028000000000000007"),
                Arguments.of(DECIMAL, new BigDecimal("7.50"), "number", "03372e3500"),
                Arguments.of(TableValueType.DOUBLE, 7.5, "number", "03372e3500"),
                Arguments.of(TableValueType.BOOLEAN, true, "boolean", "037472756500"),
                Arguments.of(TableValueType.DATE, LocalDate.of(1969, 12, 31), "date", "027fffffffffffffff"),
                Arguments.of(
                        TableValueType.LOCAL_TIMESTAMP,
                        LocalDateTime.of(1970, 1, 1, 0, 0, 1),
                        "timestamp",
                        "0280000000000f4240"),
                Arguments.of(TableValueType.BINARY, ByteBuffer.wrap(new byte[] {0, 1}), "bytes", "0300ff0100"),
                Arguments.of(
                        new TableValueType.ListOf(TableValueType.STRING), List.of("a"), "list of text", "0403610000"),
                Arguments.of(TEXTS, new Object[] {"x", null}, "(a text, b text)", "0401037800"));
    }

    @Test
    void keysKeepTheirOrderAndStayApart() throws IOException {
        List<ByteBuffer> numbers = new ArrayList<>();
        for (long number : new long[] {Long.MIN_VALUE, -1, 0, 255, 256, Long.MAX_VALUE}) {
            numbers.add(keyOf(TableValueType.LONG, number).bytes());
        }
        List<ByteBuffer> pairs = new ArrayList<>();
        List<String> texts = Arrays.asList(null, "", "\0", "\0\3", "a", "a\0", "ab", "é");
        for (String first : texts) {
            for (String second : texts) {
                pairs.add(keyOf(TEXTS, new Object[] {second, first}).bytes());
            }
        }

        assertThat(numbers).doesNotHaveDuplicates().isSortedAccordingTo(Comparators.unsignedBytes());
        assertThat(pairs).doesNotHaveDuplicates().isSortedAccordingTo(Comparators.unsignedBytes());
    }
}
