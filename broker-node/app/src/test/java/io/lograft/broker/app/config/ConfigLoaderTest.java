package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.INTEGER;

import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.replica.compaction.Compactor;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.QuorumTimings;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigLoaderTest {
    private static final Path SHIPPED_FILE = Path.of("../../config/broker.properties");

    @TempDir
    Path directory;

    @Test
    void plainHttpIsServedOnlyIfItsListenerIsNamed() throws ConfigException {
        assertThat(load().rest()).isEmpty();
        assertThat(load("listeners=grpc://:7400,raft://:7401,http://:7402,rest://:7405")
                        .rest())
                .contains(new HostPort("", 7405));
    }

    @Test
    void aSettingReplacesTheSizeInTheMemoryPlan() throws ConfigException {
        assertThat(compactionMapBytes(load()))
                .isEqualTo(MemoryPlan.ofThisProcess().bytes(MemoryBudgetCategory.COMPACTION));

        BrokerConfig set = load(
                "log.cleaner.dedupe.buffer.size=1048576",
                "remote.storage.cache.bytes=2097152",
                "max.group.state.bytes=3145728");

        MemoryPlan plan = set.heap().plan();
        assertThat(compactionMapBytes(set)).isEqualTo(1 << 20);
        assertThat(plan.bytes(MemoryBudgetCategory.REMOTE_CACHE) + plan.bytes(MemoryBudgetCategory.REMOTE_INDEXES))
                .isEqualTo(2 << 20);
        assertThat(set.groups().budget().bytesMax()).isEqualTo(3 << 20);
    }

    @Test
    void theWriteBuffersMayTakeHalfOfTheHeapsSize() throws Exception {
        long half = MemoryPlan.ofThisProcess().heapBytes() / 2;

        assertThat(load("log.write.buffer.bytes=" + half).heap().plan().bytes(MemoryBudgetCategory.WRITE_BUFFERS))
                .isEqualTo(half);
        assertThatThrownBy(() -> load("log.write.buffer.bytes=" + (half + 1)))
                .hasMessageContaining("log.write.buffer.bytes")
                .hasMessageContaining("half of the heap");
    }

    @Test
    void theRegistryTakesItsDefaultPortOnlyIfNoOtherIsNamed() throws Exception {
        String ports = "listeners=grpc://:7500,raft://:7501,http://:7502";

        assertThat(load().registry())
                .isEqualTo(new SchemaRegistryConfig(Optional.of(new HostPort("localhost", 8081)), false, 3));
        assertThat(load("schema.registry.url=http://localhost:8081").registry().listener())
                .isEmpty();
        assertThat(load(ports).registry().listener()).isEmpty();
        assertThat(load(ports + ",registry://:7504").registry())
                .isEqualTo(new SchemaRegistryConfig(Optional.of(new HostPort("", 7504)), true, 3));
    }

    /** The image lists this port, and may share its network with another registry. */
    @Test
    void theRegistrysUsualPortIsGivenUpEvenIfItIsListed() throws Exception {
        assertThat(load("listeners=grpc://:7400,raft://:7401,http://:7402,registry://:8081")
                        .registry())
                .isEqualTo(new SchemaRegistryConfig(Optional.of(new HostPort("", 8081)), false, 3));
    }

    /** What others are told, and what the quorum is formed of, is read again by brokers and people. */
    @Test
    void aValueThatDoesNotHoldGetsANote() throws Exception {
        LoadedBrokerConfig reading = read(file("""
                kafka.produce.gather.ms=5
                group.consumer.session.timeout.ms=600
                group.share.heartbeat.interval.ms=20000
                """));
        assertThat(reading.settings().get("group.consumer.session.timeout.ms").text())
                .isEqualTo("1000");
        assertThat(reading.notes())
                .satisfiesExactly(
                        note -> assertThat(note).contains("kafka.produce.gather.ms", "has no effect"),
                        note -> assertThat(note)
                                .contains("group.consumer.session.timeout.ms=600", "is changed to 1000"),
                        note -> assertThat(note).contains("group.share.heartbeat.interval.ms=20000", "every 15000 ms"));
    }

    @ParameterizedTest
    @CsvSource({
        "LOGRAFT_KAFKA_PRODUCE_GATHER_MS, 5, has no effect",
        "LOGRAFT_LOG_CLEANER_ENABLE, false, compaction cannot be turned off",
        "LOGRAFT_LOG_CLEANER_THREADS, 0, compaction cannot be turned off",
        "LOGRAFT_LOG_SCRUB_BYTES_PER_SECOND, 0, the scrub cannot be turned off"
    })
    void aDroppedSettingIsIgnoredWithAWarning(String variable, String value, String warning) throws Exception {
        LoadedBrokerConfig reading = ConfigLoader.read(Optional.empty(), Map.of(variable, value), List.of());

        assertThat(reading.notes())
                .singleElement()
                .asString()
                .startsWith(variable)
                .contains(warning);
        assertThat(ScrubConfig.of(reading.atStart())).isEqualTo(ScrubConfig.of(BrokerSettings.DEFAULTS));
    }

    @Test
    void aHiddenSettingIsListedOnlyIfItIsSet() throws Exception {
        assertThat(read(file("health.stall.ms=5000")).resolver().listedOfBroker(ClusterImage.empty()))
                .containsKeys("health.stall.ms", "log.dirs")
                .doesNotContainKey("log.scrub.interval.ms");
    }

    @Test
    void aBrokerAtAnIpv6AddressIsAVoterThere() throws ConfigException {
        BrokerConfig config = load("listeners=grpc://[::1]:7500,raft://[::1]:7501,http://[::1]:7502");
        assertThat(config.metadata().voters()).containsExactly(VoterAddress.parse("1@[::1]:7501/7500"));
        assertThat(VoterAddress.parse(config.quorum().self().toString()))
                .isEqualTo(config.quorum().self());
        assertThat(config.network().advertised()).hasToString("[::1]:7500");
        assertThat(new BrokerAddress("::1", 7500, "")).hasToString("[::1]:7500");
    }

    @Test
    void withNothingGivenItIsASingleNodeClusterOnThisMachine() throws Exception {
        BrokerConfig config = load();
        assertThat(config.brokerId()).isEqualTo(new BrokerId(1));
        assertThat(config.isVoter()).isTrue();
        assertThat(config.metadata().voters())
                .containsExactly(new VoterAddress(new BrokerId(1), "localhost", 7401, 7400));
        assertThat(config.network().advertised()).isEqualTo(new HostPort("localhost", 7400));
        assertThat(config.storage().directories()).containsExactly(Path.of("./data/log"));
        assertThat(config.storage().log().cleanup().retention().ms()).isEqualTo(604_800_000L);
        assertThat(config.topics()).isEqualTo(ConfiguredTopicDefaults.STANDARD);
    }

    @Test
    void environmentWinsOverFileAndSetOverEnvironment() throws Exception {
        Path file = file("broker.id=1\nnum.partitions=2\nmin.insync.replicas=3\n");
        BrokerConfig config = ConfigLoader.load(
                Optional.of(file),
                Map.of("LOGRAFT_NUM_PARTITIONS", "4", "LOGRAFT_MIN_INSYNC_REPLICAS", "4", "PATH", "/bin"),
                List.of("min.insync.replicas=1", "flush.mode=OS", "flush.mode=os"));
        assertThat(config.topics())
                .isEqualTo(new ConfiguredTopicDefaults(new TopicDefaults(4, 3, 1, FlushMode.OS), true));
    }

    @Test
    void takesTheWholeOfAClusterMember() throws Exception {
        BrokerConfig config = load(
                "broker.id=2",
                "listeners=grpc://:7400, raft://0.0.0.0:7401, http://[::1]:0",
                "advertised.address=broker-2:7400",
                "advertised.external.addresses=1@localhost:7400, 2@[::1]:7410",
                "metadata.voters=1@broker-1:7401,3@broker-3:7401,2@broker-2:7401",
                "log.dirs=/a,/b",
                "log.roll.ms=60000",
                "log.retention.ms=-1",
                "message.timestamp.type=LogAppendTime");
        assertThat(config.network().grpc().isAllInterfaces()).isTrue();
        assertThat(config.network().raft().isAllInterfaces()).isTrue();
        assertThat(config.network().http()).isEqualTo(new HostPort("::1", 0));
        assertThat(config.network().advertised()).hasToString("broker-2:7400");
        assertThat(config.network().external())
                .isEqualTo(Map.of(
                        new BrokerId(1), new HostPort("localhost", 7400), new BrokerId(2), new HostPort("::1", 7410)));
        assertThat(config.metadata().voters())
                .extracting(VoterAddress::broker)
                .containsExactly(new BrokerId(1), new BrokerId(2), new BrokerId(3));
        assertThat(config.storage().directories()).containsExactly(Path.of("/a"), Path.of("/b"));
        assertThat(config.storage().log().segmentAge()).isEqualTo(Duration.ofMinutes(1));
        assertThat(config.storage().log().cleanup().retention().ms()).isEqualTo(-1);
        assertThat(config.storage().log().timestamps()).isEqualTo(LogConfig.Timestamps.LOG_APPEND_TIME);
    }

    @Test
    void aBrokerOutsideTheVotersIsNoneUntilItIsAdded() throws Exception {
        BrokerConfig config = load("broker.id=9", "metadata.voters=1@a:7401");
        assertThat(config.isVoter()).isFalse();
        assertThat(config.quorum().isConfiguredVoter()).isFalse();
        assertThat(config.quorum().self()).isEqualTo(VoterAddress.parse("9@localhost:7401"));
    }

    @Test
    void electionTimeoutsFollowFromTheNumberOfVotersUnlessTheyAreGiven() throws Exception {
        assertThat(load().metadata().timings()).isEqualTo(QuorumTimings.single());
        String three = "metadata.voters=1@a:7401,2@b:7401,3@c:7401";
        assertThat(load(three).metadata().timings()).isEqualTo(QuorumTimings.several());
        assertThat(load(three, "metadata.election.timeout.min.ms=2000").quorum().timings())
                .extracting(QuorumTimings::electionMinMs, QuorumTimings::electionMaxMs)
                .containsExactly(2000, 4000);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 2_000, 2_002, 4_000, 10_000, 60_000})
    void aHealthyVoterIsAskedLongBeforeItCountsAsSilent(int electionMinMs) throws Exception {
        QuorumTimings timings = load("metadata.election.timeout.min.ms=" + electionMinMs)
                .metadata()
                .timings();

        long heartbeatPeriodMs = timings.electionMinMs() / 2;
        assertThat(Math.min(heartbeatPeriodMs, timings.noOpPeriodMs()))
                .isLessThanOrEqualTo(QuorumStatus.SILENT_MS_MAX / 2);
    }

    @Test
    void aListenerOnAllInterfacesIsAdvertisedUnderTheNameOfTheMachine() throws Exception {
        BrokerConfig config = load("listeners=grpc://:7500,raft://:7501,http://:7502");
        assertThat(config.network().advertised().host()).isNotEmpty().isNotEqualTo("0.0.0.0");
        assertThat(config.network().advertised().port()).isEqualTo(7500);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "broker.id=x; broker.id=x; a whole number from 0",
                "broker.id=-1; broker.id=-1; a whole number from 0",
                "num.partitions=0; num.partitions=0; from 1 to 10000",
                "num.partitions=1e3; num.partitions=1e3; from 1 to 10000",
                "log.segment.bytes=99999999999; 99999999999; from 1024",
                "flush.mode=never; flush.mode=never; commit, quorum or os",
                "message.timestamp.type=now; =now; CreateTime or LogAppendTime",
                "listeners=grpc://a:1; one of the three is missing; grpc://HOST:PORT",
                "listeners=grpc://a:1,grpc://b:2,raft://c:3; grpc is listed twice; each once",
                "listeners=kafka://a:9092; one of the three is missing; grpc://HOST:PORT",
                "topic.policy.name.pattern=(a; missing closing; RE2",
                "listeners=plaintext://a:9092; is no grpc://; kafka://HOST:PORT",
                "advertised.listeners=kafka://a:9092,kafka://b:9093; which are 1; advertised.listeners",
                "auto.create.topics.enable=maybe; neither true nor false; true or false",
                "listeners=grpc://a:1,,raft://b:1,http://c:1; empty part; grpc://HOST:PORT",
                "listeners=grpc://a:x,raft://b:1,http://c:1; not a port number; grpc://HOST:PORT",
                "listeners=grpc://a:70000,raft://b:1,http://c:1; 70000 is not in 0..65535; grpc://HOST:PORT",
                "advertised.address=:7400; others cannot connect to it; HOST:PORT",
                "advertised.address=host; lacks a port; HOST:PORT",
                "metadata.voters=1@a:2,2@a:3,3@a:4,4@a:5,5@a:6,6@a:7,7@a:8,8@a:9; 8 voters; up to 7",
                "kafka.listener.names=A,B; which are 1; kafka.listener.names",
                "metadata.voters=a:1; metadata.voters=a:1 from --set; ID@HOST:PORT",
                "metadata.voters=1@a:2,1@b:2,2@c:2; named twice; ID@HOST:PORT",
                "advertised.external.addresses=a:1; is not ID@HOST:PORT; for each broker",
                "advertised.external.addresses=1@a:1,2@a:1; repeats a broker or an address; for each broker",
                "advertised.external.addresses=1@0.0.0.0:1; others cannot connect to it; for each broker",
                "log.dirs=/a,/a; is listed twice; directories",
                "broker.session.timeout.ms=900; =900; at least twice broker.heartbeat.interval.ms (500)",
                "metadata.election.timeout.max.ms=150; =150; above metadata.election.timeout.min.ms (400)",
                "metadata.voters=1@a:7500; 1@a:7500; the port of its raft:// listener, 7401",
                "brokr.id=1; unknown key brokr.id from --set; did you mean broker.id?",
                "zookeeper.connect=a:2181; zookeeper.connect from --set is a setting of Kafka; write"
                        + " metadata.voters=1@HOST1:7401",
                "no.such.key=1; unknown key no.such.key from --set; config/broker.properties lists the keys",
                "log.cleanup.policy=compact,forget; compact,forget; delete, compact, several of them",
                "log.cleaner.min.cleanable.ratio=1.5; =1.5; a number from 0 to 1",
                "offsets.retention.minutes=0; =0; a whole number from 1",
                "group.max.session.timeout.ms=1000,; =1000,; a whole number from 1000",
                "group.min.session.timeout.ms=3600000; =1800000; at least group.min.session.timeout.ms (3600000)",
                "log.dirs; --set log.dirs; KEY=VALUE",
            })
    void badSettingsAreRefusedInOneLineWithKeyValueAndWhatIsAllowed(String set, String value, String allowed) {
        assertThatThrownBy(() -> load(set))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(value)
                .hasMessageContaining(allowed)
                .extracting(Throwable::getMessage)
                .asString()
                .doesNotContain("\n");
    }

    @Test
    void remoteStorageIsADirectoryOrABucket() throws Exception {
        assertThat(load("remote.storage.url=file:///mnt/history").remote().url())
                .contains("file:///mnt/history");
        assertThatThrownBy(() -> load("remote.storage.url=s3://history/orders"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("needs remote.storage.credentials: file:PATH, environment");
        assertThatThrownBy(() -> load("remote.storage.url=s3://history", "remote.storage.credentials=environment"))
                .hasMessageContaining("needs remote.storage.region for Amazon S3, or remote.storage.endpoint");
        assertThat(load(
                                "remote.storage.url=s3://history",
                                "remote.storage.credentials=environment",
                                "remote.storage.region=eu-west-1")
                        .remote()
                        .cloud()
                        .region())
                .contains("eu-west-1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "remote.storage.url=s3://id:hunter22/x@history",
                "remote.storage.url=s3://history/a/../b",
                "remote.storage.url=s3://history?secret=hunter22",
                "remote.storage.endpoint=https://id:hunter22@store",
                "remote.storage.endpoint=store:9000",
                "schema.registry.url=https://id:hunter22@registry",
                "schema.registry.url=https://id:a/hunter22@registry:8081",
                "schema.registry.url=id:hunter22@registry",
                "remote.storage.credentials=id:hunter22"
            })
    void aWrongAddressIsRefusedWithoutItsSecret(String setting) {
        assertThatThrownBy(() -> load(setting))
                .hasMessageContaining(setting.substring(0, setting.indexOf('=')))
                .hasMessageContaining("allowed: ")
                .hasMessageNotContaining("hunter22");
    }

    @Test
    void theBucketIsNamedInTheHostOnlyOnRequest() throws Exception {
        assertThat(load("remote.storage.addressing=virtual").remote().cloud().isVirtualHosted())
                .isTrue();
        assertThat(load("remote.storage.region=r").remote().cloud().isVirtualHosted())
                .isFalse();
    }

    @Test
    void theDefaultsOfTieredTopicsHaveKafkasNames() throws Exception {
        RemoteStorageConfig remote = load(
                        "remote.storage.url=file:///mnt/history",
                        "log.remote.storage.enable=true",
                        "log.local.retention.ms=1h",
                        "log.local.retention.bytes=5000")
                .remote();

        assertThat(remote.newTopicSettings()).isEqualTo(Map.of("remote.storage.enable", "true"));
        assertThat(remote.tier().with(Map.of("local.retention.bytes", "-2")))
                .isEqualTo(TopicTieredStorageConfig.ofBroker(3_600_000, -2));
        assertThatThrownBy(() -> load("log.remote.storage.enable=true"))
                .hasMessageContaining("unless remote.storage.url is set");
    }

    @Test
    void kafkasStoragePluginIsAnsweredWithTheSettingThatReplacesIt() {
        for (String setting :
                List.of("remote.log.storage.system.enable=true", "rsm.config.storage.s3.bucket.name=history")) {
            assertThatThrownBy(() -> load(setting)).hasMessageContaining("remote.storage.url=s3://BUCKET/PREFIX");
        }
        assertThatThrownBy(() -> load("remote.storage.bucket=history")).hasMessageContaining("remote.storage.bucket");
    }

    @Test
    void segmentsMayBeSmallerThanBatches() throws Exception {
        BrokerConfig config = load("log.segment.bytes=5000");
        assertThat(config.storage().log().segmentBytes()).isEqualTo(5000);
        assertThat(config.storage().produce().batchBytesMax()).isEqualTo(1_048_588);
    }

    @Test
    void anUnknownVariableOfOursIsRefusedButNotThoseOfTheCommandsOrOfKubernetes() throws Exception {
        assertThatThrownBy(() -> environment("LOGRAFT_BROKR_ID", "1"))
                .hasMessageContaining("LOGRAFT_BROKR_ID")
                .hasMessageContaining("did you mean broker.id?");
        environment("LOGRAFT_BOOTSTRAP", "a:7400");
        environment("LOGRAFT_HOME", "/opt/lograft");
        environment("LOGRAFT_PORT", "tcp://10.0.0.1:7400");
        environment("LOGRAFT_PORT_7400_TCP_ADDR", "10.0.0.1");
        environment("LOGRAFT_SERVICE_HOST", "10.0.0.1");
        assertThat(environment("LOGRAFT_BROKER_ID", "7").brokerId()).isEqualTo(new BrokerId(7));
    }

    @Test
    void kafkasDefaultFilesNeedOneCorrection() throws Exception {
        Path old = file("""
            broker.id=0
            num.network.threads=3
            num.io.threads=8
            socket.send.buffer.bytes=102400
            socket.receive.buffer.bytes=102400
            socket.request.max.bytes=104857600
            log.dirs=/tmp/kafka-logs
            num.partitions=1
            num.recovery.threads.per.data.dir=1
            offsets.topic.replication.factor=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            log.retention.hours=168
            log.segment.bytes=1073741824
            log.retention.check.interval.ms=300000
            zookeeper.connect=localhost:2181
            zookeeper.connection.timeout.ms=6000
            group.initial.rebalance.delay.ms=0
            """);
        assertThatThrownBy(() -> read(old))
                .hasMessage("zookeeper.connect from " + old + " is a setting of Kafka; write metadata.voters="
                        + "1@HOST1:7401,2@HOST2:7401,3@HOST3:7401, the same line in each broker; a broker without it is"
                        + " a cluster of its own");
        replace(old, "zookeeper.connect=.*\n", "");
        LoadedBrokerConfig corrected = read(old);
        assertThat(corrected.config().brokerId()).isEqualTo(new BrokerId(0));
        assertThat(corrected.notes())
                .containsExactly("ignored, because Lograft does not need these Kafka settings: num.io.threads,"
                        + " num.network.threads, socket.receive.buffer.bytes, socket.request.max.bytes,"
                        + " socket.send.buffer.bytes, transaction.state.log.min.isr,"
                        + " zookeeper.connection.timeout.ms");

        Path recent = file("""
            process.roles=broker,controller
            node.id=1
            controller.quorum.bootstrap.servers=localhost:9093
            listeners=PLAINTEXT://:9092,CONTROLLER://:9093
            inter.broker.listener.name=PLAINTEXT
            advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
            controller.listener.names=CONTROLLER
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
            num.io.threads=8
            log.dirs=/tmp/kraft-combined-logs
            share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            """);
        assertThatThrownBy(() -> read(recent))
                .hasMessageStartingWith("4 settings cannot be used: controller.quorum.bootstrap.servers,"
                        + " node.id, listeners, advertised.listeners\n")
                .hasMessageContaining("\n  node.id: write broker.id=1, a different number for each broker\n")
                .hasMessageContaining("\n  listeners: \"PLAINTEXT://:9092,CONTROLLER://:9093\" is not allowed")
                .hasMessageEndingWith("\nbin/kafka-server-start.sh accepts the file of a Kafka broker unchanged")
                .extracting(failure -> failure.getMessage().lines().count())
                .isEqualTo(6L);
        replace(recent, "(?m)^(advertised.listeners|controller.quorum.*|node.id|listeners)=.*\n", "");
        read(recent);
    }

    @Test
    void valuesOfUnknownKeysAreNotRepeated() throws Exception {
        Path file = file("""
            ssl.keystore.password=geheim123
            sasl.jaas.config=x password="geheim123";
            ssl.keystor.pasword=geheim123
            my.secret=geheim123
            log.retention.minutes=60
            """);
        assertThatThrownBy(() -> read(file))
                .hasMessageStartingWith("5 settings cannot be used: ")
                .hasMessageContaining("log.retention.minutes: write log.retention.ms=60min")
                .extracting(Throwable::getMessage)
                .asString()
                .doesNotContain("geheim123");
        assertThat(load("log.retention.ms=60min")
                        .storage()
                        .log()
                        .cleanup()
                        .retention()
                        .ms())
                .isEqualTo(3_600_000);
    }

    @Test
    void aFileOfAnotherKindIsNotPrintedAsAWhole() throws Exception {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 5_000; i++) {
            text.append("word").append(i).append(" and more\n");
        }
        Path file = file(text.toString());
        assertThatThrownBy(() -> read(file))
                .hasMessageStartingWith("5000 settings cannot be used: ")
                .extracting(failure -> failure.getMessage().length())
                .asInstanceOf(INTEGER)
                .isLessThan(5_000);
    }

    @Test
    void theShippedFileWithEveryKeyUncommentedStarts() throws Exception {
        Path file = file(Files.readString(SHIPPED_FILE).replaceAll("(?m)^#([a-z0-9.]+=)", "$1"));
        assertThat(Files.readString(file)).contains("\nmetadata.voters=\n");
        LoadedBrokerConfig reading = read(file);
        assertThat(reading.config()).usingRecursiveComparison().isEqualTo(load());
        assertThat(reading.changes()).isEmpty();
        assertThat(reading.notes()).isEmpty();
    }

    @Test
    void anEmptyValueIsTheDefaultAndAnEmptyVariableIsNone() throws Exception {
        Path file = file("num.partitions=4\nmin.insync.replicas=\n");
        Map<String, String> environment = Map.of("LOGRAFT_NUM_PARTITIONS", "", "LOGRAFT_ADVERTISED_ADDRESS", " ");
        assertThat(ConfigLoader.load(Optional.of(file), environment, List.of())
                        .topics()
                        .inFile())
                .isEqualTo(new TopicDefaults(4, 3, 2, FlushMode.COMMIT));
        assertThat(ConfigLoader.load(Optional.of(file), environment, List.of("num.partitions="))
                        .topics()
                        .inFile()
                        .partitionCount())
                .as("--set wins")
                .isEqualTo(1);
    }

    @Test
    void numbersMayHaveUnitsAndMinusOneIsNoLimit() throws Exception {
        BrokerConfig config = load(
                "log.retention.hours=7d",
                "log.retention.bytes=10GB",
                "log.segment.bytes=512 MB",
                "broker.session.timeout.ms=10s",
                "message.timestamp.after.max.ms=-1",
                "offsets.retention.minutes=-1",
                "log.cleaner.io.max.bytes.per.second=-1",
                "producer.id.expiration.ms=-1");
        assertThat(config.storage().log().cleanup().retention().ms()).isEqualTo(604_800_000);
        assertThat(config.storage().log().cleanup().retention().bytes()).isEqualTo(10L << 30);
        assertThat(config.storage().log().segmentBytes()).isEqualTo(512 << 20);
        assertThat(config.sessionTimeout()).isEqualTo(Duration.ofSeconds(10));
        assertThat(config.storage().log().producerExpiry()).isEqualTo(Duration.ofMillis(Long.MAX_VALUE));
    }

    @Test
    void doubtfulValuesAreReportedInNotes() throws Exception {
        Path file = file("""
            log.retention.ms=604800
            broker.id=1
            broker.id=7
            """);
        LoadedBrokerConfig reading = read(file);
        assertThat(reading.config().brokerId()).isEqualTo(new BrokerId(7));
        assertThat(reading.changes()).containsOnlyKeys("broker.id", "log.retention.ms");
        assertThat(reading.notes())
                .containsExactly(
                        "broker.id appears in " + file + " more than once; the last one counts, 7",
                        "log.retention.ms=604800 is a number of milliseconds; if seconds were meant, write 604800s");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a$HOME", "issue #1"})
    void aDirectoryThatExistsMayHaveAnyName(String name) throws Exception {
        Path odd = Files.createDirectory(directory.resolve(name));
        Path file = file("log.dirs=" + odd.resolve("log"));
        KafkaServerProperties ofKafka = KafkaServerProperties.read(file, List.of(), LocalMachineProbe.real());

        for (LoadedBrokerConfig reading : List.of(read(file), ConfigLoader.read(ofKafka, Map.of()))) {
            assertThat(reading.config().storage().directories()).containsExactly(odd.resolve("log"));
        }
        assertThatThrownBy(() -> read(file("log.dirs=" + odd + "/$DISK"))).hasMessageContaining("is not allowed");
    }

    @Test
    void theInstallationMayHaveAnyName() throws Exception {
        KafkaServerProperties file = KafkaServerProperties.read(
                file("log.dirs=${LOGRAFT_HOME}/data/server"), List.of(), LocalMachineProbe.real());

        assertThat(ConfigLoader.read(file, Map.of("LOGRAFT_HOME", "/no/a$b #1")).changes())
                .containsEntry("log.dirs", "/no/a$b #1/data/server");
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "false # keep all", "\"false\""})
    void everyWayToTurnCompactionOffGetsTheWarning(String value) throws Exception {
        assertThat(read(file("log.cleaner.enable=" + value)).notes())
                .anyMatch(note -> note.contains("compaction cannot be turned off"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.dirs=\"/no/such/log\"",
                "log.dirs=/a,$HOME/b",
                "metadata.dir=~/meta",
                "metadata.dir=/meta # the fast disk",
                "sasl.kerberos.keytab=FILE:~/keytab",
                "super.users='User:ann'"
            })
    void theSyntaxOfAShellIsRefused(String line) throws Exception {
        Path file = file(line);
        assertThatThrownBy(() -> ConfigLoader.read(Optional.of(file), Map.of("HOME", "/home/ops"), List.of()))
                .hasMessageStartingWith(line + " from " + file + " is not allowed (");
    }

    @Test
    void aFileThatIsMissingOrNoTextIsRefusedWithItsName() throws IOException {
        Path missing = directory.resolve("none.properties");
        assertThatThrownBy(() -> ConfigLoader.load(Optional.of(missing), Map.of(), List.of()))
                .hasMessage("configuration file " + missing + " does not exist");
        Path binary = Files.write(directory.resolve("binary"), new byte[] {'a', (byte) 0xff, (byte) 0xfe, 0});
        assertThatThrownBy(() -> ConfigLoader.load(Optional.of(binary), Map.of(), List.of()))
                .hasMessageContaining("is not UTF-8 text");
        assertThatThrownBy(() -> ConfigLoader.load(Optional.of(directory), Map.of(), List.of()))
                .hasMessage("configuration file " + directory + " is a directory; name the file in it, such as "
                        + directory.resolve("broker.properties"));
    }

    private static LoadedBrokerConfig read(Path file) throws ConfigException {
        return ConfigLoader.read(Optional.of(file), Map.of(), List.of());
    }

    private static void replace(Path file, String pattern, String replacement) throws IOException {
        Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
    }

    private static long compactionMapBytes(BrokerConfig config) {
        return Compactor.Settings.of(BrokerSettings.DEFAULTS, config.heap().plan())
                .mapBytesMax();
    }

    private static BrokerConfig load(String... sets) throws ConfigException {
        return ConfigLoader.load(Optional.empty(), Map.of(), List.of(sets));
    }

    private static BrokerConfig environment(String name, String value) throws ConfigException {
        return ConfigLoader.load(Optional.empty(), Map.of(name, value), List.of());
    }

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("broker.properties"), text);
    }
}
