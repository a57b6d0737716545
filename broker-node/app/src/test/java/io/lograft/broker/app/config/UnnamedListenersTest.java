package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.listeners.InsecureListenerGuard;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A port that the user has not named is no more open than one that serves records, and the broker listens at the address
 * that it advertises. These tests only read settings, and open no listener.
 */
final class UnnamedListenersTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String OWN = "192.0.2.1";
    private static final String SECOND = "198.51.100.1";
    private static final List<String> HOSTS = List.of("", "0.0.0.0", LOOPBACK, OWN, SECOND);
    private static final Path SHIPPED = Path.of("../../config");

    @TempDir
    Path directory;

    /** The ways in which Kafka's settings reach a broker. */
    enum Source {
        FILE,
        VARIABLES,
        BITNAMI_VARIABLES
    }

    /** Each of the addresses is this machine's. */
    private static final class Machine implements LocalMachineProbe {
        @Override
        public boolean isLocalHost(String host) {
            return true;
        }

        @Override
        public Optional<InetAddress> address(String host) {
            return Optional.of(InetAddress.ofLiteral(Map.of("localhost", LOOPBACK, "own", OWN, "debian", "127.0.1.1")
                    .getOrDefault(host, host)));
        }

        @Override
        public boolean isPortInUse(int port) {
            return false;
        }

        @Override
        public boolean exists(String file) {
            return false;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aVoterOpensNoFurtherAddress(Source source) throws Exception {
        for (String clients : HOSTS) {
            for (String controller : HOSTS) {
                for (String voter : List.of(LOOPBACK, OWN)) {
                    // In Kafka too, the controller's listener must be where its entry says.
                    if (accepts(controller, voter)) {
                        String listeners =
                                "listeners=PLAINTEXT://%s:9092,CONTROLLER://%s:9093".formatted(clients, controller);
                        checkVoter(source, clients, voter, listeners, "controller.quorum.voters=1@" + voter + ":9093");
                    }
                }
            }
        }
    }

    @Test
    void theFirstBrokerOfADynamicQuorumOrOfZooKeeperOpensNoFurtherAddress() throws Exception {
        for (String clients : HOSTS) {
            for (String first : List.of(LOOPBACK, OWN)) {
                String listener = "listeners=PLAINTEXT://" + clients + ":9092";
                String zooKeeper = "zookeeper.connect=" + first + ":2181";
                checkVoter(Source.FILE, clients, first, listener, zooKeeper);
                checkVoter(Source.FILE, clients, first, "host.name=" + clients, zooKeeper);
                checkVoter(
                        Source.FILE,
                        clients,
                        first,
                        listener + ",CONTROLLER://:9093",
                        "controller.quorum.bootstrap.servers=" + first + ":9093");
            }
        }
    }

    @Test
    void aBrokerWithoutAVoteUsesTheListenerBetweenBrokers() throws Exception {
        for (String inside : HOSTS) {
            for (String outside : HOSTS) {
                BrokerConfig config = read(
                        Source.FILE,
                        "listeners=OUTSIDE://%s:9094,INSIDE://%s:9092".formatted(outside, inside),
                        "listener.security.protocol.map=OUTSIDE:PLAINTEXT,INSIDE:PLAINTEXT",
                        "inter.broker.listener.name=INSIDE",
                        "advertised.listeners=OUTSIDE://public.example:9094",
                        "controller.quorum.voters=2@" + OWN + ":9093");

                NetworkConfig network = config.network();
                assertThat(List.of(network.grpc(), network.raft(), network.http()))
                        .extracting(HostPort::host)
                        .containsOnly(inside);
                assertAdvertisesWhatItBinds(config);
            }
        }
    }

    @Test
    void aControllerOfBrokersOnItsOwnMachineStaysOnLoopback() throws Exception {
        BrokerConfig config = read(
                Source.FILE,
                "process.roles=controller",
                "listeners=CONTROLLER://:9093",
                "controller.quorum.voters=1@localhost:9093");

        assertThat(config.network().grpc().host()).isEqualTo("localhost");
        assertThat(config.network().http().host()).isEqualTo("localhost");
    }

    /** Debian gives the machine's own name an address of loopback, but other machines reach it by that name. */
    @ParameterizedTest
    @CsvSource({
        "'CONTROLLER://0.0.0.0:9093', controller, 0.0.0.0",
        "'PLAINTEXT://192.0.2.1:9092,CONTROLLER://:9093', 'broker,controller', 192.0.2.1",
        "'PLAINTEXT://localhost:9092,CONTROLLER://:9093', 'broker,controller', debian",
    })
    void aNameThatOnlyThisMachineTakesForLoopbackHidesNoVoter(String listeners, String roles, String host)
            throws Exception {
        BrokerConfig config = read(
                Source.FILE,
                "process.roles=" + roles,
                "listeners=" + listeners,
                "controller.quorum.voters=1@debian:9093");

        assertThat(config.network().grpc().host()).isEqualTo(host);
    }

    @Test
    void aNameAndItsAddressAreTheSameHost() throws Exception {
        BrokerConfig config = read(
                Source.FILE,
                "listeners=PLAINTEXT://" + OWN + ":9092,CONTROLLER://:9093",
                "controller.quorum.voters=1@own:9093");

        assertThat(config.network().grpc().host()).isEqualTo(OWN);
    }

    @Test
    void aPortThatTheUserNamesMayBeMoreOpen() throws Exception {
        BrokerConfig config = read(
                Source.FILE,
                "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://:9093,grpc://" + OWN + ":7400",
                "controller.quorum.voters=1@" + OWN + ":9093");

        assertThat(config.network().grpc().host()).isEqualTo(OWN);
        assertThat(config.network().http().host()).isEqualTo(LOOPBACK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"server.properties", "kraft/server.properties"})
    void aShippedKafkaFileStaysOnLoopback(String name) throws Exception {
        KafkaServerProperties file = KafkaServerProperties.read(SHIPPED.resolve(name), List.of(), new Machine());

        assertThat(ConfigLoader.read(file, Map.of("LOGRAFT_HOME", "/no/lograft"))
                        .config()
                        .listeners())
                .extracting(HostPort::host)
                .containsOnly("localhost");
    }

    /** The Debian package installs the same file. */
    @Test
    void lograftsOwnFileAndItsDefaultsStayOnLoopback() throws Exception {
        for (Optional<Path> file : List.of(Optional.of(SHIPPED.resolve("broker.properties")), Optional.<Path>empty())) {
            assertThat(ConfigLoader.load(file, Map.of(), List.of()).listeners())
                    .extracting(HostPort::host)
                    .containsOnly("localhost");
        }
    }

    /** A local cluster, the compose file and the Helm chart use this form. */
    @Test
    void lograftsOwnListenersAreAllThatABrokerOpens() throws Exception {
        String listeners = "listeners=grpc://localhost:1,raft://:2,http://localhost:3";

        assertThat(ConfigLoader.load(Optional.empty(), Map.of("KAFKA_LISTENERS", "PLAINTEXT://:4"), List.of(listeners))
                        .listeners())
                .extracting(HostPort::toString)
                .containsExactly("localhost:1", ":2", "localhost:3");
    }

    @Test
    void variablesThatNameNoListenerOpenNoBroker() throws Exception {
        BrokerConfig config = read(Source.VARIABLES, "advertised.host.name=" + OWN);

        assertThatThrownBy(new InsecureListenerGuard(config)::check).hasMessageContaining("security.mode=open");
    }

    /** The other brokers reach a voter at its entry's host. The start is refused if that one is not to serve records. */
    private void checkVoter(Source source, String clients, String voter, String... lines) throws Exception {
        if (!voter.equals(LOOPBACK) && !accepts(clients, voter)) {
            assertThatThrownBy(() -> read(source, lines), "%s", List.of(lines))
                    .hasMessageContaining("add grpc://" + voter + ":7400 to listeners");
            return;
        }
        BrokerConfig config = read(source, lines);
        List<HostPort> unnamed = new ArrayList<>(
                List.of(config.network().grpc(), config.network().http()));
        if (!lines[0].contains("CONTROLLER")) {
            unnamed.add(config.network().raft());
        }
        assertThat(unnamed)
                .as("%s", List.of(lines))
                .allMatch(listener -> listener.host().equals(LOOPBACK) || accepts(clients, listener.host()));
        assertThat(config.registry().listener()).isEmpty();
        assertThat(config.rest()).isEmpty();
        assertAdvertisesWhatItBinds(config);
        assertThat(accepts(config.network().raft().host(), voter))
                .as("Raft with %s", List.of(lines))
                .isTrue();
    }

    private static void assertAdvertisesWhatItBinds(BrokerConfig config) {
        NetworkConfig network = config.network();
        assertThat(accepts(network.grpc().host(), network.advertised().host()))
                .as("gRPC at %s is advertised as %s", network.grpc(), network.advertised())
                .isTrue();
    }

    /** Returns true if a listener with the first host accepts all that one with the second host accepts. */
    private static boolean accepts(String listener, String host) {
        return new HostPort(listener, 0).isAllInterfaces() || listener.equals(host);
    }

    private BrokerConfig read(Source source, String... lines) throws Exception {
        String logs = "log.dirs=" + directory.resolve("log");
        if (source == Source.FILE) {
            Path file = Files.write(directory.resolve("server.properties"), List.of(lines));
            return ConfigLoader.read(KafkaServerProperties.read(file, List.of(logs), new Machine()), Map.of())
                    .config();
        }
        String prefix = source == Source.VARIABLES ? "KAFKA_" : "KAFKA_CFG_";
        Map<String, String> variables = Stream.of(lines)
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(
                        pair -> prefix + pair[0].toUpperCase(Locale.ROOT).replace('.', '_'), pair -> pair[1]));
        return ConfigLoader.load(Optional.empty(), variables, List.of(logs));
    }
}
