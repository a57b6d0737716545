package io.lograft.broker.replica.runtime;

import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.transport.FlushableMessageStream;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;

/** Creates values of {@code ProduceBatchRequest} for tests, with defaults for the parts that a test does not care about. */
public final class ProduceBatchRequestFixture {
    private ProduceBatchRequestFixture() {}

    /** Creates a request for a batch that was sent without additional sequence information. */
    public static ProduceBatchRequest request(
            ByteBuffer batch,
            BatchHeader header,
            RequiredAcks acks,
            long arrivedNs,
            long timeoutMs,
            int clientLeaderEpoch,
            ProduceBatchRequest.Reply reply,
            FlushableMessageStream stream) {
        return new ProduceBatchRequest(
                batch,
                header,
                ProduceOptions.of(acks, timeoutMs, clientLeaderEpoch),
                ReplicaEvent.Produced.AT_LOG_END,
                arrivedNs,
                reply,
                stream);
    }
}
