package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.decode.DecodedKeyOrValue;
import io.lograft.broker.decode.SchemaFormat;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RecordSearchJsonFilterTest {
    private static final RecordSearchJsonFilter.Part NULL =
            new RecordSearchJsonFilter.Part(null, DecodedKeyOrValue.Plain::new);
    private static final String ORDER = """
            {"id": 9007199254740993, "total": 12.50, "big": "70", "paid": true, "note": null, "key": {"a": 1},
             "day": "2026-03-04", "a.b": "say \\"hi\\"", "customer": {"city": "Zürich"}, "payload": {"hidden": 1},
             "items": [{"sku": "a", "tags": []}, {"sku": "b", "tags": ["new"]}]}""";

    private static RecordSearchJsonFilter.Part plain(String text) {
        return new RecordSearchJsonFilter.Part(StandardCharsets.UTF_8.encode(text), DecodedKeyOrValue.Plain::new);
    }

    private static RecordSearchJsonFilter.MatchResult judge(String filter, RecordSearchJsonFilter.Part value) {
        return RecordSearchJsonFilter.parse(filter).evaluate(plain("{\"shop\": 7}"), value);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "id = 9007199254740993",
                "total==12.5",
                "total > 9",
                "total <= 1.25e1",
                "big >= 8",
                "paid = true",
                "note = null",
                "note",
                "customer.city = Zürich",
                "customer.city ~ 'ür'",
                "customer != 3",
                "day >= 2026-03-01",
                "items.sku = b",
                "items.tags = new",
                "key.shop = 7",
                "value.key.a = 1",
                "'a.b' = \"say \\\"hi\\\"\"",
                "total < 0 and paid or big = 70",
                "paid AND total != 3"
            })
    void admits(String filter) {
        assertThat(judge(filter, plain(ORDER))).isEqualTo(new RecordSearchJsonFilter.MatchResult(true, ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id = 9007199254740992",
                "total > 12.5",
                "total = '12.50'",
                "paid = 'true'",
                "note ~ nu",
                "missing",
                "missing != 1",
                "customer.city > 3",
                "customer.city = zürich",
                "city",
                "items.sku = c",
                "key.a",
                "hidden",
                "total.cents",
                "total and missing or none"
            })
    void refuses(String filter) {
        assertThat(judge(filter, plain(ORDER))).isEqualTo(new RecordSearchJsonFilter.MatchResult(false, ""));
    }

    @Test
    void theFieldsOfKafkaConnectAndOfASchemaAreFound() {
        assertThat(judge("id = 3", plain("{\"payload\": {\"id\": 3}, \"schema\": {}}"))
                        .isMatch())
                .isTrue();
        DecodedKeyOrValue avro = new DecodedKeyOrValue.Decoded("7", SchemaFormat.AVRO, "Shop", "{\"town\":\"Bern\"}");
        assertThat(judge("town = Bern", new RecordSearchJsonFilter.Part(ByteBuffer.allocate(9), () -> avro))
                        .isMatch())
                .isTrue();
    }

    @Test
    void aRecordThatCannotBeSearchedSaysWhy() {
        DecodedKeyOrValue undecoded = new DecodedKeyOrValue.Undecoded("7", "the registry is down", true);
        assertThat(judge("a", new RecordSearchJsonFilter.Part(ByteBuffer.allocate(9), () -> undecoded))
                        .error())
                .isEqualTo("the value cannot be decoded: the registry is down");
        assertThat(judge("a", plain("plain text")).error()).isEqualTo("the value is not JSON");
        assertThat(judge("a", plain("[".repeat(100_000))).error()).isEqualTo("the value is not JSON");
        assertThat(judge("a", plain(" ".repeat(RecordSearchJsonFilter.BYTES_MAX + 1)))
                        .error())
                .contains("more than 8 MiB");
        assertThat(judge("a", NULL)).as("a tombstone").isEqualTo(new RecordSearchJsonFilter.MatchResult(false, ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "a =|a value at its end",
                "a = 'x|a closing quote",
                "a and|the name of a field at its end",
                "(a)|the name of a field at '(a)'",
                "a = New York|'and' or 'or' at 'York'",
                "a => 3|a value at '> 3'",
                "a or a or a or a or a or a or a or a or a or a or a|more than 10 conditions"
            })
    void aWrongFilterIsRefusedWithThePlace(String filter, String message) {
        assertThatThrownBy(() -> RecordSearchJsonFilter.parse(filter))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }
}
