package io.lograft.broker.gateway;

import io.lograft.broker.access.Identity;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.wire.CallHeaders;
import java.time.Duration;
import java.util.function.Supplier;

/** Connects the SDK to its own broker, for the simple API and the console. The simple API reads in the broker's rack. */
public record OwnClients(Supplier<String> address, Credentials ofBroker, String rack) {
    /** This client has all rights, so the caller must have authorized the request. */
    public Lograft asBroker(Duration requestTimeout) {
        return connect(requestTimeout, ofBroker);
    }

    /** This client has the user's rights and quotas. */
    public Lograft onBehalfOf(Identity user, Duration requestTimeout) {
        // Only the console's calls are listed as a client's, because those of the simple API are charged.
        return connect(
                requestTimeout,
                ofBroker.withHeader(CallHeaders.ON_BEHALF_OF.name(), user.text())
                        .withHeader(CallHeaders.CALLERS_AGENT.name(), "lograft-console"));
    }

    /** For calls whose bytes the gate has counted already. */
    OwnClients charged() {
        return new OwnClients(address, ofBroker.withHeader(CallHeaders.CHARGED.name(), "true"), rack);
    }

    private Lograft connect(Duration requestTimeout, Credentials credentials) {
        return Lograft.connectInside(LograftOptions.of(address.get()).withRequestTimeout(requestTimeout), credentials);
    }
}
