package io.lograft.broker.access.login;

import io.lograft.access.Names;
import io.lograft.broker.access.login.SaslExchange.Step;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A broker's side of Kerberos: its keys, and its rules for names. A broker only accepts tickets, so it never asks the KDC
 * and renews nothing. Safe for use by several threads.
 */
public final class Kerberos {
    /**
     * What stays the same while the broker runs.
     *
     * @param service the first component of the broker's principals
     * @param defaultRealm empty for the realm of the first such principal in the keytab
     */
    public record Settings(String service, TicketNames names, Optional<String> defaultRealm) {}

    private final String service;
    private final TicketNames names;
    private final String defaultRealm;
    private final LoginQueue<Step> queue;
    private volatile Keytab keytab;

    /** Throws IllegalArgumentException as {@link #use} does. Tickets are opened on the worker. */
    public Kerberos(Settings settings, Keytab first, Executor worker) {
        service = settings.service();
        names = settings.names();
        queue = new LoginQueue<>(worker);
        use(first);
        defaultRealm =
                settings.defaultRealm().orElseGet(() -> ownIn(first).getFirst().realm());
    }

    /** True for a frame that begins as a client's first message does. No request of Kafka's protocol begins so. */
    public static boolean beginsTicket(ByteBuffer frame) {
        return TicketLabel.beginsTicket(frame);
    }

    /** Takes new keys. Throws IllegalArgumentException, whose message continues the file's name, if none is the service's. */
    public void use(Keytab renewed) {
        if (ownIn(renewed).isEmpty()) {
            throw new IllegalArgumentException("has no key of a principal " + service
                    + "/HOST, as sasl.kerberos.service.name demands; it has " + renewed.principals());
        }
        keytab = renewed;
    }

    private List<ServicePrincipal> ownIn(Keytab keys) {
        return keys.principals().stream()
                .filter(principal -> principal.isOf(service))
                .toList();
    }

    /** The names for which tickets are accepted. */
    public List<String> principals() {
        return ownIn(keytab).stream().map(ServicePrincipal::toString).toList();
    }

    /** True if a client that connects by this host name can get a ticket that the broker accepts. */
    public boolean hasKeyFor(String host) {
        return ownIn(keytab).stream().anyMatch(principal -> principal.isAt(host));
    }

    /** A warning for each principal that has only weak keys. */
    public List<String> weakPrincipals() {
        Keytab keys = keytab;
        List<String> warnings = new ArrayList<>();
        for (ServicePrincipal principal : ownIn(keys)) {
            List<Optional<String>> weaknesses = keys.keysOf(principal).stream()
                    .map(key -> TicketFault.weakness(key.cipher()))
                    .toList();
            if (weaknesses.stream().allMatch(Optional::isPresent)) {
                warnings.add("the key of " + principal + " has "
                        + weaknesses.getFirst().orElseThrow());
            }
        }
        return warnings;
    }

    public String defaultRealm() {
        return defaultRealm;
    }

    String service() {
        return service;
    }

    Keytab keytab() {
        return keytab;
    }

    /** Throws IllegalArgumentException if the rules give no name, or a reserved one such as a broker's. */
    String userOf(String principal) {
        return Names.checkUser(names.userOf(principal, defaultRealm));
    }

    /** Runs a step on the worker. No two steps share their outcome, as each ticket may be shown only once. */
    CompletableFuture<Step> check(String host, Supplier<Step> step) {
        return queue.check(Logins.randomText(), host, step);
    }
}
