package io.lograft.broker.console;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.report.ClientJson;
import io.lograft.client.Diagnostics;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The JSON of the page about clients, the busiest first. */
record ClientPages(Visit visit) {

    Map<String, Object> clients() {
        Diagnostics.Clients all = visit.admin().diagnostics().clients();
        List<Diagnostics.Client> clients = all.clients();
        Map<String, Object> page =
                visit.query().page(clients.stream().filter(this::isWanted).toList(), ClientJson::client);
        // Whatever the filter and the page, the clients with the most bytes and the most requests are named.
        page.put(
                "busiest",
                Stream.<ToDoubleFunction<Diagnostics.Rates>>of(
                                rates -> rates.receivedBytes() + rates.sentBytes(), Diagnostics.Rates::requests)
                        .flatMap(rate -> clients.stream()
                                .max(Comparator.comparingDouble(client -> rate.applyAsDouble(client.rates())))
                                .stream())
                        .distinct()
                        .map(ClientJson::client)
                        .toList());
        page.put("clientCount", clients.size());
        page.put(
                "connectionCount",
                clients.stream().mapToLong(Diagnostics.Client::connectionCount).sum());
        page.put("requestsRate", sum(clients, Diagnostics.Rates::requests));
        page.put("receivedBytesRate", sum(clients, Diagnostics.Rates::receivedBytes));
        page.put("sentBytesRate", sum(clients, Diagnostics.Rates::sentBytes));
        page.put("silentBrokers", all.silentBrokers());
        page.put("denial", visit.denial(Operation.ALTER_CONFIGS, Resource.CLUSTER));
        return page;
    }

    private boolean isWanted(Diagnostics.Client client) {
        Diagnostics.Who who = client.who();
        return Stream.of(
                        who.user(),
                        who.clientId(),
                        who.host(),
                        client.software().name())
                .anyMatch(visit.query()::admits);
    }

    private static double sum(List<Diagnostics.Client> clients, ToDoubleFunction<Diagnostics.Rates> rate) {
        return clients.stream().map(Diagnostics.Client::rates).mapToDouble(rate).sum();
    }
}
