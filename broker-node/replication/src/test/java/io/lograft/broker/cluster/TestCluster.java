package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.controller.BrokerLivenessSettings;
import io.lograft.broker.controller.ControllerNode;
import io.lograft.broker.controller.ControllerSettings;
import io.lograft.broker.controller.LocalBrokerInfo;
import io.lograft.broker.controller.PreferredLeaderSettings;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataQuorum;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.QuorumTimings;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ProbeResponse;
import io.lograft.testing.FreePorts;
import io.lograft.wire.RemoteError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Brokers without logs in this JVM: the quorum, the controller's service and the session of each, on loopback. */
final class TestCluster implements AutoCloseable {
    private static final long DEADLINE_MS = 90_000;
    private static final long SESSION_TIMEOUT_MS = 1_500;
    /** So many lost replicas are told of in one command. */
    static final int LOST_MAX = 3;

    private final Path root;
    private final QuorumTimings timings;
    private final long sessionTimeoutMs;
    private final List<VoterAddress> voters = new ArrayList<>();
    private final Map<Integer, VoterAddress> spares = new TreeMap<>();
    final Map<Integer, TestBroker> brokers = new TreeMap<>();
    /** What the log directories of a broker say that is started now. */
    String clusterIdOfTheNext = "";
    /** The port at which others look for a broker that is started now, where it is not the one that it listens at. */
    Optional<Integer> advertisedPortOfTheNext = Optional.empty();

    /** By how much the clock on the wall of a broker that is started now is ahead. */
    long clockAheadMsOfTheNext;

    private record SkewedClock(long aheadMs) implements Clock {
        @Override
        public long nowMs() {
            return SYSTEM.nowMs();
        }

        @Override
        public long wallMs() {
            return SYSTEM.wallMs() + aheadMs;
        }
    }

    /** With times that are short enough to wait for them to run out. */
    TestCluster(Path root, int voterCount) throws IOException {
        this(root, voterCount, QuorumTimings.several(), SESSION_TIMEOUT_MS);
    }

    /** With a quorum that keeps its leader even where the machine stands still for seconds. */
    static TestCluster withSessionTimeout(Path root, int voterCount, long sessionTimeoutMs) throws IOException {
        QuorumTimings timings = new QuorumTimings(3_000, 6_000, 100, 250, 30_000, 10_000, 600_000, 10_000);
        return new TestCluster(root, voterCount, timings, sessionTimeoutMs);
    }

    /** With times that do not run out even where the machine stands still for seconds. */
    static TestCluster patient(Path root, int voterCount) throws IOException {
        return withSessionTimeout(root, voterCount, 20_000);
    }

    private TestCluster(Path root, int voterCount, QuorumTimings timings, long sessionTimeoutMs) throws IOException {
        this.root = root;
        this.timings = timings;
        this.sessionTimeoutMs = sessionTimeoutMs;
        for (int id = 1; id <= voterCount; id++) {
            voters.add(freeAddress(new BrokerId(id)));
        }
    }

    void startVoters() throws IOException {
        for (VoterAddress voter : voters) {
            startVoter(voter.broker().value());
        }
    }

    TestBroker startVoter(int id) throws IOException {
        VoterAddress voter = voters.get(id - 1);
        return start(id, voter.grpcPort(), Optional.of(voter));
    }

    /** A voter whose gRPC port is not the one that the configuration of all brokers says. */
    TestBroker startMovedVoter(int id) throws IOException {
        int port = spare(new BrokerId(100 + id)).grpcPort();
        return start(id, port, Optional.of(voters.get(id - 1)));
    }

    /** A broker that does not vote (yet). */
    TestBroker startObserver(int id) throws IOException {
        spares.remove(id);
        return start(id, 0, Optional.empty());
    }

    /** One that was started before, with the same configuration and directory. */
    TestBroker restartObserver(int id) throws IOException {
        return start(id, 0, Optional.empty());
    }

    /** Where a broker that is not configured as a voter is, and where its Raft server would be. */
    private VoterAddress spare(BrokerId broker) {
        return spares.computeIfAbsent(broker.value(), id -> freeAddress(broker));
    }

    private static VoterAddress freeAddress(BrokerId broker) {
        return new VoterAddress(broker, "127.0.0.1", FreePorts.one(), FreePorts.one());
    }

    private TestBroker start(int id, int port, Optional<VoterAddress> voter) throws IOException {
        TestBroker broker = new TestBroker(id, port, voter);
        TestBroker former = brokers.put(id, broker);
        assertThat(former == null || former.isDead)
                .as("broker %s was started twice", id)
                .isTrue();
        broker.start();
        return broker;
    }

    Path dir(int id) {
        return root.resolve("broker-" + id);
    }

    /** The id of the controller, as all running brokers see it. */
    int awaitController() {
        await(
                "one controller in the eyes of all",
                () -> running().stream()
                                        .map(broker -> broker.session.controller())
                                        .distinct()
                                        .count()
                                == 1
                        && running().getFirst().session.controller().isPresent());
        return running().getFirst().session.controller().orElseThrow().value();
    }

    List<TestBroker> running() {
        return brokers.values().stream().filter(broker -> !broker.isDead).toList();
    }

    void awaitLive(int... ids) {
        for (TestBroker broker : running()) {
            for (int id : ids) {
                await("broker " + id + " is live in the eyes of broker " + broker.id, () -> broker.sees(id, true));
            }
        }
    }

    static void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + DEADLINE_MS * 1_000_000;
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("waited too long until %s", what).isLessThan(deadline);
            try {
                Thread.sleep(5);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Override
    public void close() {
        List<Thread> closing = running().stream()
                .map(broker -> Thread.ofPlatform().start(broker::kill))
                .toList();
        for (Thread thread : closing) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    final class TestBroker implements BrokerSessionListener {
        final int id;
        final ConcurrentLinkedQueue<String> events = new ConcurrentLinkedQueue<>();
        final ConcurrentLinkedQueue<Throwable> fatal = new ConcurrentLinkedQueue<>();
        final GrpcTransport transport = new GrpcTransport(1);
        final EventLoop loop;
        private final Server server;
        private final PeerChannels peers;
        /** The id of the broker's directory, which does not change across restarts. */
        final DirectoryId directory;

        final ControllerNode node;
        final BrokerSession session;
        volatile boolean isDead;
        /** What the controller told last of the clocks of the brokers. */
        volatile long agreedWallMs;

        /** What it has lost, by the metadata up to a new registration; null: it asks to be let in once, and has lost nothing. */
        volatile Function<ClusterImage, List<LostReplica>> losses;

        TestBroker(int id, int port, Optional<VoterAddress> voter) throws IOException {
            this.id = id;
            BrokerId broker = new BrokerId(id);
            directory = new DirectoryId(new UUID(1, id));
            loop = new EventLoop("metadata-" + id, new SkewedClock(clockAheadMsOfTheNext), 1_000, fatal::add);
            peers = new PeerChannels(transport, this::addressOf);
            VoterAddress self = voter.orElseGet(() -> spare(broker));
            QuorumConfig quorum = new QuorumConfig(
                    self, voters, dir(id), "127.0.0.1", timings, QuorumConfig.Limits.STANDARD, Optional.empty());
            ControllerSettings settings = ControllerSettings.of(
                    BrokerLivenessSettings.of(sessionTimeoutMs, 300),
                    new PreferredLeaderSettings(true, 5_000, 0),
                    20_000);
            node = new ControllerNode(quorum, settings, transport, peers, new Facts(), fatal::add);
            NettyServerBuilder builder = transport.server(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port == 0 ? self.grpcPort() : port));
            node.services().forEach(builder::addService);
            server = builder.build().start();
            session = new BrokerSession(
                    BrokerSessionConfigFixture.withFixedDirectories(
                            broker,
                            UUID::randomUUID,
                            new BrokerAddress("127.0.0.1", advertisedPortOfTheNext.orElseGet(server::getPort), ""),
                            List.of(directory),
                            clusterIdOfTheNext,
                            voters,
                            new BrokerSessionConfig.Limits(200, sessionTimeoutMs, 30_000, LOST_MAX)),
                    loop,
                    transport.forHeartbeats(),
                    this,
                    StateMachineInterceptor.none());
        }

        @Override
        public void clockReceived(long wallMs, long agreedMs) {
            agreedWallMs = agreedMs;
        }

        private Optional<InetSocketAddress> addressOf(BrokerId broker) {
            return session.image()
                    .broker(broker)
                    .map(known -> InetSocketAddress.createUnresolved(
                            known.address().host(), known.address().port()));
        }

        private final class Facts implements LocalBrokerInfo {
            @Override
            public CompletableFuture<Void> whenCaughtUp(long index) {
                return session.whenCaughtUp(index);
            }

            @Override
            public ProbeResponse identity() {
                return session.identity().build();
            }

            @Override
            public VoterSet knownVoters() {
                return session.voters();
            }
        }

        private void start() throws IOException {
            node.start();
            session.unfence(0, List.of());
            session.start();
        }

        ClusterImage image() {
            return session.image();
        }

        int grpcPort() {
            return server.getPort();
        }

        boolean isVoting() {
            return node.quorum().filter(MetadataQuorum::isMember).isPresent();
        }

        boolean sees(int other, boolean isLive) {
            return image().broker(new BrokerId(other))
                    .filter(broker -> broker.isLive() == isLive)
                    .isPresent();
        }

        /** As if the process died: all its connections and ports go at once. */
        void kill() {
            isDead = true;
            session.close();
            server.shutdownNow();
            node.close();
            peers.close();
            loop.close();
            transport.close();
        }

        @Override
        public void registered(long brokerEpoch, boolean isResumed) {
            events.add(isResumed ? "resumed" : "registered");
            if (!isResumed && losses != null) {
                session.whenCaughtUp(brokerEpoch).thenRun(() -> session.unfence(brokerEpoch, losses.apply(image())));
            }
        }

        @Override
        public void votersKnown(VoterSet voters, Set<BrokerId> stalled) {
            node.votersAnnounced(voters, stalled);
        }

        @Override
        public void disconnected() {
            events.add("disconnected");
        }

        @Override
        public void diverged(OutdatedMetadataException cause) {
            events.add("diverged: " + cause.getMessage());
        }

        @Override
        public void refused(RemoteError error) {
            events.add("refused " + error.code() + ": " + error.message());
        }
    }
}
