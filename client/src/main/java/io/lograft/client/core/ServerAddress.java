package io.lograft.client.core;

import io.lograft.model.AddressText;
import java.util.ArrayList;
import java.util.List;

/** The host and port of a broker. */
public record ServerAddress(String host, int port) {
    private static final int DEFAULT_PORT = 7400;

    public ServerAddress {
        if (!host.matches("[\\w.:%\\[\\]-]+") || port < 1 || port > 65_535) {
            throw new IllegalArgumentException("'" + host + ":" + port + "' is not HOST:PORT");
        }
    }

    /**
     * Parses {@code host:port,host:port,…}. The default port is 7400, empty parts are ignored, and IPv6 addresses need
     * brackets. Throws IllegalArgumentException for anything else.
     */
    public static List<ServerAddress> parseList(String text) {
        List<ServerAddress> addresses = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            if (!part.isBlank()) {
                addresses.add(parse(part.trim()));
            }
        }
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("'" + text + "' names no HOST:PORT");
        }
        return List.copyOf(addresses);
    }

    private static ServerAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        boolean hasPort = colon >= 0 && !text.endsWith("]");
        String host = hasPort ? text.substring(0, colon) : text;
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.contains(":")) {
            throw new IllegalArgumentException("'" + text + "' is not HOST:PORT");
        }
        try {
            return new ServerAddress(host, hasPort ? Integer.parseInt(text.substring(colon + 1)) : DEFAULT_PORT);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not HOST:PORT", e);
        }
    }

    @Override
    public String toString() {
        return AddressText.of(host, port);
    }
}
