package io.lograft.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingUnitTest {
    @ParameterizedTest
    @CsvSource({
        "log.retention.ms, 604800000, 604800000",
        "log.retention.ms, -1, -1",
        "log.retention.ms, 7d, 604800000",
        "log.retention.ms, 7 days, 604800000",
        "log.retention.ms, 1 h, 3600000",
        "log.retention.ms, 500ms, 500",
        "log.retention.ms, 60min, 3600000",
        "log.retention.ms, 1.5h, 5400000",
        "log.retention.ms, 6m, 360000",
        "log.retention.ms, 6 MIN, 360000",
        "log.retention.ms, 0.500s, 500",
        "log.retention.ms, 1.1250s, 1125",
        "retention.bytes, 6M, 6291456",
        "retention.bytes, 1Gb, 1073741824",
        "log.retention.hours, 7d, 168",
        "log.retention.hours, 168, 168",
        "offsets.retention.minutes, 2 weeks, 20160",
        "retention.bytes, 10GB, 10737418240",
        "retention.bytes, 1 gib, 1073741824",
        "retention.bytes, 1.5k, 1536",
        "log.cleaner.io.max.bytes.per.second, 50MB/s, 52428800",
        "log.cleaner.dedupe.buffer.size, 128m, 134217728",
        "num.partitions, +4, 4",
        "num.partitions, 1_000, 1000",
    })
    void numbersAreReadInTheUnitOfTheirSetting(String setting, String text, long expected) {
        assertThat(SettingUnit.of(setting).parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.ms, soon",
        "log.retention.ms, ''",
        "log.retention.ms, 10MB",
        "log.retention.ms, 1 month",
        "log.retention.ms, 0.5",
        "log.retention.ms, '1,000'",
        "log.retention.ms, 1e9",
        "log.retention.ms, 1__0",
        "log.retention.ms, 99999999999999999999",
        "log.retention.ms, 9223372036854775807d",
        "log.retention.hours, 90min",
        "retention.bytes, 7d",
        "retention.bytes, 0.3KB",
        "num.partitions, 4k",
        "num.partitions, 1.5",
    })
    void anAmbiguousValueOrAUnitOfAnotherKindIsRefused(String setting, String text) {
        assertThatThrownBy(() -> SettingUnit.of(setting).parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 6M, write 6min",
        "retention.ms, 1.5 M, write 1.5min",
        "offsets.retention.minutes, 1M, a number of days",
        "retention.ms, 600.000, write 600000",
        "retention.bytes, 1.000GB, write 1000GB or 1GB",
        "retention.ms, 86.400s, write 86400s or 86.4s",
        "retention.ms, 1.125s, write 1125s or 1.1250s",
        "log.cleaner.io.max.bytes.per.second, 100Mb/s, write 100MB/s",
    })
    void aValueWithTwoMeaningsIsRefusedWithAClearSpelling(String setting, String text, String advice) {
        assertThatThrownBy(() -> SettingUnit.of(setting).parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void aHugeTextIsRefusedAtOnce() {
        assertThatThrownBy(() -> SettingUnit.BYTES.parse("1".repeat(5_000_000) + "KB"))
                .isInstanceOf(NumberFormatException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.ms, 604800, true",
        "retention.ms, 86400, true",
        "segment.ms, 3600, true",
        "max.compaction.lag.ms, 2592000, true",
        "retention.ms, 604800000, false",
        "retention.ms, 3600000, false",
        "retention.ms, 60000, false",
        "retention.ms, 500, false",
        "retention.ms, -1, false",
        "retention.ms, 7d, false",
        "retention.bytes, 86400, false",
        "broker.session.timeout.ms, 18000, false",
    })
    void aValueGetsANoteIfItIsRoundOnlyInSeconds(String setting, String value, boolean isLikely) {
        assertThat(SettingUnit.secondsNote(setting, value).isPresent()).isEqualTo(isLikely);
    }
}
