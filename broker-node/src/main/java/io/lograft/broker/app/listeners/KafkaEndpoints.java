package io.lograft.broker.app.listeners;

import io.lograft.broker.api.operations.PeerCalls;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.KafkaConfig;
import io.lograft.broker.app.security.NodeSecurity;
import io.lograft.broker.app.services.NodeServices;
import io.lograft.broker.app.services.SharedServices;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.kafka.KafkaListener;
import io.lograft.broker.kafka.KafkaService;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.service.RuntimeChanges;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.proto.v1.BrokerEndpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ports for Kafka's protocol. Others learn from the metadata where this broker's are: it announces them whenever
 * its registration lacks them, which is so after each start. Opened and closed once.
 */
public final class KafkaEndpoints implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaEndpoints.class);
    private static final long ANNOUNCE_MS = 100;

    private final BrokerConfig config;
    private final BrokerSession session;
    private final Endpoints others;
    private final List<KafkaListener> listeners = new ArrayList<>();
    private final AtomicBoolean isAnnouncing = new AtomicBoolean();
    private final ProbedAddresses probed = new ProbedAddresses();
    private volatile List<BrokerAddress> addresses = List.of();

    /**
     * Listens nowhere yet.
     *
     * @param others the ports of the other protocols, which are open when these are opened
     */
    public KafkaEndpoints(BrokerConfig config, BrokerSession session, Endpoints others) {
        this.config = config;
        this.session = session;
        this.others = others;
    }

    /** Opens the ports; fails with a {@link PortTakenException} for one that the configuration names. */
    public void start(
            NodeServices.Parts parts,
            SharedServices services,
            NodeSecurity security,
            EventLoopGroup readers,
            BrokerMetrics metrics)
            throws IOException {
        GrpcTransport transport = security.transport();
        KafkaConfig kafka = config.network().kafka();
        // Ports that the system chooses are known only once they are open.
        List<BrokerAddress> known = new ArrayList<>();
        KafkaService service = new KafkaService(
                new KafkaService.Parts(
                        services.state(),
                        this::addressesOf,
                        services.replicas(),
                        services.intakes(),
                        services.limits(),
                        services.producerIds(),
                        services.reader(),
                        services.offsets(),
                        services.deletions(),
                        services.groups(),
                        services.shareGroups(),
                        services.transactions(),
                        services.changes(),
                        services.quorum(),
                        parts.directories(),
                        new KafkaService.Topics(
                                parts.topicChanges(), parts.timedTopicCommands(), kafka.createsTopics()),
                        new KafkaService.Settings(
                                new RuntimeChanges(session::submit), parts.settings(), parts.deadLetterTopics()),
                        security.forKafka(session::submit),
                        metrics),
                readers);
        for (KafkaConfig.Listener listener : kafka.listeners()) {
            try {
                KafkaListener opened = new KafkaListener(
                        transport,
                        Endpoints.address(listener.address()),
                        listeners.size(),
                        service,
                        () -> transport.detour(others.ownGrpc()));
                listeners.add(opened);
                HostPort advertised = listener.advertised();
                known.add(new BrokerAddress(
                        advertised.host(), advertised.port() == 0 ? opened.port() : advertised.port(), ""));
            } catch (IOException taken) {
                if (kafka.isAsked()) {
                    throw new PortTakenException("kafka", listener.address(), taken);
                }
                LOG.info(
                        "no Kafka client can connect, because another program uses port {}; choose another port in listeners",
                        listener.address().port());
            }
        }
        addresses = List.copyOf(known);
        if (!addresses.isEmpty()) {
            LOG.info("Kafka clients connect to {}", addresses);
        }
    }

    /** This broker's own count before the cluster knows them. */
    private List<BrokerAddress> addressesOf(BrokerImage broker) {
        if (broker.id().equals(config.brokerId())) {
            return addresses;
        }
        String names = session.image()
                .settings(SettingsOwner.broker(broker.id()))
                .getOrDefault(SettingTable.LISTENER_NAMES.key(), "");
        return inOrderOf(
                config.network().kafka().names(),
                List.of(names.split(",")),
                broker.kafkaAddresses().isEmpty() ? probed.of(broker.ref()) : broker.kafkaAddresses());
    }

    /** Another broker's addresses in the order of this broker's listeners. One without a namesake matches by its place. */
    static List<BrokerAddress> inOrderOf(List<String> ownNames, List<String> names, List<BrokerAddress> addresses) {
        if (ownNames.isEmpty() || names.size() != addresses.size() || addresses.isEmpty()) {
            return addresses;
        }
        List<BrokerAddress> ordered = new ArrayList<>();
        for (String own : ownNames) {
            int place = names.contains(own) ? names.indexOf(own) : ordered.size();
            ordered.add(addresses.get(place < addresses.size() ? place : 0));
        }
        return ordered;
    }

    /** For the answer to a probe. */
    public List<BrokerEndpoint> endpoints() {
        return addresses.stream()
                .map(own -> BrokerEndpoint.newBuilder()
                        .setBrokerId(config.brokerId().value())
                        .setHost(own.host())
                        .setPort(own.port())
                        .build())
                .toList();
    }

    /** Sees to it that brokers know each other's addresses. */
    public void keepAnnounced(EventLoop metadata, PeerCalls peers) {
        if (!addresses.isEmpty()) {
            metadata.scheduleEvery(ANNOUNCE_MS, () -> {
                if (session.image().metadataVersion() >= MetadataVersion.KAFKA_ADDRESSES) {
                    announce();
                } else {
                    probed.refresh(session.image(), peers);
                }
            });
        }
    }

    private void announce() {
        Optional<BrokerImage> self = session.image().broker(config.brokerId());
        boolean isLacking = self.isPresent()
                && self.get().epoch() == session.brokerEpoch()
                && !self.get().kafkaAddresses().equals(addresses);
        if (isLacking && isAnnouncing.compareAndSet(false, true)) {
            session.submit(new MetadataCommand.AnnounceKafkaAddresses(
                            new BrokerRef(config.brokerId(), session.brokerEpoch()), addresses))
                    .whenComplete((reply, failure) -> isAnnouncing.set(false));
        }
    }

    @Override
    public void close() {
        listeners.forEach(KafkaListener::close);
    }
}
