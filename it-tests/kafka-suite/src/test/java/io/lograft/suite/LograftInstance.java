package io.lograft.suite;

import io.lograft.it.fixtures.Eventually;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import org.apache.kafka.clients.ClientDnsLookup;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.server.fault.FaultHandlerException;

/** A cluster of Lograft as Kafka's tests see one. What looks into a broker's process ends the test. */
final class LograftInstance implements ClusterInstance {
    private static final Duration TOPIC_MAX = Duration.ofSeconds(30);

    private final ClusterConfig config;
    private RunningCluster cluster;

    LograftInstance(ClusterConfig config) {
        this.config = config;
    }

    /** Finds the brokers for the next test. */
    void open(Class<?> test) {
        cluster = RunningCluster.ready(ClusterShape.of(config, test));
    }

    /** There is nothing to check if the brokers did not start. */
    void verifyNoNeedlessCures() {
        if (cluster != null) {
            cluster.brokers().verifyNoNeedlessCures();
        }
    }

    @Override
    public Type type() {
        return Type.KRAFT;
    }

    @Override
    public Map<Integer, KafkaBroker> brokers() {
        return ForeignBrokers.of(cluster.brokers().ids(), cluster.brokers()::isAlive);
    }

    @Override
    public Map<Integer, KafkaBroker> aliveBrokers() {
        return ForeignBrokers.of(liveIds(), cluster.brokers()::isAlive);
    }

    @Override
    public Map<Integer, ControllerServer> controllers() {
        throw new UnsupportedOperationException("the test needs a controller's inside");
    }

    @Override
    public ClusterConfig config() {
        return config;
    }

    @Override
    public Set<Integer> controllerIds() {
        throw new UnsupportedOperationException("controllers are brokers here");
    }

    @Override
    public ListenerName clientListener() {
        return config.brokerListenerName();
    }

    @Override
    public ListenerName controllerListenerName() {
        return config.controllerListenerName();
    }

    @Override
    public String bootstrapServers() {
        return cluster.bootstrap();
    }

    @Override
    public String bootstrapControllers() {
        throw new UnsupportedOperationException("controllers have no address for Kafka's clients");
    }

    @Override
    public String clusterId() {
        return cluster.clusterId();
    }

    @Override
    public Set<GroupProtocol> supportedGroupProtocols() {
        return Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
    }

    @Override
    public Optional<FaultHandlerException> firstFatalException() {
        return Optional.empty();
    }

    @Override
    public Optional<FaultHandlerException> firstNonFatalException() {
        return Optional.empty();
    }

    @Override
    public void start() {
        cluster.brokers().ids().forEach(this::startBroker);
    }

    @Override
    public boolean started() {
        return true;
    }

    @Override
    public void stop() {
        cluster.brokers().stop(cluster.brokers().ids());
    }

    @Override
    public boolean stopped() {
        return cluster.brokers().ids().stream().noneMatch(cluster.brokers()::isAlive);
    }

    @Override
    public void shutdownBroker(int id) {
        cluster.brokers().stop(List.of(id));
        // A broker of Kafka is fenced before it ends; one of ours is afterwards, which takes a majority of the voters.
        if (brokers().size() > 1 && aliveBrokers().size() == brokers().size() - 1) {
            for (InetSocketAddress other : liveAddresses()) {
                Eventually.holds(
                        TOPIC_MAX, other + " has dropped broker " + id, () -> !BrokerMetadata.namesBroker(other, id));
            }
        }
    }

    @Override
    public void startBroker(int id) {
        if (!cluster.brokers().isAlive(id)) {
            cluster.brokers().restart(List.of(id));
        }
    }

    @Override
    public void restartBroker(int id, Map<String, Object> settings) {
        throw new UnsupportedOperationException("the test restarts a broker with other settings of Kafka");
    }

    @Override
    public void restartBrokersWithSwappedClientListenerPorts(int first, int second) {
        throw new UnsupportedOperationException("the test exchanges the ports of two brokers");
    }

    @Override
    public Map<String, Object> setClientSslConfig(Map<String, Object> settings) {
        // The suite's clients never use TLS, also where a test describes a cluster with it.
        return settings;
    }

    @Override
    public void waitForReadyBrokers() {
        cluster.brokers().awaitReady(cluster.brokers().ids());
    }

    @Override
    public void waitTopicCreation(String topic, int partitions) {
        waitForPartitions(topic, partitions);
    }

    @Override
    public void waitTopicDeletion(String topic) {
        waitForPartitions(topic, 0);
    }

    @Override
    public void waitAcls(AclBindingFilter filter, Collection<AccessControlEntry> entries) {
        Eventually.holds(
                TOPIC_MAX,
                "the ACLs of " + filter + " are " + entries,
                () -> cluster.admin().describeAcls(filter).values().get().stream()
                        .map(AclBinding::entry)
                        .collect(Collectors.toSet())
                        .equals(Set.copyOf(entries)));
    }

    /** Clients may ask any broker next, so each that lives has to know. */
    private void waitForPartitions(String topic, int count) {
        for (InetSocketAddress broker : liveAddresses()) {
            Eventually.holds(
                    TOPIC_MAX,
                    broker + " knows " + count + " partitions of " + topic,
                    () -> BrokerMetadata.settledPartitions(broker, topic) == count);
        }
    }

    private List<Integer> liveIds() {
        return cluster.brokers().ids().stream()
                .filter(cluster.brokers()::isAlive)
                .toList();
    }

    private List<InetSocketAddress> liveAddresses() {
        List<String> live = liveIds().stream().map(cluster::address).toList();
        return ClientUtils.parseAndValidateAddresses(live, ClientDnsLookup.USE_ALL_DNS_IPS);
    }

    /** Nothing to wait for: an answer of Lograft comes once the change can be used. */
    @Override
    public void ensureConsistentMetadata() {}
}
