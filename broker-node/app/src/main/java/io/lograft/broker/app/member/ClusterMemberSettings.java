package io.lograft.broker.app.member;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.NetworkConfig;
import io.lograft.broker.app.config.StorageConfig;
import io.lograft.broker.cluster.ReplicaDefaults;
import io.lograft.broker.cluster.SessionConfig;
import io.lograft.broker.host.LogStorages;
import io.lograft.broker.replica.ReplicaSettings;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.ratis.VoterAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** Builds the session, replica and log settings for a {@link ClusterMember} from the broker's configuration. */
public final class ClusterMemberSettings {
    private static final long CHECKPOINT_MS = 5_000;

    private ClusterMemberSettings() {}

    public static ClusterMember.Settings of(
            BrokerConfig config,
            int partitionLoops,
            LogStorages storages,
            Supplier<InetSocketAddress> listener,
            List<VoterAddress> voters) {
        StorageConfig storage = config.storage();
        return new ClusterMember.Settings(
                session(config, storages, listener, voters),
                new ReplicaDefaults(
                        -1, storage.log(), storage.produce(), config.remote().tier()),
                replica(config),
                partitionLoops,
                storage.journal(),
                new ClusterMember.Upkeep(
                        storage.recoveryThreads(),
                        CHECKPOINT_MS,
                        storage.upkeep().retentionCheckInterval().toMillis(),
                        storage.upkeep().moveBytesPerSecond(),
                        storage.upkeep().scrub()));
    }

    private static SessionConfig session(
            BrokerConfig config,
            LogStorages storages,
            Supplier<InetSocketAddress> listener,
            List<VoterAddress> voters) {
        NetworkConfig network = config.network();
        String raft = config.isVoter() ? network.raft().toString() : "";
        return new SessionConfig(
                config.brokerId(),
                UUID::randomUUID,
                new BrokerAddress(
                        network.advertised().host(), network.advertised().port(), raft),
                listener,
                storages::registration,
                storages.clusterId(),
                voters,
                new SessionConfig.Limits(
                        config.liveness().heartbeatInterval().toMillis(),
                        config.liveness().sessionTimeout().toMillis(),
                        SessionConfig.Limits.STANDARD.requestTimeoutMs(),
                        SessionConfig.Limits.STANDARD.lostMax()));
    }

    private static ReplicaSettings replica(BrokerConfig config) {
        ReplicaSettings standard = ReplicaSettings.DEFAULT;
        return new ReplicaSettings(
                config.liveness().replicaLagMax().toMillis(),
                standard.streamlessTimeMaxMs(),
                standard.windowBytes(),
                standard.appendBytesMax(),
                standard.pendingRequestsMax(),
                standard.proposalRetryMs(),
                standard.followRetryMs(),
                config.operations().readsFromFollowers());
    }
}
