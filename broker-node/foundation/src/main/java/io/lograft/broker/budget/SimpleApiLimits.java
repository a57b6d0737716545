package io.lograft.broker.budget;

/** The limits on the streams and calls that one user may have open at a broker in the simple API. */
public record SimpleApiLimits(int publishStreams, int subscribeStreams, int publishCalls, int fetchCalls) {
    /** The estimated heap of an idle publisher's stream, without its connection and its call. */
    public static final int PUBLISH_STREAM_BYTES = 16 << 10;

    /** The estimated heap of an idle subscriber's or worker's stream, without its connection and its call. */
    public static final int SUBSCRIBE_STREAM_BYTES = 40 << 10;
}
