package io.lograft.broker.report;

import io.lograft.client.Diagnostics;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The JSON form of clients and their connections, for the CLI and the web console. Pure. */
public final class ClientConnectionsJson {
    public record Clients(
            List<Client> clients, List<Connection> connections, int omittedConnections, List<Integer> silentBrokers) {}

    public record Client(@Json.Flat Traffic traffic, int connectionCount) {}

    public record Connection(@Json.Flat Traffic traffic, int brokerId, Optional<Long> port, Instant sinceMs) {}

    public record Traffic(
            @Json.Flat Diagnostics.Who who,
            String software,
            String softwareVersion,
            double requestsRate,
            double receivedBytesRate,
            double sentBytesRate,
            double throttledMsRate) {}

    private ClientConnectionsJson() {}

    public static Clients clients(Diagnostics.Clients all) {
        return new Clients(
                all.clients().stream().map(ClientConnectionsJson::client).toList(),
                all.connections().stream()
                        .map(ClientConnectionsJson::connection)
                        .toList(),
                all.omittedConnections(),
                all.silentBrokers());
    }

    public static Client client(Diagnostics.Client client) {
        return new Client(traffic(client.who(), client.software(), client.rates()), client.connectionCount());
    }

    private static Connection connection(Diagnostics.Connection connection) {
        Traffic traffic = traffic(connection.who(), connection.software(), connection.rates());
        return new Connection(
                traffic, connection.brokerId(), SentinelOptionals.ifZero(connection.port()), connection.since());
    }

    private static Traffic traffic(Diagnostics.Who who, Diagnostics.Software software, Diagnostics.Rates rates) {
        return new Traffic(
                who,
                software.name(),
                software.version(),
                rates.requests(),
                rates.receivedBytes(),
                rates.sentBytes(),
                rates.throttledMs());
    }
}
