package io.lograft.model;

/**
 * Escapes underscores in host names, which Docker Compose allows but URIs and TLS do not. gRPC gets the escaped alias,
 * and the name resolver and the certificate check convert it back. Pure.
 */
public final class HostAlias {
    private static final String UNDERSCORE = "x--5f";

    private HostAlias() {}

    /** Returns the host with its underscores escaped. */
    public static String of(String host) {
        return host.replace("_", UNDERSCORE);
    }

    /** The host that an alias stands for. */
    public static String host(String alias) {
        return alias.replace(UNDERSCORE, "_");
    }
}
