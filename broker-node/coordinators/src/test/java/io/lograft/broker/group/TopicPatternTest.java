package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicPatternTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "[a-z]{1,30}\\.[a-z]{1,30}",
                "[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}",
                "(\\w{1,50}\\.){2,5}[[:alpha:]]{1,249}",
                "(?i)(dev|prod)-\\p{L}{1,249}|tenant-\\d{1,249}",
                "[({]{1000}\\({1000}\\Q){1000}\\E"
            })
    void repeatsThatFollowEachOtherAreAccepted(String pattern) {
        assertThat(TopicPattern.validationError(pattern)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(a{1000}){1000}",
                "(a{1000}[)]){1000}",
                "(a{1000}[])]){1000}",
                "(a{1000}[[:alpha:])]){1000}",
                "(a{1000}\\)){1000}",
                "(a{1000}\\Q)\\E){1000}",
                "(a{1000})\\Q\\E{1000}",
                "(a{1000})(?i){1000}",
                "(?:a{1000,}|b){1,1000}"
            })
    void nestedRepeatsAreBounded(String pattern) {
        assertThat(TopicPattern.validationError(pattern))
                .hasValueSatisfying(why -> assertThat(why).contains("repeats too much"));
    }
}
