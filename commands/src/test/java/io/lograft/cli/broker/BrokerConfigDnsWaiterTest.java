package io.lograft.cli.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class BrokerConfigDnsWaiterTest {
    private static final String LISTENERS = "listeners=grpc://early:7400,raft://:7401,http://:7402";

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final AtomicInteger lookups = new AtomicInteger();
    private final BrokerConfigDnsWaiter waiter = new BrokerConfigDnsWaiter(
            host -> lookups.incrementAndGet() > 3, 0, new PrintStream(err, true, StandardCharsets.UTF_8));

    @Test
    void aBrokerWaitsForTheNameOfItsListener() throws Exception {
        waiter.await(() -> ConfigLoader.read(Optional.empty(), Map.of(), List.of(LISTENERS)));

        assertThat(lookups).hasValueGreaterThan(3);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo("waiting for DNS: listeners: the name early does not resolve\n");
    }

    @Test
    void anotherMistakeEndsTheStartAtOnce() {
        assertThatThrownBy(() -> waiter.await(
                        () -> ConfigLoader.read(Optional.empty(), Map.of(), List.of(LISTENERS, "num.partitions=x"))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("num.partitions");
        assertThat(lookups).hasValue(0);
    }
}
