package io.lograft.broker.app.logging;

import java.util.function.Consumer;
import java.util.logging.Filter;
import java.util.logging.LogRecord;

/**
 * Keeps gRPC's "Stream Error" warnings out of the log if they are about the peer: frames for a call that has just
 * ended, or a call that ends while its responses are being written. Both happen whenever a call is cancelled, and any
 * client can cause as many as it likes. A warning that has an exception of the broker as its cause stays.
 */
final class GrpcStreamErrorLogFilter implements Filter {
    private final Consumer<String> details;

    /** {@code details} gets one line for each warning that is left out. */
    GrpcStreamErrorLogFilter(Consumer<String> details) {
        this.details = details;
    }

    @Override
    public boolean isLoggable(LogRecord entry) {
        Throwable thrown = entry.getThrown();
        if (!"Stream Error".equals(entry.getMessage()) || thrown == null) {
            return true;
        }
        // By name, because Ratis has its own copy of Netty.
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (!cause.getClass().getName().contains("io.netty.handler.codec.http2.")) {
                return true;
            }
        }
        details.accept("an HTTP/2 stream ended: " + thrown.getMessage());
        return false;
    }
}
