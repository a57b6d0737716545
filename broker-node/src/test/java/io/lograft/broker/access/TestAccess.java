package io.lograft.broker.access;

import io.lograft.broker.access.login.Logins;
import io.lograft.broker.concurrent.Clock;
import io.lograft.metadata.image.ClusterImage;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Sign-ins and rights over some metadata, without threads. */
public final class TestAccess {
    private TestAccess() {}

    /** The user admin is the super user. */
    public static Logins logins(SecurityMode mode, Supplier<ClusterImage> image) {
        return new Logins(
                new Gatekeeper(mode, Set.of("admin"), image, line -> {}, Clock.SYSTEM),
                Optional.empty(),
                Runnable::run,
                Runnable::run);
    }
}
