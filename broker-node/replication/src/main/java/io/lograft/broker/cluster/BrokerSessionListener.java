package io.lograft.broker.cluster;

import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.wire.RemoteError;
import java.util.Set;

/** Receives state changes of the broker's session with the controller. Called on the metadata loop; must not block. */
public interface BrokerSessionListener {

    /**
     * Called when a controller accepts the registration.
     *
     * @param resumed true if the previous registration continues. If false, the epoch is new and the broker is fenced.
     *     It must call {@link BrokerSession#unfence} once it has recovered and has the metadata up to that index.
     */
    void registered(long brokerEpoch, boolean resumed);

    /** The stream to the controller broke or fell silent; the session looks for a controller by itself. */
    void disconnected();

    /** Called with the voters of the metadata quorum, and those whose Raft log is stalled. */
    void votersKnown(VoterSet voters, Set<BrokerId> stalled);

    /**
     * Called with the cluster's recent wall-clock times; see
     * {@link io.lograft.broker.concurrent.ClusterAgreedClock#recordControllerTime}.
     */
    void clockReceived(long controllerWallMs, long agreedWallMs);

    /** The broker must stop: its id is taken, it belongs to another cluster, or its successor has registered. */
    void refused(RemoteError error);

    /** The broker must stop, because the quorum has gone back to older metadata. */
    void diverged(OutdatedMetadataException cause);

    /** Called when an ISR proposal is refused. The partition's state follows in a metadata update. */
    default void proposalRefused(PartitionId partition, ErrorCode error, String message) {
        // Most listeners wait for the partition's next epoch anyway.
    }
}
