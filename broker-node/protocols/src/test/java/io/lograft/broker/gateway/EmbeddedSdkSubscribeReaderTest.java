package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.LograftException;
import io.lograft.proto.v1.SubscribeRequest;
import org.junit.jupiter.api.Test;

class EmbeddedSdkSubscribeReaderTest {
    private static SubscribeRequest.Start reading(String pattern) {
        return SubscribeRequest.Start.newBuilder().setTopicPattern(pattern).build();
    }

    /** Java has no groups named like this, and no classes of one letter. */
    @Test
    void expressionsAreReadByTheSyntaxOfRe2() {
        assertThatCode(() -> EmbeddedSdkSubscribeReader.checkPattern(reading("(?P<kind>orders|returns)-\\pN+\\z")))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> EmbeddedSdkSubscribeReader.checkPattern(reading("orders(?=-eu)")))
                .isInstanceOf(LograftException.class)
                .hasMessageContaining("topic_pattern 'orders(?=-eu)' is not a regular expression (RE2)");
    }
}
