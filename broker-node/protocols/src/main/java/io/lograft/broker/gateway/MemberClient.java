package io.lograft.broker.gateway;

import io.lograft.broker.access.Identity;
import io.lograft.broker.transport.Callers;
import java.util.Optional;

/**
 * The identity and client id with which a simple API stream joins a group or a queue. The broker joins on the caller's
 * behalf in every security mode, so that descriptions show the client's host and not the broker's.
 *
 * @param user empty if the service runs without the authentication interceptor
 */
record MemberClient(Optional<Identity> user, String clientId) {
    private static final String UNNAMED = "simple-api";
    /** Coordinators refuse longer ids, but the header has no limit. */
    private static final int CLIENT_ID_CHARS_MAX = 249;

    static final MemberClient UNKNOWN = new MemberClient(Optional.empty(), "");

    MemberClient {
        clientId =
                clientId.isEmpty() ? UNNAMED : clientId.substring(0, Math.min(clientId.length(), CLIENT_ID_CHARS_MAX));
    }

    /** Returns the caller of the current gRPC call. Must run on the thread that receives the call's messages. */
    static MemberClient ofThisCall() {
        return Callers.current()
                .map(caller -> new MemberClient(Optional.of(caller.identity()), caller.clientId()))
                .orElse(UNKNOWN);
    }
}
