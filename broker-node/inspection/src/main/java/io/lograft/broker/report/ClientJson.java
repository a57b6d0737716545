package io.lograft.broker.report;

import io.lograft.client.Diagnostics;
import java.util.Map;

/** Clients and their connections as the commands and the console show them. Pure. */
public final class ClientJson {
    private ClientJson() {}

    public static Map<String, Object> clients(Diagnostics.Clients all) {
        return Json.object(
                "clients", all.clients().stream().map(ClientJson::client).toList(),
                "connections",
                        all.connections().stream().map(ClientJson::connection).toList(),
                "omittedConnections", all.omittedConnections(),
                "silentBrokers", all.silentBrokers());
    }

    public static Map<String, Object> client(Diagnostics.Client client) {
        Map<String, Object> json = shared(client.who(), client.software(), client.rates());
        json.put("connectionCount", client.connectionCount());
        return json;
    }

    private static Map<String, Object> connection(Diagnostics.Connection connection) {
        Map<String, Object> json = shared(connection.who(), connection.software(), connection.rates());
        json.put("brokerId", connection.brokerId());
        json.put("port", connection.port() == 0 ? null : connection.port());
        json.put("sinceMs", connection.since().toEpochMilli());
        return json;
    }

    private static Map<String, Object> shared(
            Diagnostics.Who who, Diagnostics.Software software, Diagnostics.Rates rates) {
        return Json.object(
                "user", who.user(),
                "clientId", who.clientId(),
                "protocol", who.protocol(),
                "host", who.host(),
                "software", software.name(),
                "softwareVersion", software.version(),
                "requestsRate", rates.requests(),
                "receivedBytesRate", rates.receivedBytes(),
                "sentBytesRate", rates.sentBytes(),
                "throttledMsRate", rates.throttledMs());
    }
}
