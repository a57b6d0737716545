package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.ConnectionLimits;
import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.broker.transport.ConnectionAdmission;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/** The settings for connections at a Kafka listener. Time passes only when the test says so. */
final class KafkaListenerTest {
    private static final int IDLE_MS = 60_000;

    @Test
    void aConnectionIsClosedOnceItHasHadNoTrafficForTheIdleTime() {
        try (ServedBroker broker = new ServedBroker()) {
            EmbeddedChannel client = connect(broker, Duration.ofMillis(IDLE_MS));
            pass(client, IDLE_MS - 1);
            broker.send(client, SampleRequests.frame(ApiKeys.API_VERSIONS, (short) 3));
            pass(client, IDLE_MS - 1);
            assertThat(client.isOpen()).isTrue();
            pass(client, 1);
            assertThat(client.isOpen()).isFalse();
            client.finishAndReleaseAll();
        }
    }

    @Test
    void aNegativeIdleTimeKeepsConnectionsOpen() {
        try (ServedBroker broker = new ServedBroker()) {
            EmbeddedChannel client = connect(broker, Duration.ofMillis(-1));
            pass(client, 1_000 * IDLE_MS);
            assertThat(client.isOpen()).isTrue();
            client.finishAndReleaseAll();
        }
    }

    @Test
    void acceptingPausesAtTheRateLimitAndResumesInTheNextSecond() {
        int unlimited = ConnectionLimitsConfig.UNLIMITED;
        ConnectionAdmission admission = new ConnectionAdmission(
                new ConnectionLimitsConfig(unlimited, unlimited, Map.of(), 2, Duration.ZERO, Duration.ZERO),
                new ConnectionLimits(100, 40, 10, 10, 10),
                BrokerResourcePools.ofThisProcess(),
                Optional.empty());
        EmbeddedChannel port = new EmbeddedChannel(admission.acceptThrottle());
        port.freezeTime();

        port.writeInbound("first");
        assertThat(port.config().isAutoRead()).isTrue();
        pass(port, 300);
        port.writeInbound("second");
        pass(port, 699);
        assertThat(port.config().isAutoRead()).isFalse();
        pass(port, 1);
        port.writeInbound("third");

        assertThat(port.config().isAutoRead()).isTrue();
        assertThat(port.inboundMessages()).containsExactly("first", "second", "third");
    }

    @Test
    void aChangedRateAppliesToAPortThatIsOpen() {
        int unlimited = ConnectionLimitsConfig.UNLIMITED;
        ConnectionAdmission admission = new ConnectionAdmission(
                ConnectionLimitsConfig.DEFAULT,
                new ConnectionLimits(100, 40, 10, 10, 10),
                BrokerResourcePools.ofThisProcess(),
                Optional.empty());
        EmbeddedChannel port = new EmbeddedChannel(admission.acceptThrottle());
        port.freezeTime();
        port.writeInbound("first");
        assertThat(port.config().isAutoRead()).isTrue();

        admission.reconfigure(
                new ConnectionLimitsConfig(unlimited, unlimited, Map.of(), 1, Duration.ZERO, Duration.ZERO));
        port.writeInbound("second");
        assertThat(port.config().isAutoRead()).isFalse();

        admission.reconfigure(ConnectionLimitsConfig.DEFAULT);
        pass(port, 1_000);
        port.writeInbound("third");
        assertThat(port.config().isAutoRead()).isTrue();
    }

    private static EmbeddedChannel connect(ServedBroker broker, Duration idleMax) {
        EmbeddedChannel client = broker.connect();
        client.freezeTime();
        client.pipeline().addFirst(KafkaListener.idleHandler(idleMax));
        return client;
    }

    private static void pass(EmbeddedChannel channel, int ms) {
        channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }
}
