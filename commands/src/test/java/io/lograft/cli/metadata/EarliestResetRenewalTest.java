package io.lograft.cli.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EarliestResetRenewalTest {
    private static final long NOW_MS = Instant.parse("2027-01-10T12:00:00Z").toEpochMilli();

    @ParameterizedTest
    @CsvSource({
        "                           , 2027-01-11T12:00:00Z",
        "2027-01-09T12:00:00Z orders, 2027-01-11T12:00:00Z",
        "2027-01-17T12:00:00Z       , 2027-01-17T12:00:00Z"
    })
    void theLaterEndIsKept(String setting, String renewed) {
        assertThat(EarliestResetRenewal.renewed(Optional.ofNullable(setting), NOW_MS))
                .hasToString(renewed);
    }
}
