package io.lograft.broker.api;

import io.lograft.broker.api.admin.AdminServiceApi;
import io.lograft.broker.api.deletion.GrpcDeleteRecordsHandler;
import io.lograft.broker.api.leadership.BrokerFencingHistory;
import io.lograft.broker.api.leadership.LeadershipAdminOperations;
import io.lograft.broker.api.leadership.ReassignmentAdminOperations;
import io.lograft.broker.api.quorum.QuorumAdminGrpcHandler;
import io.lograft.broker.fuzz.FuzzChecks;
import io.lograft.broker.fuzz.FuzzedService;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.service.PartitionAdminService;
import io.lograft.broker.service.RecordDeletionService;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.proto.v1.ChangeVotersResponse;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Requests of administrators from the bytes on, as gRPC hands them over: through the guard against malformed messages and
 * the service to the rules of the metadata. See {@link FuzzedService}.
 */
public final class AdminRequestFuzz {
    private static final int EXPANDED_BYTES = 16 << 20;

    private AdminRequestFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        FuzzChecks.withinMemory(
                input.length, EXPANDED_BYTES, () -> new FuzzedService(service().bindService(), () -> {}).call(input));
    }

    private static AdminServiceApi service() {
        ClusterFixture cluster = new ClusterFixture();
        cluster.topic("orders", 2);
        return new AdminServiceApi(
                cluster,
                cluster,
                new TopicAdminService(
                        cluster,
                        new ConfiguredTopicDefaults(new TopicDefaults(4, 3, 2, FlushMode.OS), true),
                        cluster::image),
                new QuorumAdminGrpcHandler(
                        new QuorumDescriber(
                                new Facts(cluster),
                                leader -> CompletableFuture.failedFuture(PeerCalls.unknown(leader.value()))),
                        broker -> CompletableFuture.completedFuture(Optional.empty()),
                        change -> CompletableFuture.completedFuture(ChangeVotersResponse.getDefaultInstance())),
                new LeadershipAdminOperations(
                        cluster, cluster, new PartitionAdminService(cluster, cluster), new BrokerFencingHistory()),
                new ReassignmentAdminOperations(new PartitionAdminService(cluster, cluster)),
                new GrpcDeleteRecordsHandler(
                        cluster,
                        new RecordDeletionService(
                                cluster,
                                new LocalReplicaRegistry(),
                                new NothingElse(),
                                () -> CompletableFuture.completedFuture(null)),
                        broker -> Optional.empty()));
    }

    private record Facts(ClusterFixture cluster) implements QuorumDescriber.LocalState {
        @Override
        public BrokerId self() {
            return cluster.self();
        }

        @Override
        public Optional<BrokerId> controller() {
            return cluster.controller();
        }

        @Override
        public Optional<QuorumStatus> status() {
            return Optional.empty();
        }

        @Override
        public Set<BrokerId> stalled() {
            return Set.of();
        }

        @Override
        public MetadataConflicts conflicts() {
            return MetadataConflicts.NONE;
        }

        @Override
        public Map<BrokerId, Long> wrongClocks() {
            return Map.of();
        }
    }
}
