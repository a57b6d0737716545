package io.lograft.client.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExternalAddressSelectorTest {
    private static final ServerAddress FIRST = new ServerAddress("localhost", 7400);
    private static final ServerAddress SECOND = new ServerAddress("localhost", 7410);
    private static final List<ClientMetadataSnapshot.Broker> BROKERS = List.of(
            new ClientMetadataSnapshot.Broker(1, "broker-1", 7400, false, "", Optional.of(FIRST), false),
            new ClientMetadataSnapshot.Broker(2, "broker-2", 7400, true, "", Optional.of(SECOND), false),
            new ClientMetadataSnapshot.Broker(3, "broker-3", 7400, false, "", Optional.empty(), false));

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "LOCALHOST:7410", "127.0.0.1:7400", "[::1]:7400", "other:1,localhost:7410"})
    void aClientThatWasGivenOneOfThemUsesAll(String bootstrap) {
        assertThat(ExternalAddressSelector.of(ServerAddress.parseList(bootstrap), BROKERS))
                .isEqualTo(Map.of(1, FIRST, 2, SECOND));
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker-1:7400", "localhost:17400", "127.0.0.2:7400", "docker-host:7410"})
    void anyOtherClientUsesNone(String bootstrap) {
        assertThat(ExternalAddressSelector.of(ServerAddress.parseList(bootstrap), BROKERS))
                .isEmpty();
    }
}
