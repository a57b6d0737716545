package io.lograft.broker.app.logging;

import java.util.function.Consumer;
import java.util.logging.Filter;
import java.util.logging.LogRecord;

/**
 * Suppresses the gRPC "Stream Error" warnings that the remote side causes. gRPC logs one when HTTP/2 frames arrive for
 * a call that has just ended, or when a call ends while its responses are being written. Both are normal for a
 * cancelled call, so any client could flood the broker's log. A warning caused by an exception in the broker's own code
 * is still logged.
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
