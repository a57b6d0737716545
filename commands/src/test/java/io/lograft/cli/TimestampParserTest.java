package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimestampParserTest {
    @ParameterizedTest
    @CsvSource({
        // The same moment in each unit that date, Java, Python and Go print.
        "1769860800, 2026-01-31T12:00:00Z",
        "1769860800123, 2026-01-31T12:00:00.123Z",
        "1769860800123456, 2026-01-31T12:00:00.123456Z",
        "1769860800123456789, 2026-01-31T12:00:00.123456789Z",
        "1769860800.25, 2026-01-31T12:00:00.250Z",
        // Small numbers are milliseconds.
        "0, 1970-01-01T00:00:00Z",
        "5000, 1970-01-01T00:00:05Z",
        // With a zone, as ISO and as date(1) have it.
        "2026-01-31T12:00:00Z, 2026-01-31T12:00:00Z",
        "2026-01-31T12:00:00.5z, 2026-01-31T12:00:00.500Z",
        "2026-01-31T12:00+01:00, 2026-01-31T11:00:00Z",
        "2026-01-31T17:30:00+0530, 2026-01-31T12:00:00Z",
        "2026-01-31 12:00:00-08:00, 2026-01-31T20:00:00Z",
        "2026-01-31T12:00:00+01, 2026-01-31T11:00:00Z",
    })
    void aTimeIsUnderstoodAsItIsMeant(String text, Instant meant) {
        assertThat(TimestampParser.parse(text)).isEqualTo(meant);
        assertThat(TimestampParser.parseUtc(text)).isEqualTo(meant);
    }

    @Test
    void aTimeWithoutZoneIsRefusedUnlessItIsKafkas() {
        assertThatThrownBy(() -> TimestampParser.parse("2026-01-31T12:00:00"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("'2026-01-31T12:00:00' has no zone: add Z for UTC, or an offset like +01:00");
        assertThat(TimestampParser.parseUtc("2026-01-31T12:00:00.000")).isEqualTo("2026-01-31T12:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "yesterday", "-5", "1e9", "2026-01-31", "2026-13-31T12:00:00Z", "99999999999999999999999"})
    void anInvalidTimeIsRefusedWithTheAcceptedForms(String text) {
        assertThatThrownBy(() -> TimestampParser.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("'" + text + "' is neither " + TimestampParser.FORMS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "20260131",
                "2026013112",
                "202601311200",
                "20260131120000",
                "20260131120000.5",
                "20260131120000123",
                "260131",
                "260131120000",
                "31012026",
                "01312026",
                "202601"
            })
    void aNumberThatIsAlsoADateIsRefused(String text) {
        assertThatThrownBy(() -> TimestampParser.parseUtc(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("may be a date", "2026-01-31T12:00:00Z");
    }

    @Test
    void aNumberFarInTheFutureIsRefusedButSuchADateIsNot() {
        assertThatThrownBy(() -> TimestampParser.parse("9999999999")).hasMessageContaining("2286-11-20T17:46:39Z");
        assertThat(TimestampParser.parse("2286-11-20T17:46:39Z")).isEqualTo(Instant.ofEpochSecond(9_999_999_999L));
    }
}
