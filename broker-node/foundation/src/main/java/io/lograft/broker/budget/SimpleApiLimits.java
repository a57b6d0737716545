package io.lograft.broker.budget;

import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.NetworkSettingTable;

/** The limits on the streams and calls that one user may have open at a broker in the simple API. */
public record SimpleApiLimits(int publishStreams, int subscribeStreams, int publishCalls, int fetchCalls) {
    /** The estimated heap of an idle publisher's stream, without its connection and its call. */
    public static final int PUBLISH_STREAM_BYTES = 16 << 10;

    /** The estimated heap of an idle subscriber's or worker's stream, without its connection and its call. */
    public static final int SUBSCRIBE_STREAM_BYTES = 40 << 10;

    /** Reads the limits. One that is not set follows from the size of the heap. */
    public static SimpleApiLimits of(BrokerSettings settings, MemoryPlan memory) {
        SimpleApiLimits ofHeap = memory.simpleApi();
        return new SimpleApiLimits(
                settings.find(NetworkSettingTable.PUBLISH_STREAMS_MAX).orElse(ofHeap.publishStreams()),
                settings.find(NetworkSettingTable.SUBSCRIBE_STREAMS_MAX).orElse(ofHeap.subscribeStreams()),
                settings.find(NetworkSettingTable.PUBLISH_CALLS_MAX).orElse(ofHeap.publishCalls()),
                settings.find(NetworkSettingTable.FETCH_CALLS_MAX).orElse(ofHeap.fetchCalls()));
    }
}
