package io.lograft.broker.app.member;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.NetworkConfig;
import io.lograft.broker.app.config.StorageConfig;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.cluster.BrokerSessionConfig;
import io.lograft.broker.cluster.ReplicaDefaults;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.log.buffer.WriteBufferConfig;
import io.lograft.broker.replica.ReplicaSettings;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.ratis.VoterAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Derives from the broker's configuration the settings of {@link BrokerReplicationStack}, the part of a broker that
 * replicates partitions. They cover the broker's session with the controller, its replicas and their logs.
 */
public final class ReplicationStackSettingsFactory {
    private static final long CHECKPOINT_MS = 5_000;

    private ReplicationStackSettingsFactory() {}

    public static BrokerReplicationStack.Settings of(
            BrokerConfig config,
            int partitionLoops,
            LockedLogDirectories storages,
            Supplier<InetSocketAddress> listener,
            List<VoterAddress> voters) {
        StorageConfig storage = config.storage();
        return new BrokerReplicationStack.Settings(
                session(config, storages, listener, voters),
                replicaDefaults(config),
                replica(config),
                partitionLoops,
                config.heap().plan().bytes(MemoryBudgetCategory.DISK_READS),
                config.heap().account(MemoryBudgetCategory.DISK_READS),
                storage.journal(),
                WriteBufferConfig.of(config.heap().plan().bytes(MemoryBudgetCategory.WRITE_BUFFERS)),
                new BrokerReplicationStack.Maintenance(
                        storage.recoveryThreads(),
                        CHECKPOINT_MS,
                        storage.maintenance().retentionCheckInterval().toMillis(),
                        storage.maintenance().moveBytesPerSecond(),
                        storage.maintenance().scrub(),
                        storage.maintenance().unclaimedRetention().toMillis()));
    }

    /** Returns the defaults of replicas, before the broker has an epoch. */
    public static ReplicaDefaults replicaDefaults(BrokerConfig config) {
        StorageConfig storage = config.storage();
        return new ReplicaDefaults(
                -1, storage.log(), storage.produce(), config.remote().tier());
    }

    private static BrokerSessionConfig session(
            BrokerConfig config,
            LockedLogDirectories storages,
            Supplier<InetSocketAddress> listener,
            List<VoterAddress> voters) {
        NetworkConfig network = config.network();
        String raft = config.isVoter() ? network.raft().toString() : "";
        return new BrokerSessionConfig(
                config.brokerId(),
                UUID::randomUUID,
                new BrokerAddress(
                        network.advertised().host(), network.advertised().port(), raft),
                listener,
                storages::registration,
                storages.clusterId(),
                voters,
                new BrokerSessionConfig.Limits(
                        config.liveness().heartbeatInterval().toMillis(),
                        config.liveness().sessionTimeout().toMillis(),
                        BrokerSessionConfig.Limits.STANDARD.requestTimeoutMs(),
                        BrokerSessionConfig.Limits.STANDARD.lostMax()));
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
