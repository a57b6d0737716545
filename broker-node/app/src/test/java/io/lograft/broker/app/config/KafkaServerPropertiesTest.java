package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as Kafka ships them, and as people change them. */
class KafkaServerPropertiesTest {
    private static final Path SHIPPED = Path.of("src/test/resources/kafka-server");

    @TempDir
    Path directory;

    /** A machine called host1 where programs have these ports, and these files exist. */
    private record Machine(Set<Integer> taken, Set<String> files) implements LocalMachineProbe {
        private static final Machine FRESH = new Machine(Set.of(), Set.of());

        @Override
        public boolean isLocalHost(String host) {
            return Set.of("localhost", "host1").contains(host);
        }

        @Override
        public Optional<InetAddress> address(String host) {
            return host.equals("localhost") ? Optional.of(InetAddress.getLoopbackAddress()) : Optional.empty();
        }

        @Override
        public boolean isPortInUse(int port) {
            return taken.contains(port);
        }

        @Override
        public boolean exists(String file) {
            return files.contains(file);
        }
    }

    private static KafkaServerProperties shipped(String name, LocalMachineProbe machine, String... overrides)
            throws ConfigException {
        return KafkaServerProperties.read(SHIPPED.resolve(name), List.of(overrides), machine);
    }

    private KafkaServerProperties written(LocalMachineProbe machine, String... lines) throws Exception {
        Path file = Files.writeString(directory.resolve("server.properties"), String.join("\n", lines));
        return KafkaServerProperties.read(file, List.of(), machine);
    }

    @Test
    void aShippedFileIsASingleBrokerWithItsUsualPorts() throws Exception {
        for (String name : List.of("kraft-3.properties", "kraft-4.properties")) {
            KafkaServerProperties file = shipped(name, Machine.FRESH);
            assertThat(file.settings())
                    .containsEntry("listeners", "grpc://:7400,raft://:9093,http://:7402,kafka://:9092")
                    .containsEntry("advertised.listeners", "kafka://localhost:9092")
                    .containsEntry("advertised.address", "localhost:7400")
                    .containsEntry("metadata.voters", "1@localhost:9093/7400")
                    .containsEntry("metadata.dir", "/tmp/kraft-combined-logs");
            LoadedBrokerConfig reading = ConfigLoader.read(file, Map.of());
            assertThat(reading.config().isVoter()).isTrue();
            assertThat(reading.notes())
                    .singleElement()
                    .asString()
                    .contains("num.io.threads, ", "transaction.state.log");
        }
    }

    @Test
    void theFileOfTheQuickstartIsOneToo() throws Exception {
        KafkaServerProperties file = quickstart();
        assertThat(file.settings())
                .containsEntry(
                        "listeners",
                        "grpc://localhost:7400,raft://localhost:9093,http://localhost:7402,kafka://localhost:9092")
                .containsEntry("metadata.voters", "1@localhost:9093/7400");
        LoadedBrokerConfig loaded = ConfigLoader.read(file, Map.of("LOGRAFT_HOME", "/no/lograft"));
        assertThat(loaded.config().isVoter()).isTrue();
        assertThat(loaded.config().storage().directories()).containsExactly(Path.of("/no/lograft/data/server"));
        assertThat(loaded.config().metadata().directory()).isEqualTo(Path.of("/no/lograft/data/server"));
        assertThat(file.notes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "broker.id=2 | for the id 2, write node.id=2 and remove broker.id",
                "listeners=PLAINTEXT://:9094 | add CONTROLLER://localhost:PORT to listeners",
            })
    void aTutorialsLineThatDoesNotFitTheQuickstartsFileGetsAdvice(String line, String advice) {
        assertThatThrownBy(() -> quickstart(line)).hasMessageContaining(advice);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "advertised.host.name=host1 | ignored advertised.host.name: advertised.listeners is set",
                "advertised.port=9094 | ignored advertised.port: advertised.listeners is set",
                "host.name=host1 | ignored host.name: listeners is set",
                "port=9094 | ignored port: listeners is set",
                "advertised.listeners=PLAINTEXT://host1:9092 | PLAINTEXT is advertised as host1:9092, but listens only at localhost:9092",
            })
    void aTutorialsLineWithoutItsEffectInTheQuickstartsFileIsNamed(String line, String note) throws Exception {
        assertThat(quickstart(line).notes()).singleElement().asString().startsWith(note);
    }

    private static KafkaServerProperties quickstart(String... overrides) throws ConfigException {
        return KafkaServerProperties.read(Path.of("../../config/server.properties"), List.of(overrides), Machine.FRESH);
    }

    @Test
    void aFileForZooKeeperIsASingleBrokerToo() throws Exception {
        KafkaServerProperties file = shipped("zookeeper.properties", Machine.FRESH);
        assertThat(file.settings())
                .containsEntry("broker.id", "0")
                .containsEntry("listeners", "grpc://:7400,raft://:7401,http://:7402,kafka://:9092")
                .containsEntry("metadata.voters", "0@localhost:7401/7400");
        assertThat(ConfigLoader.read(file, Map.of()).config().isVoter()).isTrue();
    }

    /** As the tutorials for several brokers on one machine have them. */
    @Test
    void threeFilesWithTheSameVotersAreOneCluster() throws Exception {
        String voters = "controller.quorum.voters=1@localhost:9093,2@localhost:9095,3@localhost:9097";
        Set<String> seen = new java.util.TreeSet<>();
        for (int id = 1; id <= 3; id++) {
            int port = 9090 + 2 * id;
            KafkaServerProperties file = written(
                    new Machine(Set.of(7400, 7410, 7420), Set.of()),
                    "process.roles=broker,controller",
                    "node.id=" + id,
                    voters,
                    "listeners=PLAINTEXT://:" + port + ",CONTROLLER://:" + (port + 1),
                    "controller.listener.names=CONTROLLER",
                    "log.dirs=/tmp/server-" + id);
            int grpc = 7390 + 10 * id;
            assertThat(file.settings())
                    .containsEntry(
                            "listeners",
                            "grpc://:" + grpc + ",raft://:" + (port + 1) + ",http://:" + (grpc + 2) + ",kafka://:"
                                    + port);
            seen.add(file.settings().get("metadata.voters"));
            assertThat(ConfigLoader.read(file, Map.of()).config().isVoter()).isTrue();
        }
        assertThat(seen).containsExactly("1@localhost:9093/7400,2@localhost:9095/7410,3@localhost:9097/7420");
    }

    @Test
    void votersOnHostsOfTheirOwnHaveTheSamePorts() throws Exception {
        assertThat(written(
                                Machine.FRESH,
                                "node.id=2",
                                "controller.quorum.voters=2@host2:9093,1@host1:9093,3@host3:9093",
                                "listeners=BROKER://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093",
                                "listener.security.protocol.map=BROKER:PLAINTEXT,CONTROLLER:PLAINTEXT")
                        .settings())
                .containsEntry("metadata.voters", "1@host1:9093/7400,2@host2:9093/7400,3@host3:9093/7400")
                .containsEntry(
                        "listeners", "grpc://0.0.0.0:7400,raft://0.0.0.0:9093,http://0.0.0.0:7402,kafka://0.0.0.0:9092")
                .containsEntry("advertised.address", "host2:7400")
                .doesNotContainKey("advertised.listeners");
    }

    /** The second and the third know an address of the first, and not its id. */
    @Test
    void copiesOfAShippedFileWithOtherPortsJoinTheFirst() throws Exception {
        Machine withFirst = new Machine(Set.of(7400, 7401, 7402, 9092), Set.of());
        assertThat(shipped(
                                "kraft-4.properties",
                                withFirst,
                                "node.id=2",
                                "listeners=PLAINTEXT://:9094,CONTROLLER://:9095",
                                "advertised.listeners=PLAINTEXT://localhost:9094")
                        .settings())
                .containsEntry("metadata.voters", "999999999@localhost:9093/7400")
                .containsEntry("listeners", "grpc://:7410,raft://:9095,http://:7412,kafka://:9094");
        KafkaServerProperties second = shipped(
                "zookeeper.properties", withFirst, "broker.id=1", "listeners=PLAINTEXT://:9093", "log.dirs=/tmp/1");
        assertThat(second.settings())
                .containsEntry("metadata.voters", "999999999@localhost:7401/7400")
                .containsEntry("listeners", "grpc://:7410,raft://:7411,http://:7412,kafka://:9093");
        assertThat(ConfigLoader.read(second, Map.of()).config().isVoter()).isFalse();
    }

    /** Else it would begin a cluster of its own while the first broker is down. */
    @Test
    void aBrokerComesBackToItsCluster() throws Exception {
        Machine member = new Machine(Set.of(), Set.of("/tmp/kafka-logs/meta.properties"));
        assertThat(shipped("zookeeper.properties", member).settings().get("metadata.voters"))
                .startsWith("999999999@");
        Machine first = new Machine(
                Set.of(), Set.of("/tmp/kafka-logs/meta.properties", "/tmp/kafka-logs/metadata/meta.properties"));
        assertThat(shipped("zookeeper.properties", first).settings().get("metadata.voters"))
                .startsWith("0@");
    }

    @Test
    void settingsOfTheSameMeaningAreUsedAndOthersAreNamedOnce() throws Exception {
        KafkaServerProperties file = written(
                Machine.FRESH,
                "host.name=localhost",
                "port=9192",
                "advertised.host.name=host1",
                "log.dir=/a",
                "metadata.log.dir=/b",
                "log.retention.minutes=30",
                "log.message.timestamp.difference.max.ms=5",
                "replica.selector.class=Nearest",
                "unclean.leader.election.enable=true",
                "ssl.keystore.location=/k",
                "my.plugin=x",
                "num.io.threads=8");
        assertThat(file.settings())
                .containsEntry(
                        "listeners",
                        "grpc://localhost:7400,raft://localhost:7401,http://localhost:7402,kafka://localhost:9192")
                .containsEntry("advertised.listeners", "kafka://host1:9192")
                .containsEntry("log.dirs", "/a")
                .containsEntry("metadata.dir", "/b")
                .containsEntry("log.retention.ms", "30min")
                .containsEntry("message.timestamp.before.max.ms", "5")
                .containsEntry("message.timestamp.after.max.ms", "5");
        assertThat(file.notes())
                .hasSize(6)
                .anyMatch(note -> note.contains("listens only at localhost:9192"))
                .anyMatch(note -> note.startsWith("ignored replica.selector.class: there are no plug-ins"))
                .anyMatch(note -> note.startsWith("ignored unclean.leader.election.enable: "))
                .anyMatch(note -> note.startsWith("ignored ssl.keystore.location: security.dir turns on TLS"))
                .contains("ignored, because neither Kafka nor Lograft knows them: my.plugin")
                .anyMatch(note -> note.endsWith(": num.io.threads"));
        assertThat(ConfigLoader.read(file, Map.of())
                        .config()
                        .storage()
                        .log()
                        .cleanup()
                        .retention()
                        .ms())
                .isEqualTo(1_800_000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "log.retention.hours=week | log.retention.hours=week from FILE is not allowed",
                "node.id=one | broker.id=one from FILE is not allowed",
                "listeners=SSL://:9093 | listeners: SSL asks for SSL, but Lograft does not set security per listener",
                "listeners=PLAINTEXT | listeners: \"PLAINTEXT\" is not like PLAINTEXT://HOST:PORT",
                "authorizer.class.name=A | authorizer.class.name from FILE cannot be kept; leave it out: security.dir",
                "security.inter.broker.protocol=SSL | security.inter.broker.protocol from FILE cannot be kept",
                "zookeeper.connect=zk1:2181/kafka | write controller.quorum.voters=1@HOST:9093 instead",
                "create.topic.policy.class.name=P | create.topic.policy.class.name from FILE cannot be kept",
                "listeners=PLAINTEXT://:1,plaintext://:2 | two listeners have the name PLAINTEXT",
                "log.dirs=C:/kafka/logs | looks like a path of Windows",
                "log.dirs=D:\\kafka\\tmp | looks like a path of Windows",
                "log.dirs=${env:DATA} | write the whole path",
                "'# nothing' | FILE has no settings",
            })
    void aWrongValueStopsTheStart(String line, String message) {
        assertThatThrownBy(() -> ConfigLoader.read(written(Machine.FRESH, line), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message.replace(
                        "FILE", directory.resolve("server.properties").toString()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node.id=2 # second",
                "listeners=\"PLAINTEXT://:9292,controller://:9293\"",
                "controller.listener.names=CONTROLLER # the quorum",
                "controller.quorum.voters=1@a:9193,2@b:9293 # two",
                "listener.name.outside.ssl.client.auth='required'",
                "log.dirs=\"/no/a,/no/b\""
            })
    void quotesAndCommentsAreRefused(String line) {
        assertThatThrownBy(() -> config(line))
                .hasMessageStartingWith(line.substring(0, line.indexOf('=')) + " from ")
                .hasMessageContaining(line.contains("#") ? "a line of its own" : "in quotes");
    }

    @Test
    void theListenerOfTheQuorumMustExist() {
        assertThatThrownBy(() -> config(
                        "listeners=PLAINTEXT://:1,CONTROLLER://:2",
                        "controller.listener.names=CTRL",
                        "listener.security.protocol.map=CONTROLLER:PLAINTEXT"))
                .hasMessageContaining("controller.listener.names=CTRL names none of the listeners");
    }

    @Test
    void listenersKeepTheirNamesAndAnAdvertisedPortNeedsNoHost() throws Exception {
        KafkaListenerConfig kafka = config(
                        "listeners=INSIDE://:9093,outside://:9092",
                        "listener.security.protocol.map=inside:PLAINTEXT, OUTSIDE:PLAINTEXT",
                        "advertised.listeners=INSIDE://kafka:9093,OUTSIDE://:19092")
                .network()
                .kafka();
        assertThat(kafka.names()).containsExactly("INSIDE", "OUTSIDE");
        assertThat(kafka.listeners().get(1).advertised().port()).isEqualTo(19092);
        assertThat(kafka.listeners().get(1).advertised().host()).isNotEmpty().isNotEqualTo("kafka");
    }

    @Test
    void kafkaSettingsThatProtectDataTakeEffect() throws Exception {
        LoadedBrokerConfig loaded = loaded(
                "log.cleanup.policy=",
                "delete.topic.enable=false",
                "log.cleaner.threads=0",
                "log.retention.hours=-2",
                "process.roles=controller");
        BrokerConfig config = loaded.config();
        assertThat(config.storage().log().cleanup().deletes()).isFalse();
        assertThat(config.storage().log().cleanup().retention().ms()).isEqualTo(-1);
        assertThat(config.operations().deletesTopics()).isFalse();
        assertThat(config.operations().isControllerOnly()).isTrue();
        assertThat(loaded.notes()).anyMatch(note -> note.matches("log.cleaner.threads .* cannot be turned off.*"));
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms=1000, 604800000",
        "retention.ms=-1, -1",
        "retention.ms=8d, 691200000",
        "log.retention.hours=2147483647, 7730941129200000"
    })
    void aTopicsKeyNeverShortensTheRetention(String line, long ms) throws Exception {
        assertThat(config(line).storage().log().cleanup().retention().ms()).isEqualTo(ms);
    }

    @Test
    void aBatchLimitThatCannotHoldIsLoweredWithANote() throws Exception {
        LoadedBrokerConfig reading =
                ConfigLoader.read(written(Machine.FRESH, "message.max.bytes=1048576000"), Map.of());
        assertThat(reading.changes()).containsEntry("message.max.bytes", "16773120");
        assertThat(reading.notes()).singleElement().asString().contains("is changed to 16773120");
    }

    @Test
    void theFirstOfSeveralAddressesKnowsWhereToAsk() throws Exception {
        BrokerConfig config = config(
                "listeners=PLAINTEXT://:9092,CONTROLLER://:9093",
                "controller.quorum.bootstrap.servers=host1:9093,host2:9093,host3:9093/7500");
        assertThat(config.isVoter()).isTrue();
        assertThat(config.metadata().bootstrap())
                .extracting(place -> place.host() + ":" + place.grpcPort())
                .contains("host2:7400", "host2:7410", "host3:7500")
                .doesNotContain("host3:7400");
    }

    private BrokerConfig config(String... lines) throws Exception {
        return loaded(lines).config();
    }

    private LoadedBrokerConfig loaded(String... lines) throws Exception {
        return ConfigLoader.read(written(Machine.FRESH, lines), Map.of());
    }

    @Test
    void theCommandLineWinsOverTheEnvironmentAndThatOverTheFile() throws Exception {
        Map<String, String> environment = Map.of("LOGRAFT_NUM_PARTITIONS", "5");
        assertThat(ConfigLoader.read(shipped("kraft-4.properties", Machine.FRESH), environment)
                        .changes())
                .containsEntry("num.partitions", "5");
        assertThat(ConfigLoader.read(shipped("kraft-4.properties", Machine.FRESH, "num.partitions=7"), environment)
                        .changes())
                .containsEntry("num.partitions", "7");
    }

    @Test
    void kafkasRackSelectorIsTranslated() throws Exception {
        KafkaServerProperties file = written(
                Machine.FRESH,
                "node.id=1",
                "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector");

        assertThat(file.settings()).containsEntry("replica.selector", "rack");
        assertThat(file.notes()).noneMatch(note -> note.contains("ignored replica.selector"));
    }
}
