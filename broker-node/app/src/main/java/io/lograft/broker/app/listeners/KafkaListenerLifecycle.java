package io.lograft.broker.app.listeners;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.KafkaListenerConfig;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.app.services.CoordinatorServices;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.app.services.ProduceAndFetchServices;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.kafka.KafkaHandlerTable;
import io.lograft.broker.kafka.KafkaListener;
import io.lograft.broker.kafka.KafkaRequestDispatcher;
import io.lograft.broker.kafka.fetch.FetchMemoryLimiter;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.service.DynamicConfigService;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.setting.NetworkSettingTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the broker's Kafka-protocol listeners at startup, and closes them at shutdown. It publishes their advertised
 * addresses in the cluster metadata whenever the broker's registration lacks them, which is the case after each start.
 *
 * <p>The ports refuse connections until the broker is first unfenced, because a refused connection makes every Kafka
 * client try another broker. If the broker accepted the connection and then closed it, some clients would report a TLS
 * misconfiguration.
 */
public final class KafkaListenerLifecycle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaListenerLifecycle.class);
    private static final long ANNOUNCE_MS = 100;
    private static final long SEND_AWAY_MS = 10_000;

    private final BrokerConfig config;
    private final BrokerSession session;
    private final GrpcAndHttpListeners others;
    private final List<Reservation> reservations = new ArrayList<>();
    private final List<KafkaListener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isAnnouncing = new AtomicBoolean();
    private volatile List<BrokerAddress> addresses = List.of();
    private volatile boolean isOpen;
    private boolean isStopping;
    private GrpcTransport transport;
    private KafkaRequestDispatcher service;

    private record Reservation(HostPort configured, ReservedPort port) {}

    /**
     * Creates the listeners without opening their ports.
     *
     * @param others the gRPC and HTTP listeners, which are opened before these
     */
    public KafkaListenerLifecycle(BrokerConfig config, BrokerSession session, GrpcAndHttpListeners others) {
        this.config = config;
        this.session = session;
        this.others = others;
    }

    /** Reserves the ports; fails with a {@link PortTakenException} for one that the configuration names. */
    public synchronized void reserve(
            GrpcServiceFactory.Parts parts,
            ProduceAndFetchServices partitions,
            CoordinatorServices coordinators,
            SecurityWiring security,
            EventLoopGroup readers,
            BrokerMetrics metrics,
            List<Consumer<KafkaHandlerTable>> ofOptions)
            throws IOException {
        transport = security.transport();
        KafkaListenerConfig kafka = config.network().kafka();
        List<BrokerAddress> known = new ArrayList<>();
        KafkaHandlerTable table = handlers(parts, partitions, coordinators, readers, metrics);
        ofOptions.forEach(option -> option.accept(table));
        service = new KafkaRequestDispatcher(
                table, security.kafkaConnections(config.heap()), partitions.leaderWaits(), partitions.barrier());
        for (KafkaListenerConfig.Listener listener : kafka.listeners()) {
            try {
                ReservedPort port = ReservedPort.at(GrpcAndHttpListeners.address(listener.address()));
                reservations.add(new Reservation(listener.address(), port));
                HostPort advertised = listener.advertised();
                known.add(new BrokerAddress(
                        advertised.host(),
                        advertised.port() == 0 ? port.address().getPort() : advertised.port(),
                        ""));
            } catch (IOException taken) {
                tolerateIfDefault(listener.address(), taken);
            }
        }
        addresses = List.copyOf(known);
    }

    private KafkaHandlerTable handlers(
            GrpcServiceFactory.Parts parts,
            ProduceAndFetchServices partitions,
            CoordinatorServices coordinators,
            EventLoopGroup readers,
            BrokerMetrics metrics) {
        KafkaMetadataView cluster = new KafkaMetadataView(parts.state(), this::addressesOf);
        long fetchBytes = config.heap().plan().bytes(MemoryBudgetCategory.KAFKA_FETCHES);
        TopicAdminService topics = parts.topicChanges();
        return new KafkaHandlerTable(
                        cluster,
                        parts.timedTopicCommands(),
                        partitions.limits(),
                        new FetchMemoryLimiter(
                                fetchBytes, transport.admission().budgets().refusals()),
                        metrics)
                .addWrites(partitions.intakes(), partitions.replicas(), partitions.deletions())
                .addReads(partitions.reader(), partitions.offsets(), readers)
                .addCoordinators(coordinators.groups(), coordinators.transactions(), coordinators.producerIds())
                .addTopics(topics, parts.settings(), config.network().kafka().createsTopics())
                .addConfigs(
                        topics,
                        new DynamicConfigService(parts.clientCommands(), parts.settings(), session::image),
                        parts.settings())
                .addClusterAdmin(parts.partitionChanges(), parts.quorumReader(), parts.directories())
                .addSecurity(new UserAclQuotaChangeService(parts.clientCommands()));
    }

    private void tolerateIfDefault(HostPort listener, IOException taken) throws PortTakenException {
        if (config.network().kafka().isExplicit()) {
            throw new PortTakenException("kafka", listener, taken);
        }
        LOG.info(
                "no Kafka client can connect, because another program uses port {}; choose another port in listeners",
                listener.port());
    }

    /**
     * Opens the reserved ports once this broker is unfenced, so that its Metadata responses include it.
     *
     * @param opener may wait for a network thread, which the metadata loop must not
     * @param fatal called if another program has taken a port in the meantime
     */
    public void openWhenUnfenced(Executor opener, Consumer<Throwable> fatal) {
        CompletableFuture<Void> unfenced = new CompletableFuture<>();
        session.addListener((before, now, records) -> {
            if (now.broker(config.brokerId())
                    .filter(own -> own.epoch() == session.brokerEpoch() && own.isLive())
                    .isPresent()) {
                unfenced.complete(null);
            }
        });
        unfenced.thenRun(() -> opener.execute(() -> {
            try {
                open();
            } catch (PortTakenException taken) {
                fatal.accept(taken);
            }
        }));
    }

    private synchronized void open() throws PortTakenException {
        if (isStopping) {
            return;
        }
        for (Reservation reserved : reservations) {
            try {
                listeners.add(reserved.port()
                        .openListener(address -> new KafkaListener(
                                transport,
                                address,
                                listeners.size(),
                                service,
                                () -> transport.grpcDetector(others.localGrpcAddress()))));
            } catch (IOException taken) {
                tolerateIfDefault(reserved.configured(), taken);
                // The default is a single listener.
                addresses = List.of();
            }
        }
        isOpen = true;
        if (!addresses.isEmpty()) {
            LOG.info("Kafka clients connect to {}", addresses);
        }
    }

    /** Why the broker is not ready for Kafka clients; empty once it is. */
    public String blockedReason() {
        return isOpen ? "" : "opening its Kafka listeners";
    }

    /** Returns a broker's Kafka addresses. The local ones are used even before the metadata have them. */
    private List<BrokerAddress> addressesOf(BrokerImage broker) {
        if (broker.id().equals(config.brokerId())) {
            return addresses;
        }
        String names = session.image()
                .settings(SettingsOwner.broker(broker.id()))
                .getOrDefault(NetworkSettingTable.LISTENER_NAMES.key(), "");
        return inOrderOf(config.network().kafka().names(), List.of(names.split(",")), broker.kafkaAddresses());
    }

    /** Orders another broker's addresses like this broker's listeners, matching by name or else by position. */
    static List<BrokerAddress> inOrderOf(List<String> ownNames, List<String> names, List<BrokerAddress> addresses) {
        if (ownNames.isEmpty() || names.size() != addresses.size() || addresses.isEmpty()) {
            return addresses;
        }
        List<BrokerAddress> ordered = new ArrayList<>();
        for (String own : ownNames) {
            int position = names.contains(own) ? names.indexOf(own) : ordered.size();
            ordered.add(addresses.get(position < addresses.size() ? position : 0));
        }
        return ordered;
    }

    /** Keeps this broker's addresses in the metadata. */
    public void keepAnnounced(EventLoop metadata) {
        if (!addresses.isEmpty()) {
            metadata.scheduleEvery(ANNOUNCE_MS, this::announce);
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

    /**
     * Periodically disconnects all clients while the broker is isolated. It still believes that it leads, so only a
     * lost connection makes clients look for another leader. This repeats because a client may reconnect.
     */
    public void disconnectClientsWhile(BooleanSupplier isCutOff, EventLoop metadata) {
        metadata.scheduleEvery(SEND_AWAY_MS, () -> {
            if (isCutOff.getAsBoolean()) {
                listeners.forEach(KafkaListener::disconnectAll);
            }
        });
    }

    /** Refuses new connections, so that those which are open have had their first answer when they are closed. */
    public synchronized void stopAccepting() {
        isStopping = true;
        listeners.forEach(KafkaListener::stopAccepting);
    }

    @Override
    public synchronized void close() {
        isStopping = true;
        listeners.forEach(KafkaListener::close);
        for (Reservation reserved : reservations) {
            try {
                reserved.port().close();
            } catch (IOException failed) {
                LOG.warn("cannot free {}: {}", reserved.configured(), failed.toString());
            }
        }
    }
}
