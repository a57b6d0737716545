package io.lograft.model;

/** How a host and a port are written together, wherever people or settings read them: as they are typed. */
public final class AddressText {
    private AddressText() {}

    /**
     * {@code host:port}; an IPv6 address stands in brackets, as in {@code [::1]:7400}, whether it came with them or
     * not.
     */
    public static String of(String host, int port) {
        return bracketed(host) + ":" + port;
    }

    /** The host as it stands before a port: an IPv6 address in brackets, anything else as it is. */
    public static String bracketed(String host) {
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    /** The host alone: an IPv6 address without its brackets. */
    public static String bare(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
