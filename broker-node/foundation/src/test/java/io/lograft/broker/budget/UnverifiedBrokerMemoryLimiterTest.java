package io.lograft.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class UnverifiedBrokerMemoryLimiterTest {
    private final UnverifiedBrokerMemoryLimiter<String> memory = new UnverifiedBrokerMemoryLimiter<>(100);

    @Test
    void manySmallConnectionsOfOneAddressGiveWayToALargeOneElsewhere() {
        for (int i = 0; i < 10; i++) {
            memory.open("client" + i, "10.0.0.9");
            assertThat(memory.count("client" + i, 10)).isEmpty();
        }
        memory.open("broker", "10.0.0.1");
        assertThat(memory.count("broker", 30)).hasSize(3).doesNotContain("broker");
    }

    @Test
    void atOneAddressTheConnectionThatHoldsMostIsClosedAndCountsNoLonger() {
        memory.open("broker", "10.0.0.1");
        memory.open("client", "10.0.0.1");
        memory.count("client", 95);
        assertThat(memory.count("broker", 10)).containsExactly("client");
        assertThat(memory.count("client", -95)).isEmpty();
        assertThat(memory.count("broker", 90)).isEmpty();
        assertThat(memory.count("broker", 1)).containsExactly("broker");
    }
}
