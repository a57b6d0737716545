package io.lograft.broker.transport;

import io.grpc.Context;
import io.grpc.Metadata;
import io.lograft.broker.access.Caller;
import io.lograft.wire.CallHeaders;
import java.util.Optional;

/** Tells a gRPC service whose call it serves. Ask on the thread that the call's messages come on. */
public final class Callers {
    private static final Context.Key<Caller> CALLER = Context.key("caller");

    private Callers() {}

    /** Empty where the service stands behind no gate. */
    public static Optional<Caller> current() {
        return Optional.ofNullable(CALLER.get());
    }

    public static Context with(Context context, Caller caller) {
        return context.withValue(CALLER, caller);
    }

    /** For a call that is passed on, which the next broker judges for the same caller. */
    static Metadata onBehalf() {
        Metadata headers = new Metadata();
        current().ifPresent(caller -> {
            headers.put(CallHeaders.ON_BEHALF_OF, caller.identity().text());
            headers.put(CallHeaders.CLIENT_ID, caller.clientId());
            headers.put(CallHeaders.CALLERS_AGENT, caller.meter().software().userAgent());
            if (caller.isCharged()) {
                headers.put(CallHeaders.CHARGED, "true");
            }
        });
        return headers;
    }
}
