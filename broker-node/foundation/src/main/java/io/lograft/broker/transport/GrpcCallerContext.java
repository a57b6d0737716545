package io.lograft.broker.transport;

import io.grpc.Context;
import io.grpc.Metadata;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.wire.CallHeaders;
import java.util.Optional;

/**
 * Holds the authenticated caller of the current gRPC call in its context. Read it on the thread that receives the
 * call's messages.
 */
public final class GrpcCallerContext {
    private static final Context.Key<RenewableCaller> CALLER = Context.key("caller");

    private GrpcCallerContext() {}

    /** Returns the caller with its present credential, or empty if the service runs without the authentication interceptor. */
    public static Optional<Caller> current() {
        return renewable().map(RenewableCaller::current);
    }

    /** Returns the caller for a stream that checks permissions later on. */
    public static Optional<RenewableCaller> renewable() {
        return Optional.ofNullable(CALLER.get());
    }

    public static Context with(Context context, Caller caller) {
        return with(context, RenewableCaller.of(caller));
    }

    public static Context with(Context context, RenewableCaller caller) {
        return context.withValue(CALLER, caller);
    }

    /** Returns the headers for a forwarded call, with which the next broker authorizes it for the same caller. */
    static Metadata onBehalf() {
        return current().map(GrpcCallerContext::onBehalfOf).orElseGet(Metadata::new);
    }

    /** Returns the headers for a forwarded renewal of credentials. */
    static Metadata onBehalfWithTerm() {
        Metadata headers = onBehalf();
        renewable().ifPresent(caller -> CredentialTermHeader.write(caller.credential(), headers));
        return headers;
    }

    static Metadata onBehalfOf(Caller caller) {
        Metadata headers = new Metadata();
        OnBehalfHeaders.of(caller.identity()).forEach((name, value) -> headers.put(CallHeaders.key(name), value));
        headers.put(CallHeaders.CLIENT_ID, caller.clientId());
        headers.put(CallHeaders.CALLERS_AGENT, caller.meter().software().userAgent());
        if (caller.isCharged()) {
            headers.put(CallHeaders.CHARGED, "true");
        }
        return headers;
    }
}
