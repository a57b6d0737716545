package io.lograft.broker.app.member;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.NetworkConfig;
import io.lograft.broker.app.config.StorageConfig;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.cluster.BrokerSessionConfig;
import io.lograft.broker.cluster.ReplicaDefaults;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.buffer.WriteBufferConfig;
import io.lograft.broker.log.config.JournalConfig;
import io.lograft.broker.replica.ReplicaSettings;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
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
            BrokerSettings settings,
            int partitionLoops,
            LockedLogDirectories storages,
            Supplier<InetSocketAddress> listener,
            List<VoterAddress> voters) {
        return new BrokerReplicationStack.Settings(
                session(config, settings, storages, listener, voters),
                replicaDefaults(config),
                replica(config, settings),
                partitionLoops,
                config.heap().plan().bytes(MemoryBudgetCategory.DISK_READS),
                config.heap().account(MemoryBudgetCategory.DISK_READS),
                JournalConfig.ofSize(settings.get(StorageSettingTable.JOURNAL_BYTES)),
                WriteBufferConfig.of(config.heap().plan().bytes(MemoryBudgetCategory.WRITE_BUFFERS)),
                maintenance(config, settings));
    }

    /** Reads the intervals and rates of background work on logs. */
    public static BrokerReplicationStack.Maintenance maintenance(BrokerConfig config, BrokerSettings settings) {
        return new BrokerReplicationStack.Maintenance(
                config.storage().recoveryThreads(),
                CHECKPOINT_MS,
                settings.get(RetentionSettingTable.RETENTION_CHECK_INTERVAL).toMillis(),
                settings.get(StorageSettingTable.MOVE_BYTES_PER_SECOND),
                ScrubConfig.of(settings),
                settings.get(RetentionSettingTable.UNCLAIMED_RETENTION).toMillis());
    }

    /** Returns the defaults of replicas, before the broker has an epoch. */
    public static ReplicaDefaults replicaDefaults(BrokerConfig config) {
        StorageConfig storage = config.storage();
        return new ReplicaDefaults(
                -1, storage.log(), storage.produce(), config.remote().tier());
    }

    private static BrokerSessionConfig session(
            BrokerConfig config,
            BrokerSettings settings,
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
                !settings.get(QuorumSettingTable.UPGRADE_AUTO),
                new BrokerSessionConfig.Limits(
                        settings.get(ReplicationSettingTable.HEARTBEAT_INTERVAL).toMillis(),
                        config.sessionTimeout().toMillis(),
                        BrokerSessionConfig.Limits.STANDARD.requestTimeoutMs(),
                        BrokerSessionConfig.Limits.STANDARD.lostMax()));
    }

    private static ReplicaSettings replica(BrokerConfig config, BrokerSettings settings) {
        ReplicaSettings standard = ReplicaSettings.DEFAULT;
        return new ReplicaSettings(
                settings.get(ReplicationSettingTable.REPLICA_LAG_MAX).toMillis(),
                standard.streamlessTimeMaxMs(),
                standard.windowBytes(),
                standard.appendBytesMax(),
                standard.pendingRequestsMax(),
                standard.proposalRetryMs(),
                standard.followRetryMs(),
                config.operations().readsFromFollowers());
    }
}
