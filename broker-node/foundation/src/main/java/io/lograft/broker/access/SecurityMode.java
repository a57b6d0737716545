package io.lograft.broker.access;

import java.util.Locale;

/** How strictly a broker enforces TLS, authentication and ACLs: the values of {@code security.mode}. */
public enum SecurityMode {
    /** No TLS; every client may do everything. */
    OPEN,
    /** For migration: both TLS and plaintext are served, and ACL denials are only audited. */
    OPTIONAL,
    /** TLS, authentication and authorization are required. */
    REQUIRED;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
