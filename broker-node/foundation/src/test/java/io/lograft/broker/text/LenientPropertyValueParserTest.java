package io.lograft.broker.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LenientPropertyValueParserTest {
    private final LenientPropertyValueParser values = new LenientPropertyValueParser(
            Map.of("HOME", "/home/ops", "DISK", "big", "EMPTY", ""),
            Set.of("\"odd\"", "/home/a # $b", "/data")::contains);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/data/log | /data/log",
                "\"/data/log\" | /data/log",
                "'/data/log' | /data/log",
                "“/data/log” | /data/log",
                "/data/log   # the big disk | /data/log",
                "\"/data/log # 1\" # the first | /data/log # 1",
                "/data/log#1 | /data/log#1",
                "\"/a\", \"/b\" | /a,/b",
                "\"/a, /b\" # both | /a,/b",
                "~/log | /home/ops/log",
                "$HOME/log,${HOME}/more | /home/ops/log,/home/ops/more",
                "/mnt/${DISK}/log | /mnt/big/log",
                "/mnt/it's/log | /mnt/it's/log",
                "\"odd\" | \"odd\"",
                "/home/a # $b/log | /home/a # $b/log",
                "/data/log # $b | /data/log",
                "/data/log # of /data | /data/log",
            })
    void pathsAreReadAsTheyWereMeant(String written, String meant) {
        assertThat(values.paths(written)).isEqualTo(meant);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "/a:/b | separated by commas",
                "/a;/b | separated by commas",
                "~kafka/log | another user",
                "$NOWHERE/log | no NOWHERE",
                "$EMPTY/log | no EMPTY",
                "\"/data/log | it contains a quotation mark",
            })
    void ambiguousOrUnresolvablePathsAreRejected(String written, String why) {
        assertThatThrownBy(() -> values.paths(written))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    @Test
    void otherValuesKeepWhatIsNoCommentAndNoQuote() {
        assertThat(LenientPropertyValueParser.plain(" 4 # one a core")).isEqualTo("4");
        assertThat(LenientPropertyValueParser.plain("\"4\"")).isEqualTo("4");
        assertThat(LenientPropertyValueParser.plain("grpc://:7400,raft://:7401"))
                .isEqualTo("grpc://:7400,raft://:7401");
        assertThat(LenientPropertyValueParser.plain("\"")).isEqualTo("\"");
        assertThat(LenientPropertyValueParser.plain("")).isEmpty();
    }
}
