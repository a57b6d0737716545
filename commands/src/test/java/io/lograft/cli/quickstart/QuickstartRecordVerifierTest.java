package io.lograft.cli.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuickstartRecordVerifierTest {
    private final QuickstartRecordVerifier audit = new QuickstartRecordVerifier(List.of("a 1", "b 1", "a 2", "a 3"));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "2025-06-24 14:36:25 upgrade libc6:amd64 1 2 | libc6:amd64",
                "2025-06-24 14:36:25 status half-configured libc6:amd64 1 | libc6:amd64",
                "2025-06-24 14:36:25 startup archives unpack | startup",
                "2025-06-24 14:36:25 status broken | broken",
                "GET /index.html HTTP/1.1 | GET",
                "2025-06-24 only a date | 2025-06-24",
            })
    void aLineHasThePackageOrItsFirstWordAsItsKey(String line, String key) {
        assertThat(QuickstartKeyExtractor.of(List.of(line)).keyOf(line)).contains(key);
    }

    @Test
    void aWordThatAllLinesBeginWithIsNoKey() {
        List<String> day = IntStream.range(0, 100)
                .mapToObj(i -> "2026-12-19 INFO 10.0.0." + i + " GET /")
                .toList();
        assertThat(QuickstartKeyExtractor.of(day).keyOf(day.get(7))).contains("10.0.0.7");
    }

    @Test
    void aBlankLineHasNoKey() {
        assertThat(QuickstartKeyExtractor.of(List.of("")).keyOf("")).isEmpty();
        assertThat(QuickstartKeyExtractor.of(List.of("")).keyOf("  \t")).isEmpty();
    }

    @Test
    void everyLineOnceInTheOrderOfItsKeyIsRight() {
        read(1, "b", "b 1");
        read(0, "a", "a 1");
        read(2, "a", "a 2");
        read(3, "a", "a 3");
        assertThat(audit.faultMessages()).isEmpty();
        assertThat(audit.keyCount()).isEqualTo(2);
    }

    @Test
    void missingDuplicateChangedAndReorderedLinesAreReported() {
        read(2, "a", "a 2");
        read(0, "a", "a 1");
        read(0, "a", "a 1");
        read(1, "b", "b X");
        read(4, "c", "c");
        assertThat(audit.faultMessages())
                .containsExactly(
                        "key a: line 1 came after line 3",
                        "line 1 came back 2 times",
                        "line 2 came back changed",
                        "a record says that it is line 5 of 4",
                        "1 line did not come back, the first of them line 4");
    }

    @Test
    void manyFaultsAreCounted() {
        for (int i = 0; i < 10; i++) {
            read(-1, "a", "");
        }
        assertThat(audit.faultMessages()).hasSize(7).contains("5 faults more");
    }

    private void read(int number, String key, String line) {
        audit.read(number, Optional.of(key), line, false);
    }

    @Test
    void onlyLinesThatTheKilledMemberReadMayComeOnceMore() {
        audit.read(0, Optional.of("a"), "a 1", true);
        audit.read(2, Optional.of("a"), "a 2", true);
        assertThat(audit.hasOtherMemberRead()).isTrue();
        read(2, "a", "a 2");
        read(3, "a", "a 3");
        assertThat(audit.missingCount()).isEqualTo(1);
        read(1, "b", "b 1");
        assertThat(audit.faultMessages()).isEmpty();
        assertThat(audit.rereadCount()).isEqualTo(1);
        read(2, "a", "a 2");
        read(1, "b", "b 1");
        assertThat(audit.faultMessages()).containsExactly("line 3 came back 3 times", "line 2 came back 2 times");
    }
}
