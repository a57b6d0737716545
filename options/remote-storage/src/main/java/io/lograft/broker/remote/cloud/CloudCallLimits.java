package io.lograft.broker.remote.cloud;

import java.time.Duration;

/**
 * The limits of a call to a store behind HTTP. Every call has an overall timeout, which grows with the bytes to
 * transfer. A socket timeout would not be enough: it ends neither an upload that the store has stopped reading, nor a
 * very slow download.
 */
public final class CloudCallLimits {
    /** How long a call may take, apart from the time for its bytes. */
    public static final Duration CALL_MAX = Duration.ofSeconds(30);

    public static final Duration CONNECT_MAX = Duration.ofSeconds(10);

    /** More than the broker has threads that call the store. */
    public static final int CONNECTIONS_MAX = 64;

    /** The size that the timeout assumes for an object of unknown size. */
    public static final int WHOLE_OBJECT_BYTES = 16 << 20;

    /** A transfer that is slower counts as stalled. */
    private static final int BYTES_PER_SECOND_MIN = 256 << 10;

    private CloudCallLimits() {}

    /** Returns the timeout of a call that transfers so many bytes. */
    public static Duration timeout(Duration callMax, long sizeBytes) {
        return callMax.plusSeconds(sizeBytes / BYTES_PER_SECOND_MIN);
    }
}
