package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ByteRateConverterTest {
    @ParameterizedTest
    @CsvSource({"1000, 1000", "10MB, 10485760", "512KiB/s, 524288"})
    void isWrittenAsInASetting(String text, long bytes) {
        assertThat(new ByteRateConverter().convert(text)).isEqualTo(bytes);
    }

    @Test
    void bitsAreRefused() {
        assertThatThrownBy(() -> new ByteRateConverter().convert("10Mbit")).hasMessageContaining("a unit such as");
    }
}
