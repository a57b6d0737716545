package io.lograft.broker.app.config;

import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.TransactionalIdMemoryBudget;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of a broker's configuration that is checked, resolved or derived when it starts, such as its addresses and
 * its memory budgets. Components read their plain limits from {@link BrokerSettings}. Immutable; created by
 * {@link ConfigLoader}.
 *
 * @param brokerId the stable id of this broker
 * @param network listeners and advertised addresses
 * @param metadata the metadata quorum
 * @param topics defaults for new topics
 * @param storage the logs on disk
 * @param remote the bucket or directory for tiered topics
 * @param sessionTimeout the silence after which the controller fences a broker; by default it follows the heartbeats
 * @param groups consumer groups
 * @param transactionalIds the memory for the transaction coordinator
 * @param rest the listener for records and queues over plain HTTP
 * @param operations rack, logging and console
 * @param security authentication and authorization
 * @param heap the plan for the memory, and the parent of all budgets in the heap
 */
public record BrokerConfig(
        BrokerId brokerId,
        NetworkConfig network,
        MetadataQuorumConfig metadata,
        ConfiguredTopicDefaults topics,
        StorageConfig storage,
        RemoteStorageConfig remote,
        Duration sessionTimeout,
        GroupCoordinatorConfig groups,
        TransactionalIdMemoryBudget transactionalIds,
        SchemaRegistryConfig registry,
        Optional<HostPort> rest,
        OperationsConfig operations,
        SecurityConfig security,
        HeapBudget heap) {

    /** Returns the addresses of all listeners. */
    public List<HostPort> listeners() {
        return Stream.of(
                        Stream.of(network.grpc(), network.raft(), network.http()),
                        registry.listener().stream(),
                        rest.stream(),
                        network.kafka().listeners().stream().map(KafkaListenerConfig.Listener::address))
                .flatMap(part -> part)
                .toList();
    }

    /** Returns true if the configuration lists this broker as a voter. */
    public boolean isVoter() {
        return quorum().isConfiguredVoter();
    }

    /** The configuration of this broker's quorum node; any broker may become a voter later. */
    public QuorumConfig quorum() {
        HostPort raft = network.raft();
        VoterAddress self = metadata.voters().stream()
                .filter(voter -> voter.broker().equals(brokerId))
                .findFirst()
                .orElseGet(() -> new VoterAddress(
                        brokerId,
                        raft.isAllInterfaces() ? network.advertised().host() : raft.host(),
                        raft.port(),
                        network.advertised().port()));
        return new QuorumConfig(
                self,
                metadata.voters(),
                metadata.directory(),
                raft.isAllInterfaces() ? "0.0.0.0" : raft.host(),
                metadata.timings(),
                QuorumConfig.Limits.STANDARD.withSnapshotEntries(metadata.snapshotEntries()),
                Optional.empty());
    }
}
