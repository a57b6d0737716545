package io.lograft.client;

import io.lograft.proto.v1.ClientAtBroker;
import io.lograft.proto.v1.DiagnoseBrokerRequest;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.proto.v1.ListClientsRequest;
import io.lograft.proto.v1.ListClientsResponse;
import io.lograft.wire.ClientWeight;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Admin API that lists a cluster's clients and their traffic, and collects the brokers' debug reports.
 *
 * <pre>{@code
 * for (Diagnostics.Client client : cluster.admin().diagnostics().clients().clients()) {
 *     System.out.println(client.who().clientId() + " sends " + client.rates().receivedBytes() + " bytes/s");
 * }
 * }</pre>
 *
 * <p>Thread-safe and stateless; it need not be closed. All methods block, and throw {@link LograftException}.
 */
public final class Diagnostics {
    private static final Duration REPORT_TIME = Duration.ofSeconds(20);

    /**
     * The identity of a client.
     *
     * @param clientId empty if the client sends none; {@code (other)} for several ids that a broker does not tell apart
     * @param protocol {@code kafka} or {@code grpc}
     * @param host the client's IP address
     */
    public record Who(String user, String clientId, String protocol, String host) {}

    /** The client library's name and version, as it reports them. Either may be empty. */
    public record Software(String name, String version) {}

    /**
     * Amounts per second over about the last 15 seconds, as the brokers see them.
     *
     * @param receivedBytes of requests, so mostly of produced records
     * @param sentBytes of responses, so mostly of fetched records
     * @param throttledMs the time for which a quota throttled the client
     */
    public record Rates(double requests, double receivedBytes, double sentBytes, double throttledMs) {
        private Rates plus(Rates other) {
            return new Rates(
                    requests + other.requests,
                    receivedBytes + other.receivedBytes,
                    sentBytes + other.sentBytes,
                    throttledMs + other.throttledMs);
        }

        private double weight() {
            return ClientWeight.of(requests, receivedBytes + sentBytes);
        }
    }

    /** A client, added up over all brokers. One that has just disconnected has rates, but no connections. */
    public record Client(Who who, Software software, int connectionCount, Rates rates) {
        private Client plus(Client other) {
            return new Client(who, software, connectionCount + other.connectionCount, rates.plus(other.rates));
        }
    }

    /**
     * An open connection.
     *
     * @param port the client's; 0 for a call that a broker makes for the client, as a relay or for the console
     * @param since the time of its first request
     */
    public record Connection(Who who, Software software, int brokerId, int port, Instant since, Rates rates) {}

    /**
     * The clients of a cluster and their connections, the busiest first. A request counts as much as 1 KiB.
     *
     * @param omittedConnections how many are missing, because a broker lists only its 2,000 busiest
     * @param silentBrokers did not answer in time, so their clients are missing
     */
    public record Clients(
            List<Client> clients, List<Connection> connections, int omittedConnections, List<Integer> silentBrokers) {}

    /**
     * One broker's part of a debug bundle, without secrets.
     *
     * @param files texts by file name; none if the broker did not answer
     * @param failures what could not be gathered, and why
     */
    public record BrokerReport(int brokerId, Map<String, String> files, List<String> failures) {}

    private final AdminCalls calls;

    Diagnostics(AdminCalls calls) {
        this.calls = calls;
    }

    /** Lists the gRPC and Kafka clients. Needs permission to describe the cluster. */
    public Clients clients() {
        return clientsOf("");
    }

    /** Lists the clients of one user. Needs permission to describe the cluster. */
    public Clients clientsOf(String user) {
        ListClientsResponse reply = calls.callAndWait(
                DiagnosticsServiceGrpc.getListClientsMethod(),
                ListClientsRequest.newBuilder().setUser(user).build());
        Map<Who, Client> clients = new LinkedHashMap<>();
        for (ClientAtBroker part : reply.getClientsList()) {
            Client client = new Client(who(part), software(part), part.getConnectionCount(), rates(part));
            clients.merge(client.who(), client, Client::plus);
        }
        return new Clients(
                clients.values().stream()
                        .sorted(Comparator.comparingDouble(
                                client -> -client.rates().weight()))
                        .toList(),
                reply.getConnectionsList().stream()
                        .map(Diagnostics::connection)
                        .sorted(Comparator.comparingDouble(
                                connection -> -connection.rates().weight()))
                        .toList(),
                reply.getOmittedConnections(),
                List.copyOf(reply.getSilentBrokersList()));
    }

    private static Connection connection(ClientAtBroker part) {
        Instant since = Instant.ofEpochMilli(part.getSinceMs());
        return new Connection(who(part), software(part), part.getBrokerId(), part.getPort(), since, rates(part));
    }

    private static Who who(ClientAtBroker part) {
        return new Who(part.getUser(), part.getClientId(), part.getProtocol(), part.getHost());
    }

    private static Software software(ClientAtBroker part) {
        return new Software(part.getSoftware(), part.getSoftwareVersion());
    }

    private static Rates rates(ClientAtBroker part) {
        return new Rates(
                part.getRequestsRate(),
                part.getReceivedBytesRate(),
                part.getSentBytesRate(),
                part.getThrottledMsRate());
    }

    /**
     * Returns the settings, events, metrics, threads and recent log of a broker. Needs permission to describe the
     * cluster and its settings.
     */
    public BrokerReport report(int brokerId) {
        return report(DiagnoseBrokerRequest.newBuilder().setBrokerId(brokerId).build());
    }

    /** Returns the debug report of the responding broker, which need not have joined a cluster. */
    public BrokerReport reportOfAnyBroker() {
        return report(DiagnoseBrokerRequest.getDefaultInstance());
    }

    private BrokerReport report(DiagnoseBrokerRequest request) {
        return AdminCalls.join(calls.callLongRunning(
                AdminCalls.idempotent(DiagnosticsServiceGrpc.getDiagnoseBrokerMethod(), request),
                REPORT_TIME,
                reply -> new BrokerReport(
                        reply.getBrokerId(), Map.copyOf(reply.getFilesMap()), List.copyOf(reply.getFailuresList()))));
    }
}
