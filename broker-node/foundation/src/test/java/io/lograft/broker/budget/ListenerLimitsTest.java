package io.lograft.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each cell of the manual's table of limits and listeners, which is read from the page. */
final class ListenerLimitsTest {
    private static final Path PAGE = Path.of("../../docs/reference/limits.md");
    private static final String HERE = "10.0.0.1";
    private static final int CONNECTIONS = 20;
    private static final ConnectionLimits ROOM = new ConnectionLimits(1_000, 40, 100, 400, 100);

    /** In the order of the table's columns. */
    enum Listener {
        GRPC,
        KAFKA,
        REST,
        REGISTRY,
        HTTP
    }

    /** Returns how many of an address's connections stay open. */
    private static int openCount(Listener listener, ConnectionLimitsConfig config) {
        ConnectionLimitTracker<Integer> table = new ConnectionLimitTracker<>(
                config, ROOM.withClientsMax(1 << 30, config.clientsMax()), HeapAccount.NONE);
        Set<Integer> open = new HashSet<>();
        for (int connection = 0; connection < CONNECTIONS; connection++) {
            open.add(connection);
            List<ConnectionLimitTracker.Closing<Integer>> closings = new ArrayList<>(
                    switch (listener) {
                        case GRPC -> table.arrive(connection, HERE);
                        case KAFKA -> table.arriveAsClient(connection, HERE);
                        case REST -> table.arriveForRest(connection, HERE);
                        case REGISTRY -> table.arriveForRegistry(connection, HERE);
                        case HTTP -> table.arriveForHttp(connection, HERE);
                    });
            table.admitClient(connection, HERE, Tenant.at(HERE)).ifPresent(closings::add);
            for (ConnectionLimitTracker.Closing<Integer> closing : closings) {
                table.remove(closing.connection());
                open.remove(closing.connection());
            }
        }
        return open.size();
    }

    private static ConnectionLimitsConfig config(int clientsMax, int perAddressMax, Map<String, Integer> overrides) {
        return new ConnectionLimitsConfig(
                clientsMax, perAddressMax, overrides, ConnectionLimitsConfig.UNLIMITED, Duration.ZERO, Duration.ZERO);
    }

    private static int expectedCount(String limit, Listener listener, int value) throws IOException {
        String row = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| `" + limit + "` | yes"))
                .findFirst()
                .orElseThrow();
        String cell = row.split("\\|", -1)[2 + List.of(Listener.values()).indexOf(listener)].strip();
        return switch (cell) {
            case "yes" -> value;
            case "no" -> CONNECTIONS;
            case "above 16" -> Math.max(value, 16);
            default -> throw new AssertionError("an unknown cell: " + cell);
        };
    }

    @ParameterizedTest
    @EnumSource
    void eachLimitHoldsWhereTheManualSaysSo(Listener listener) throws IOException {
        int none = ConnectionLimitsConfig.UNLIMITED;
        for (int value : new int[] {0, 3, 18}) {
            assertThat(openCount(listener, config(value, none, Map.of())))
                    .isEqualTo(expectedCount("max.connections", listener, value));
            assertThat(openCount(listener, config(none, value, Map.of())))
                    .isEqualTo(expectedCount("max.connections.per.ip", listener, value));
            assertThat(openCount(listener, config(none, none, Map.of(HERE, value))))
                    .isEqualTo(expectedCount("max.connections.per.ip.overrides", listener, value));
        }
    }

    @Test
    void onlyAConnectionThatHasWaitedForTheRateCountsAsDelayed() {
        ConnectionRateLimiter rate = new ConnectionRateLimiter(1);
        assertThat(rate.hasDelayed(5_000)).isFalse();
        assertThat(rate.pauseMs(5_000)).isEqualTo(1_000);

        assertThat(rate.hasDelayed(6_001)).isTrue();
        assertThat(rate.hasDelayed(6_500)).isFalse();
    }
}
