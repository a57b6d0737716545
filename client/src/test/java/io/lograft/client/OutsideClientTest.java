package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.fake.FakeCluster;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client beside containers or behind a tunnel, for which the brokers' addresses lead nowhere or to other brokers. */
@Timeout(60)
@Tag("slow")
class OutsideClientTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private final FakeCluster fake = new FakeCluster(3);
    private final Logger grpc = Logger.getLogger("io.grpc");
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Handler listener = new Handler() {
        @Override
        public void publish(LogRecord logged) {
            if (logged.getMessage().contains("resolve")) {
                warnings.add(logged.getMessage());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    @BeforeEach
    void start() {
        fake.createTopic("orders", 1);
        grpc.addHandler(listener);
    }

    @AfterEach
    void close() {
        grpc.removeHandler(listener);
        fake.close();
    }

    @Test
    void aRelayThatWorksLogsNothing() {
        fake.hideAddresses();
        fake.moveLeader(PARTITION, 3);
        try (Lograft cluster = Lograft.connect(fake.bootstrap(1))) {
            assertThat(write(cluster.producer())).isZero();
        }
        assertThat(fake.relayedCalls()).isPositive();
        assertThat(warnings).isEmpty();
    }

    @Test
    void aBootstrapNameThatDoesNotResolveIsNamedInTheFailureAlone() {
        try (Lograft cluster =
                Lograft.connect(LograftOptions.of("nowhere.invalid:7400").withRequestTimeout(Duration.ofSeconds(3)))) {
            assertThatThrownBy(() -> cluster.admin().describeCluster())
                    .hasMessageContaining("Unable to resolve host nowhere.invalid");
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    void externalAddressesOutliveTheOnlyBootstrapBroker() {
        fake.hideAddresses();
        List.of(1, 2, 3).forEach(fake::publish);
        fake.moveLeader(PARTITION, 2);
        try (Lograft cluster = Lograft.connect(fake.bootstrap(1))) {
            Producer producer = cluster.producer();
            assertThat(write(producer)).isZero();

            fake.kill(1);
            fake.moveLeader(PARTITION, 3);

            assertThat(write(producer)).isOne();
            assertThat(write(cluster.producer())).isEqualTo(2);
        }
        assertThat(fake.relayedCalls()).isZero();
        assertThat(warnings).isEmpty();
    }

    @Test
    void insideAContainerTheAdvertisedAddressesAreUsedInsteadOfARelay() {
        fake.publish(1);
        // The other brokers' published ports are closed here.
        fake.kill(2);
        fake.publish(3, fake.port(2));
        fake.moveLeader(PARTITION, 3);
        try (Lograft cluster = Lograft.connect(fake.bootstrap(1))) {
            assertThat(write(cluster.producer())).isZero();
        }
        assertThat(fake.relayedCalls()).isZero();
    }

    @ParameterizedTest
    @EnumSource(Acks.class)
    void anExternalAddressAtWhichAnotherBrokerAnswersIsSkipped(Acks acks) {
        // Inside broker 2's container, the port that broker 1 has on the host is broker 2's own.
        fake.publish(1, fake.port(2));
        fake.moveLeader(PARTITION, 1);

        assertWritesAndReads(fake.bootstrap(2), acks);

        assertThat(fake.relayedCalls()).isZero();
    }

    @ParameterizedTest
    @EnumSource(Acks.class)
    void aTunnelAtThePortThatAnotherBrokerAdvertisesRelays(Acks acks) {
        fake.advertise(1, fake.port(2));
        fake.moveLeader(PARTITION, 1);

        assertWritesAndReads(fake.bootstrap(2), acks);

        assertThat(fake.relayedCalls()).isPositive();
    }

    @ParameterizedTest
    @EnumSource(Acks.class)
    void aBrokerOfAnotherClusterWithTheSameIdGetsNothing(Acks acks) {
        try (FakeCluster other = new FakeCluster(1)) {
            other.clusterId = "other";
            other.createTopic("orders", 1);
            fake.advertise(1, other.port(1));
            fake.moveLeader(PARTITION, 1);

            assertWritesAndReads(fake.bootstrap(2), acks);

            assertThat(other.produceRequests).hasValue(0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aChangeDoesNotFailOverToAnotherCluster(boolean isBootstrap) {
        try (FakeCluster other = new FakeCluster(1);
                Lograft cluster = Lograft.connect(fake.bootstrap(2) + (isBootstrap ? "," + other.bootstrap() : ""))) {
            other.clusterId = "other";
            other.createTopic("orders", 1);
            fake.advertise(1, other.port(1));
            cluster.awaitMetadata();
            fake.kill(2);

            cluster.admin().deleteTopic("orders");

            assertThat(other.partitionCount("orders")).isOne();
            assertThat(cluster.admin().listTopics()).isEmpty();
        }
    }

    @Test
    void theFirstRecordWithoutAcknowledgementIsNotLostAtANameThatDoesNotResolve() {
        fake.hideAddresses();
        fake.moveLeader(PARTITION, 3);

        assertWritesAndReads(fake.bootstrap(1), Acks.NONE);
    }

    @Test
    void aBrokersOwnClientTakesNoExternalAddress() {
        fake.hideAddresses();
        List.of(1, 2, 3).forEach(fake::publish);
        fake.moveLeader(PARTITION, 2);
        try (Lograft cluster = Lograft.connectInside(LograftOptions.of(fake.bootstrap(1)), Credentials.none())) {
            assertThat(write(cluster.producer())).isZero();
        }
        assertThat(fake.relayedCalls()).isPositive();
    }

    private static void assertWritesAndReads(String bootstrap, Acks acks) {
        ProducerOptions options = ProducerOptions.builder()
                .acks(acks)
                .idempotent(acks == Acks.ALL)
                .deliveryTimeout(Duration.ofSeconds(30))
                .build();
        try (Lograft cluster = Lograft.connect(bootstrap)) {
            write(cluster.producer(options));
        }
        try (Lograft cluster = Lograft.connect(bootstrap)) {
            Consumer consumer = cluster.consumer();
            consumer.assign(PARTITION);
            consumer.seek(PARTITION, 0);
            assertThat(consumer.poll(Duration.ofSeconds(20)))
                    .extracting(ConsumerRecord::valueText)
                    .containsExactly("value");
        }
    }

    private static long write(Producer producer) {
        return producer.send(ProducerRecord.of("orders", "key", "value")).join().offset();
    }
}
