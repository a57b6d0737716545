package io.lograft.broker.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.budget.ConnectionLimitsConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ConnectionSettingsTest {
    private static ConnectionLimitsConfig read(String... settings) throws ConfigException {
        LoadedBrokerConfig loaded = ConfigLoader.read(Optional.empty(), Map.of(), List.of(settings));
        return loaded.config().network().connections(loaded.atStart());
    }

    @Test
    void kafkasDefaultsMeanTheSameAsNoSetting() throws ConfigException {
        assertThat(read()).isEqualTo(ConnectionLimitsConfig.DEFAULT);
        assertThat(read("max.connections=2147483647", "max.connections.per.ip.overrides="))
                .isEqualTo(ConnectionLimitsConfig.DEFAULT);
    }

    @Test
    void allOfKafkasKeysAreRead() throws ConfigException {
        assertThat(read(
                        "max.connections=500",
                        "max.connections.per.ip=0",
                        "max.connections.per.ip.overrides=127.0.0.1:200, ::1:7",
                        "max.connection.creation.rate=30",
                        "connections.max.idle.ms=-1",
                        "connection.failed.authentication.delay.ms=0"))
                .isEqualTo(new ConnectionLimitsConfig(
                        500,
                        0,
                        Map.of("127.0.0.1", 200, "0:0:0:0:0:0:0:1", 7),
                        30,
                        Duration.ofMillis(-1),
                        Duration.ZERO));
    }

    @Test
    void mistakesStopTheStart() {
        assertThatThrownBy(() -> read("max.connections.per.ip.overrides=127.0.0.1"))
                .hasMessageContaining("HOST:COUNT");
        assertThatThrownBy(() -> read("max.connections.per.ip=0")).hasMessageContaining("lets some host connect");
    }
}
