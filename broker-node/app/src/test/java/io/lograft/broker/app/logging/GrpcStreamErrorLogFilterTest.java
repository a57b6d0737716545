package io.lograft.broker.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

final class GrpcStreamErrorLogFilterTest {
    private final List<String> details = new ArrayList<>();

    private boolean isLogged(Throwable thrown) {
        LogRecord warning = new LogRecord(Level.WARNING, "Stream Error");
        warning.setThrown(thrown);
        return new GrpcStreamErrorLogFilter(details::add).isLoggable(warning);
    }

    @Test
    void aFrameForACallThatHasEndedIsNoWarning() {
        assertThat(isLogged(Http2Exception.streamError(3, Http2Error.STREAM_CLOSED, "unknown stream 3")))
                .isFalse();
        assertThat(details).containsExactly("an HTTP/2 stream ended: unknown stream 3");
    }

    @Test
    void aFailureOfTheBrokerIs() {
        assertThat(isLogged(Http2Exception.streamError(3, Http2Error.INTERNAL_ERROR, new IllegalStateException(), "x")))
                .isTrue();
    }
}
