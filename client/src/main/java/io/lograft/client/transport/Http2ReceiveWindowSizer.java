package io.lograft.client.transport;

/**
 * Chooses the size of one HTTP/2 flow-control window, based on how many bytes are received per network round trip. Does
 * no I/O.
 */
final class Http2ReceiveWindowSizer {
    static final int BYTES_MIN = Http2Tuning.FLOW_CONTROL_WINDOW_BYTES;
    static final int BYTES_MAX = 16 << 20;

    /** Credit goes back in steps, so a sender that waits for its window may use less than half of it in a round trip. */
    private static final int ROUND_TRIPS_COVERED = 3;

    private static final int GROWTH_MAX = 4;

    private long sinceNs;
    private long receivedBytes;

    Http2ReceiveWindowSizer(long nowNs) {
        sinceNs = nowNs;
    }

    /** Counts a frame, and returns the size that the window should have. It changes once for each window of data. */
    int received(int bytes, int sizeBytes, long roundTripNs, long nowNs) {
        receivedBytes += bytes;
        if (receivedBytes < sizeBytes || nowNs - sinceNs < roundTripNs) {
            return sizeBytes;
        }
        double perRoundTrip = (double) receivedBytes * roundTripNs / Math.max(1, nowNs - sinceNs);
        receivedBytes = 0;
        sinceNs = nowNs;
        double wanted = Math.ceil(ROUND_TRIPS_COVERED * perRoundTrip / BYTES_MIN) * BYTES_MIN;
        return (int) Math.max(BYTES_MIN, Math.min(wanted, Math.min(BYTES_MAX, GROWTH_MAX * sizeBytes)));
    }
}
