package io.lograft.broker.kafka.connection;

import io.lograft.broker.service.read.PartitionFetchCursor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/**
 * One partition of an {@link IncrementalFetchSession}: its fetch parameters, the state last sent to the client, and its
 * cursor while it is idle. Owned by: the connection's fetch loop, except for {@link #wake}.
 */
public final class FetchSessionPartition {
    /** A partition as the client names it: by the name of the topic or, in newer versions, by its id. */
    public record Key(String topic, Uuid topicId, int partition) {}

    private final IncrementalFetchSession session;
    private final Key key;
    private final AtomicBoolean isWoken = new AtomicBoolean();

    private FetchPartition requested;
    /** Null unless the partition is idle. */
    private PartitionFetchCursor idleCursor;

    private long highWatermark = -1;
    private long lastStableOffset = -1;
    private long logStartOffset = -1;
    private boolean hasFailed;

    FetchSessionPartition(IncrementalFetchSession session, Key key) {
        this.session = session;
        this.key = key;
    }

    public Key key() {
        return key;
    }

    public FetchPartition requested() {
        return requested;
    }

    void request(FetchPartition parameters) {
        requested = parameters;
    }

    /** Reports that the partition's cursor has changed. Any thread. */
    public void wake() {
        if (!isWoken.getAndSet(true)) {
            session.addWoken(this);
        }
        session.wakeRequest();
    }

    /** Records that the cursor is about to be polled, which shows all changes so far. */
    public void polling() {
        isWoken.set(false);
    }

    boolean isWoken() {
        return isWoken.get();
    }

    boolean isIdle() {
        return idleCursor != null;
    }

    void beginIdle(PartitionFetchCursor cursor) {
        idleCursor = cursor;
    }

    void endIdle() {
        if (idleCursor != null) {
            idleCursor.close();
            idleCursor = null;
        }
    }

    boolean hasChanged(PartitionData result) {
        return result.errorCode() != 0
                || hasFailed
                || result.divergingEpoch().epoch() >= 0
                || result.preferredReadReplica() >= 0
                || result.records().sizeInBytes() > 0
                || result.highWatermark() != highWatermark
                || result.lastStableOffset() != lastStableOffset
                || result.logStartOffset() != logStartOffset;
    }

    void recordSent(PartitionData result) {
        hasFailed = result.errorCode() != 0;
        highWatermark = result.highWatermark();
        lastStableOffset = result.lastStableOffset();
        logStartOffset = result.logStartOffset();
    }
}
