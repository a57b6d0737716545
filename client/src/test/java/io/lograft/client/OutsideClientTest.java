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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client on the host of containers, for which the names that brokers advertise do not resolve. */
@Timeout(60)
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
        fake.publish(3, Integer.parseInt(fake.bootstrap(2).replaceFirst(".*:", "")));
        fake.moveLeader(PARTITION, 3);
        try (Lograft cluster = Lograft.connect(fake.bootstrap(1))) {
            assertThat(write(cluster.producer())).isZero();
        }
        assertThat(fake.relayedCalls()).isZero();
    }

    private static long write(Producer producer) {
        return producer.send(ProducerRecord.of("orders", "key", "value")).join().offset();
    }
}
