package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The environment of a compose file that was written for Kafka. */
final class KafkaEnvironmentVariablesTest {
    private static final Map<String, String> COMPOSE = Map.of(
            "KAFKA_NODE_ID", "3",
            "KAFKA_LISTENERS", "PLAINTEXT://:19092,CONTROLLER://:19093",
            "KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka:29092",
            "KAFKA_CONTROLLER_QUORUM_VOTERS", "3@kafka:19093",
            "KAFKA_AUTO_CREATE_TOPICS_ENABLE", "false",
            "KAFKA_LOG_RETENTION_HOURS", "-1",
            "KAFKA_LOG_DIRS", "/no/kafka",
            "KAFKA_CFG_NUM_PARTITIONS", "6");

    @Test
    void theyMeanWhatTheyMeanInAFile() throws Exception {
        BrokerConfig config = read(COMPOSE).config();
        assertThat(config.quorum().self()).hasToString("3@kafka:19093/7400");
        assertThat(config.network().kafka().listeners())
                .containsExactly(
                        new KafkaListenerConfig.Listener(new HostPort("", 19092), new HostPort("kafka", 29092)));
        assertThat(config.network().kafka().createsTopics()).isFalse();
        assertThat(config.storage().log().cleanup().retention().ms()).isEqualTo(-1);
        assertThat(config.storage().directories()).containsExactly(Path.of("/no/kafka"));
        assertThat(config.topics().inFile().partitionCount()).isEqualTo(6);
    }

    @Test
    void aSecureListenerInQuotesDoesNotLeaveTheBrokerOpen() {
        assertThatThrownBy(() -> read(Map.of(
                        "LOGRAFT_ADVERTISED_ADDRESS", "a:7400",
                        "KAFKA_LISTENERS", "OUTSIDE://:9092",
                        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "\"OUTSIDE:SASL_SSL\"")))
                .hasMessageContaining("in quotes");
    }

    @Test
    void variablesOfToolsClientsAndKubernetesChangeNothing() throws Exception {
        LoadedBrokerConfig reading = read(Map.of(
                "KAFKA_HEAP_OPTS", "-Xmx1g",
                "KAFKA_HOME", "/opt/kafka",
                "KAFKA_PORT", "tcp://10.0.0.1:9092",
                "KAFKA_SERVICE_HOST", "10.0.0.1",
                "KAFKA_CONTROLLER_PORT_9093_TCP_ADDR", "10.0.0.1",
                "KAFKA_ZOOKEEPER_CONNECT", "zk:2181",
                "KAFKA_SECURITY_PROTOCOL", "SASL_SSL",
                "KAFKA_SASL_PASSWORD", "secret # 1",
                "KAFKA_RETENTION_MS", "1000"));
        assertThat(reading.config())
                .usingRecursiveComparison()
                .isEqualTo(read(Map.of()).config());
        assertThat(reading.notes()).noneMatch(note -> note.contains("secret"));
    }

    @Test
    void ownSettingsOverrideThem(@TempDir Path data) throws Exception {
        Files.createFile(data.resolve("meta.properties"));
        Files.createFile(data.resolve(StorageConfig.VARIABLES_MARK));
        LoadedBrokerConfig reading =
                read(COMPOSE, "num.partitions=2", "log.dirs=" + data, "listeners=grpc://a:1,raft://a:2,http://a:3");
        assertThat(reading.changes())
                .containsOnlyKeys(
                        "num.partitions",
                        "log.dirs",
                        "listeners",
                        "broker.id",
                        "auto.create.topics.enable",
                        "log.retention.hours");
        assertThat(reading.config().topics().inFile().partitionCount()).isEqualTo(2);
        assertThat(reading.notes().getFirst()).contains("ignored", "advertised.listeners", "log.dirs");
        assertThat(read(COMPOSE, "kafka.variables.enable=false").changes()).hasSize(1);
    }

    @Test
    void aBrokerWithAFileIgnoresThem(@TempDir Path directory) throws Exception {
        Optional<Path> file = Optional.of(Files.writeString(directory.resolve("broker.properties"), "broker.id=1"));
        LoadedBrokerConfig reading = ConfigLoader.read(file, COMPOSE, List.of());
        assertThat(reading.config()).usingRecursiveComparison().isEqualTo(ConfigLoader.load(file, Map.of(), List.of()));
        assertThat(reading.notes()).singleElement().asString().contains("listeners", "kafka.variables.enable=true");
    }

    @Test
    void aBrokerWithOlderDataReadsKafkaVariablesOnlyIfEnabled(@TempDir Path data) throws Exception {
        Files.createFile(data.resolve("meta.properties"));
        Map<String, String> environment = COMPOSE;
        String directories = "log.dirs=/no/disk," + data;
        assertThat(read(environment, directories).changes()).containsOnlyKeys("log.dirs");
        assertThat(read(environment, directories, "kafka.variables.enable=true").changes())
                .containsKeys("listeners", "log.retention.hours");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"metadata.voters=3@a:7401", "advertised.address=a:7400", "advertised.listeners=kafka://a:1"})
    void anAddressOfItsOwnKeepsThemFromOpeningABroker(String address) throws Exception {
        BrokerConfig config = read(COMPOSE, address).config();
        assertThat(config.network())
                .isEqualTo(read(Map.of(), address, "auto.create.topics.enable=false")
                        .config()
                        .network());
        assertThat(config.security().isPlaintextMeant()).isFalse();
    }

    @Test
    void theyGrantNoAccessAndShortenNoRetentionOfItsOwn() throws Exception {
        Map<String, String> environment = Map.of(
                "KAFKA_SECURITY_MODE", "optional",
                "KAFKA_SUPER_USERS", "User:ANONYMOUS",
                "KAFKA_LOG_RETENTION_MS", "1000",
                "KAFKA_LOG_RETENTION_MINUTES", "1");
        assertThat(read(environment, "security.dir=/no/security", "log.retention.hours=-1")
                        .changes())
                .containsOnlyKeys("security.dir", "log.retention.hours");
    }

    @Test
    void aPromiseThatCannotBeKeptStopsTheStart() {
        assertThatThrownBy(() -> read(Map.of("KAFKA_AUTHORIZER_CLASS_NAME", "A")))
                .hasMessageContaining("authorizer.class.name from the KAFKA_ variables cannot be kept");
        assertThatThrownBy(() -> read(Map.of("KAFKA_LOG_RETENTION_HOURS", "week")))
                .hasMessageContaining("log.retention.hours=week from the KAFKA_ variables");
    }

    @Test
    void variablesWithoutAnEffectAreNamed() throws Exception {
        LoadedBrokerConfig reading = read(Map.of(
                "KAFKA_CREATE_TOPICS",
                "orders:1:1",
                "KAFKA_NUM_PARTITONS",
                "6",
                "CLUSTER_ID",
                "a",
                "KAFKA_SERVICE_HOST",
                "kafka",
                "LOGRAFT_PROFILE",
                "prod"));

        assertThat(reading.notes())
                .singleElement()
                .asString()
                .endsWith(": CLUSTER_ID, KAFKA_CREATE_TOPICS, KAFKA_NUM_PARTITONS");
    }

    @Test
    void thoseOfTestcontainersModuleWithZooKeeperAreAccepted() throws Exception {
        BrokerConfig config = read(Map.of(
                        "KAFKA_LISTENERS",
                        "PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092,grpc://:7400,http://:7402",
                        "KAFKA_ADVERTISED_LISTENERS",
                        "PLAINTEXT://localhost:32768,BROKER://0a1b:9092",
                        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP",
                        "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
                        "KAFKA_ZOOKEEPER_CONNECT",
                        "localhost:2181",
                        "KAFKA_BROKER_ID",
                        "1",
                        "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS",
                        "1",
                        "KAFKA_TRANSACTION_STATE_LOG_MIN_ISR",
                        "1",
                        "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES",
                        Long.toString(Long.MAX_VALUE),
                        "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS",
                        "0"))
                .config();

        assertThat(config.network().kafka().listeners().getFirst().advertised()).hasToString("localhost:32768");
    }

    private static LoadedBrokerConfig read(Map<String, String> environment, String... sets) throws ConfigException {
        return ConfigLoader.read(Optional.empty(), environment, List.of(sets));
    }
}
