package io.lograft.broker.api.metadata;

import io.lograft.model.PartitionId;
import io.lograft.proto.v1.LogState;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.proto.v1.ReplicaState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Looks up the offsets and sizes of the partition logs on this broker, for the gRPC services. Thread-safe. */
public interface LocalPartitionOffsetLookup {

    /** Runs one offset query. A failure is returned in the result, never thrown. */
    CompletableFuture<OffsetAnswer> find(OffsetQuery query);

    /** Returns the offsets and size of a partition, or empty unless this broker leads it. */
    Optional<LogState> logState(PartitionId partition);

    /**
     * Returns the offsets and size of a local leader or follower replica, without the broker id. Empty if there is no
     * such replica.
     */
    Optional<ReplicaState> replicaState(PartitionId partition);
}
