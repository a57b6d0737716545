package io.lograft.broker.gateway;

import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.transport.GrpcCallerContext;
import java.util.Optional;

/**
 * The user and client id under which the broker joins a group or a queue on behalf of a client of the simple API. The
 * client's identity is used in every security mode, so that group descriptions show the client's host and not the
 * broker's.
 *
 * @param user empty if the service runs without the authentication interceptor
 */
public record SimpleApiMemberIdentity(Optional<RenewableCaller> user, String clientId) {
    private static final String UNNAMED = "simple-api";
    /** Coordinators refuse longer ids, but the header has no limit. */
    private static final int CLIENT_ID_CHARS_MAX = 249;

    static final SimpleApiMemberIdentity UNKNOWN = new SimpleApiMemberIdentity(Optional.empty(), "");

    public SimpleApiMemberIdentity {
        clientId =
                clientId.isEmpty() ? UNNAMED : clientId.substring(0, Math.min(clientId.length(), CLIENT_ID_CHARS_MAX));
    }

    /** Returns the caller of the current gRPC call. Must run on the thread that receives the call's messages. */
    static SimpleApiMemberIdentity ofThisCall() {
        return GrpcCallerContext.renewable()
                .map(caller -> new SimpleApiMemberIdentity(
                        Optional.of(caller), caller.current().clientId()))
                .orElse(UNKNOWN);
    }
}
