package io.lograft.broker.kafka.connection;

import io.lograft.model.BrokerId;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.Readable;

/**
 * Parses version 5 of Kafka's ApiVersions request, in which a client names the broker that it expects to reach
 * (KIP-1242). Kafka's own classes support it only from 4.4. Clients that know version 5 open every connection with it,
 * so rejecting that version would cost them a round trip.
 */
public final class ApiVersionsV5Request extends ApiVersionsRequestData {
    public static final short VERSION = 5;

    /** The response has the layout of this version. */
    static final short RESPONSE_VERSION = 4;

    /** Null from a client that knows only a bootstrap address. */
    private final String clusterId;

    private final int brokerId;

    /** Reads what follows the header. Tagged fields come last, and none is defined. */
    ApiVersionsV5Request(Readable fields) {
        setClientSoftwareName(text(fields));
        setClientSoftwareVersion(text(fields));
        clusterId = text(fields);
        brokerId = fields.readInt();
    }

    private static String text(Readable fields) {
        int length = fields.readUnsignedVarint() - 1;
        return length < 0 ? null : fields.readString(length);
    }

    /** Returns whether the client expected another broker or cluster at this address. */
    public boolean isMisrouted(String ownClusterId, BrokerId self) {
        // A new broker that does not know its cluster id yet cannot compare it.
        return clusterId != null
                && (brokerId != self.value() || !(ownClusterId.isEmpty() || ownClusterId.equals(clusterId)));
    }
}
