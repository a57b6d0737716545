package io.lograft.broker.mirror.runtime;

import io.lograft.broker.mirror.MirrorException;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ReportCopiesResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The brokers of a mirror's own cluster, this one included. Any thread. Every future completes in limited time, or fails
 * with a {@link MirrorException}.
 */
public interface MirrorPeers {

    CompletableFuture<ReportCopiesResponse> report(BrokerId broker, String mirror);

    CompletableFuture<Map<PartitionId, Long>> committed(String group);

    /** Fails with GROUP_NOT_EMPTY if the group has members. */
    CompletableFuture<Void> commit(String group, Map<PartitionId, SourceCluster.Position> offsets);
}
