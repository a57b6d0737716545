package io.lograft.broker.app.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.BrokerAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KafkaListenerLifecycleTest {
    private static final BrokerAddress INSIDE = new BrokerAddress("inside", 1, "");
    private static final BrokerAddress OUTSIDE = new BrokerAddress("outside", 2, "");
    private static final List<String> OWN = List.of("INTERNAL", "EXTERNAL");

    @Test
    void listenersMatchByNameAndOtherwiseByOrder() {
        List<BrokerAddress> other = List.of(OUTSIDE, INSIDE);
        assertThat(KafkaListenerLifecycle.inOrderOf(OWN, List.of("EXTERNAL", "INTERNAL"), other))
                .containsExactly(INSIDE, OUTSIDE);
        assertThat(KafkaListenerLifecycle.inOrderOf(OWN, List.of(""), other)).isEqualTo(other);
        assertThat(KafkaListenerLifecycle.inOrderOf(OWN, List.of("A", "B"), other))
                .isEqualTo(other);
    }
}
