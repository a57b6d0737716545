package io.lograft.broker.gateway;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.transport.OnBehalfHeaders;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.wire.CallHeaders;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Creates SDK clients that run inside the broker and connect back to it. They serve the web console and the simple API.
 * The simple API's consumers use the broker's rack as their client rack.
 */
public record EmbeddedClientFactory(Supplier<String> address, Credentials brokerCredentials, String rack) {
    /** Connects a client with all permissions. The caller must have authorized the request. */
    public Lograft asBroker(Duration requestTimeout) {
        return connect(requestTimeout, brokerCredentials);
    }

    /** Connects a client with the user's permissions and quotas. */
    public Lograft onBehalfOf(CallerIdentity user, Duration requestTimeout) {
        // Only the console's calls are listed as a client's, because those of the simple API are charged.
        return connect(
                requestTimeout,
                brokerCredentials
                        .withHeaders(OnBehalfHeaders.of(user))
                        .withHeader(CallHeaders.CALLERS_AGENT.name(), "lograft-console"));
    }

    /** Returns a factory for calls whose bytes have already been charged to the quota. */
    EmbeddedClientFactory charged() {
        return new EmbeddedClientFactory(
                address, brokerCredentials.withHeader(CallHeaders.CHARGED.name(), "true"), rack);
    }

    private Lograft connect(Duration requestTimeout, Credentials credentials) {
        return Lograft.connectInside(LograftOptions.of(address.get()).withRequestTimeout(requestTimeout), credentials);
    }
}
