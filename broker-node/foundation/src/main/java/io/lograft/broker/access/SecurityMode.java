package io.lograft.broker.access;

import java.util.Locale;

/** The values of {@code security.mode}. */
public enum SecurityMode {
    /** No TLS; every client may do everything. */
    OPEN,
    /** The step between the other two: TLS and plaintext are served, and what rules would deny is only written down. */
    OPTIONAL,
    /** TLS, an identity and the right are needed. */
    REQUIRED;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
