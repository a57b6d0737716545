package io.lograft.wire;

import io.grpc.Metadata;

/** The gRPC headers that identify and authenticate a caller. */
public final class CallHeaders {
    /** Basic or Bearer. */
    public static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    /** The client's own name, for quotas. */
    public static final Metadata.Key<String> CLIENT_ID = key("lograft-client-id");
    /** The user for whom a broker calls. Refused from callers that are not brokers. */
    public static final Metadata.Key<String> ON_BEHALF_OF = key("lograft-on-behalf-of");
    /** Beside {@link #ON_BEHALF_OF}: the groups in that user's token. */
    public static final Metadata.Key<String> CALLERS_GROUPS = key("lograft-groups");
    /** Beside {@link #ON_BEHALF_OF}: the calling broker has counted the call for quotas. */
    public static final Metadata.Key<String> CHARGED = key("lograft-charged");
    /** The id of a broker that calls without TLS while its cluster becomes secure. */
    public static final Metadata.Key<String> PLAINTEXT_BROKER = key("lograft-broker");

    /** The client's library, as {@code name/version}. gRPC sets it, and appends its own name. */
    public static final Metadata.Key<String> USER_AGENT = key("user-agent");

    /** Beside {@link #ON_BEHALF_OF}: the user agent of the client for whom a broker calls. */
    public static final Metadata.Key<String> CALLERS_AGENT = key("lograft-user-agent");

    /** A response header of a stream, by which its client names it in {@code RenewCredentials}. */
    public static final Metadata.Key<String> RENEWAL_TICKET = key("lograft-renewal-ticket");

    private CallHeaders() {}

    /** Throws IllegalArgumentException for an invalid header name. */
    public static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
