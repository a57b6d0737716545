package io.lograft.broker.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ClientUsageTrackerTest {
    private final ClientUsageTracker ledger = new ClientUsageTracker(0, () -> 0);
    private long nowMs;

    private ConnectionMeters connect() {
        return new ConnectionMeters(ledger, ClientUsageKey.KAFKA, "10.0.0.1", 40_000);
    }

    private void sendOnce(String user, String clientId, int bytes) {
        ConnectionMeters connection = connect();
        connection.of(user, clientId).received(bytes);
        connection.close();
    }

    private void pass(long ms) {
        nowMs += ms;
        ledger.sample(nowMs);
    }

    private ClientUsageKey busiest() {
        return ledger.clients().stream()
                .max(Comparator.comparingDouble(client -> client.flow().weight()))
                .orElseThrow()
                .key();
    }

    private List<String> series(String metric) {
        return ledger.metrics().lines().filter(line -> line.startsWith(metric)).toList();
    }

    private long total(String metric) {
        return series(metric).stream()
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    @Test
    void aSteadyClientHasItsRatesAndTotals() {
        ClientConnectionUsageMeter meter = connect().of("shop", "orders");
        for (int second = 0; second < 200; second++) {
            meter.received(1_000);
            meter.sent(50);
            meter.throttled(250);
            pass(1_000);
        }
        ClientTrafficStats rates = ledger.clients().getFirst().flow();
        assertThat(Stream.of(rates.requests(), rates.receivedBytes(), rates.sentBytes(), rates.throttledMs())
                        .map(Math::round))
                .containsExactly(1L, 1_000L, 50L, 250L);
        assertThat(Math.round(ledger.connections().getFirst().rates().receivedBytes()))
                .isEqualTo(1_000);
        assertThat(ledger.metrics())
                .contains("lograft_client_received_bytes_total{user=\"shop\",client_id=\"orders\"} 200000\n")
                .contains("lograft_client_throttled_seconds_total{user=\"shop\",client_id=\"orders\"} 50.0\n")
                .contains("lograft_client_connections{user=\"shop\",client_id=\"orders\"} 1\n");
    }

    @Test
    void aClientThatReconnectsForEachRequestIsSeenAndLaterForgotten() {
        sendOnce("shop", "cron", 100);
        sendOnce("shop", "cron", 100);
        pass(1_000);
        assertThat(ledger.connections()).isEmpty();
        assertThat(busiest().clientId()).isEqualTo("cron");
        assertThat(total("lograft_client_requests")).isEqualTo(2);
        pass(PerClientMetricSeries.IDLE_MS + 1);
        assertThat(ledger.clients()).isEmpty();
        assertThat(series("lograft_client")).isEmpty();
    }

    @Test
    void aLateFlooderIsNamedAmongThousandsOfIdsAndUsers() {
        for (int id = 0; id < 5_000; id++) {
            connect().of("user-" + id, "app-" + id).received(100);
        }
        pass(1_000);
        assertThat(total("lograft_client_received")).isEqualTo(500_000);
        sendOnce("late", "flooder", 10_000_000);
        pass(1_000);
        assertThat(busiest().clientId()).isEqualTo("flooder");
        assertThat(ledger.clients()).hasSizeLessThanOrEqualTo(2 * ClientUsageTracker.CLIENTS_MAX + 1);
        assertThat(series("lograft_client_received"))
                .hasSizeLessThanOrEqualTo(2 * PerClientMetricSeries.NAMED_MAX + 1)
                .contains("lograft_client_received_bytes_total{user=\"late\",client_id=\"flooder\"} 10000000");
        assertThat(total("lograft_client_connections")).isEqualTo(5_000);
    }

    @Test
    void aFlooderThatChangesItsIdIsNamedByUserAndHost() {
        sendOnce("shop", "orders", 100_000);
        for (int id = 0; id < 3_000; id++) {
            sendOnce("batch", "job-" + id, 1_000);
        }
        pass(1_000);
        assertThat(busiest()).isEqualTo(new ClientUsageKey("batch", "(other)", "kafka", "10.0.0.1"));
        assertThat(ledger.metrics()).contains("{user=\"batch\",client_id=\"(other)\"}", "client_id=\"orders\"");
    }

    @Test
    void seriesAreReplacedOnlyRarely() {
        for (int id = 0; id < PerClientMetricSeries.NAMED_MAX; id++) {
            sendOnce("shop", "app-" + id, 100);
        }
        pass(1_000);
        sendOnce("shop", "first", 2 << 20);
        sendOnce("shop", "another", 1 << 20);
        pass(1_000);
        assertThat(ledger.metrics()).contains("first").doesNotContain("another");
        pass(PerClientMetricSeries.REPLACEMENT_MS);
        assertThat(ledger.metrics()).contains("first", "another");
    }

    @Test
    void oneConnectionHasFewMetersWithShortNames() {
        ConnectionMeters connection = connect();
        for (int id = 0; id < 100; id++) {
            connection.of("shop", id + "x".repeat(30_000)).received(1);
        }
        assertThat(ledger.connections())
                .hasSize(ConnectionMeters.IDS_MAX + 1)
                .allMatch(open -> open.key().clientId().length() < 200);
        connection.close();
        assertThat(connection.of("shop", "late")).isSameAs(ClientConnectionUsageMeter.UNCOUNTED);
        assertThat(ledger.connections()).isEmpty();
    }
}
