package io.lograft.model;

/**
 * Compose allows an underscore in the name of a host, but URIs and TLS do not. gRPC is given an alias of such a name,
 * which the resolver and the check of certificates turn back. Pure.
 */
public final class HostAlias {
    private static final String UNDERSCORE = "x--5f";

    private HostAlias() {}

    /** The host itself unless it has an underscore. */
    public static String of(String host) {
        return host.replace("_", UNDERSCORE);
    }

    /** The host that an alias stands for. */
    public static String host(String alias) {
        return alias.replace(UNDERSCORE, "_");
    }
}
