package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.console.ConsoleQueryParameters.Paged;
import io.lograft.broker.report.ClientConnectionsJson;
import io.lograft.broker.report.Json;
import io.lograft.client.Diagnostics;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** Builds the JSON for the web console's list of clients, the busiest first. */
record ConsoleClientPages(ConsoleRequest visit) {

    record ClientList(
            @Json.Flat Paged<ClientConnectionsJson.Client> page,
            List<ClientConnectionsJson.Client> busiest,
            int clientCount,
            long connectionCount,
            double requestsRate,
            double receivedBytesRate,
            double sentBytesRate,
            List<Integer> silentBrokers,
            Optional<String> denial) {}

    ClientList clients() {
        Diagnostics.Clients all = visit.admin().diagnostics().clients();
        List<Diagnostics.Client> clients = all.clients();
        return new ClientList(
                visit.query().page(clients.stream().filter(this::isWanted).toList(), ClientConnectionsJson::client),
                busiest(clients),
                clients.size(),
                clients.stream().mapToLong(Diagnostics.Client::connectionCount).sum(),
                sum(clients, Diagnostics.Rates::requests),
                sum(clients, Diagnostics.Rates::receivedBytes),
                sum(clients, Diagnostics.Rates::sentBytes),
                all.silentBrokers(),
                visit.denial(Operation.ALTER_CONFIGS, Resource.CLUSTER));
    }

    /** The clients with the most bytes and the most requests, whatever the filter and the page. */
    private static List<ClientConnectionsJson.Client> busiest(List<Diagnostics.Client> clients) {
        return Stream.<ToDoubleFunction<Diagnostics.Rates>>of(
                        rates -> rates.receivedBytes() + rates.sentBytes(), Diagnostics.Rates::requests)
                .flatMap(
                        rate -> clients.stream()
                                .max(Comparator.comparingDouble(client -> rate.applyAsDouble(client.rates())))
                                .stream())
                .distinct()
                .map(ClientConnectionsJson::client)
                .toList();
    }

    private boolean isWanted(Diagnostics.Client client) {
        Diagnostics.Who who = client.who();
        return Stream.of(
                        who.user(),
                        who.clientId(),
                        who.host(),
                        client.software().name())
                .anyMatch(visit.query()::matchesFilter);
    }

    private static double sum(List<Diagnostics.Client> clients, ToDoubleFunction<Diagnostics.Rates> rate) {
        return clients.stream().map(Diagnostics.Client::rates).mapToDouble(rate).sum();
    }
}
