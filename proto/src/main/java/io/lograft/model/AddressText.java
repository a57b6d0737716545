package io.lograft.model;

/** Formats {@code host:port} addresses for messages and settings, with IPv6 addresses in brackets. */
public final class AddressText {
    private AddressText() {}

    /** Returns {@code host:port}. An IPv6 address gets brackets if it lacks them, as in {@code [::1]:7400}. */
    public static String of(String host, int port) {
        return bracketed(host) + ":" + port;
    }

    /** Puts an IPv6 address in brackets, and returns any other host unchanged. */
    public static String bracketed(String host) {
        return host.indexOf(':') >= 0 && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    /** Removes the brackets from an IPv6 address. */
    public static String bare(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
