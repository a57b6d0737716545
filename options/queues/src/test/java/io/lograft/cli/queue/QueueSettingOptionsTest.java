package io.lograft.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class QueueSettingOptionsTest {
    private static Map<String, String> settings(String line) {
        return CommandLine.populateCommand(new QueueSettingOptions(), line.split(" ", -1))
                .settings();
    }

    @ParameterizedTest
    @CsvSource({"1s..5m, 1000, 300000", "1.5s..1.5min, 1500, 90000", "250ms, 250, 250", "0, 0, 0"})
    void pausesAreARangeOrOneTime(String backoff, String first, String longest) {
        assertThat(settings("--backoff " + backoff))
                .isEqualTo(Map.of("share.retry.backoff.ms", first, "share.retry.backoff.max.ms", longest));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --backoff 10                                | is not a time like
            --backoff 1s..                              | is not a time like
            --backoff=-1s                               | is not a time like
            --backoff 5m..1s                            | the first pause is above the longest
            --lease 3fortnights                         | is not a time like
            --lease 99999999w                           | more than 100 years
            --dead-letter x --no-dead-letter            | two options set
            --attempts 2 -c share.delivery.count.limit=3 | two options set
            """)
    void optionsThatMakeNoSenseAreRefused(String line, String cause) {
        assertThatThrownBy(() -> settings(line)).hasMessageContaining(cause);
    }
}
