package io.lograft.broker.transport;

import io.grpc.Context;
import io.grpc.Metadata;
import io.lograft.broker.access.Caller;
import io.lograft.wire.CallHeaders;
import java.util.Optional;

/**
 * Holds the authenticated caller of the current gRPC call in its context. Read it on the thread that receives the
 * call's messages.
 */
public final class GrpcCallerContext {
    private static final Context.Key<Caller> CALLER = Context.key("caller");

    private GrpcCallerContext() {}

    /** Returns the caller, or empty if the service runs without the authentication interceptor. */
    public static Optional<Caller> current() {
        return Optional.ofNullable(CALLER.get());
    }

    public static Context with(Context context, Caller caller) {
        return context.withValue(CALLER, caller);
    }

    /** Returns the headers for a forwarded call, with which the next broker authorizes it for the same caller. */
    static Metadata onBehalf() {
        Metadata headers = new Metadata();
        current().ifPresent(caller -> {
            OnBehalfHeaders.of(caller.identity()).forEach((name, value) -> headers.put(CallHeaders.key(name), value));
            headers.put(CallHeaders.CLIENT_ID, caller.clientId());
            headers.put(CallHeaders.CALLERS_AGENT, caller.meter().software().userAgent());
            if (caller.isCharged()) {
                headers.put(CallHeaders.CHARGED, "true");
            }
        });
        return headers;
    }
}
