package io.lograft.broker.kafka.connection;

import io.lograft.model.BrokerId;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.Readable;

/**
 * ApiVersions of version 5, in which a client names the broker that it means to reach (KIP-1242). Kafka's classes know
 * it from 4.4 on. Clients of that age open each connection with it, and a refusal would cost them a round trip.
 */
public final class AddressedVersionsRequest extends ApiVersionsRequestData {
    public static final short VERSION = 5;

    /** The answer has the layout of this version. */
    static final short ANSWER_VERSION = 4;

    /** Null from a client that knows only a bootstrap address. */
    private final String clusterId;

    private final int brokerId;

    /** Reads what follows the header. Tagged fields come last, and none is defined. */
    AddressedVersionsRequest(Readable fields) {
        setClientSoftwareName(text(fields));
        setClientSoftwareVersion(text(fields));
        clusterId = text(fields);
        brokerId = fields.readInt();
    }

    private static String text(Readable fields) {
        int length = fields.readUnsignedVarint() - 1;
        return length < 0 ? null : fields.readString(length);
    }

    /** True where the client has an address that has gone to another broker or cluster. */
    public boolean isForAnotherThan(String ownClusterId, BrokerId self) {
        // A new broker that has not yet learned its cluster's id cannot tell by it.
        return clusterId != null
                && (brokerId != self.value() || !(ownClusterId.isEmpty() || ownClusterId.equals(clusterId)));
    }
}
