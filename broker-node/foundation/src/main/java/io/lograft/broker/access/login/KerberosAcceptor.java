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
 * The broker's side of Kerberos authentication: its keytab, and its rules for mapping principals to users. A broker
 * only accepts tickets, so it never contacts the KDC and renews nothing. Thread-safe.
 */
public final class KerberosAcceptor {
    /**
     * The Kerberos settings that are fixed while the broker runs.
     *
     * @param service the first component of the broker's principals
     * @param defaultRealm empty for the realm of the first such principal in the keytab
     */
    public record Settings(String service, KerberosPrincipalMapper names, Optional<String> defaultRealm) {}

    private final String service;
    private final KerberosPrincipalMapper names;
    private final String defaultRealm;
    private final CredentialCheckQueue<Step> queue;
    private volatile Keytab keytab;

    /**
     * Creates an acceptor that decrypts tickets on the worker. Throws IllegalArgumentException as {@link #setKeytab}
     * does.
     */
    public KerberosAcceptor(Settings settings, Keytab first, Executor worker) {
        service = settings.service();
        names = settings.names();
        queue = new CredentialCheckQueue<>(worker);
        setKeytab(first);
        defaultRealm = settings.defaultRealm()
                .orElseGet(() -> servicePrincipalsIn(first).getFirst().realm());
    }

    /** Returns whether a frame starts like a client's first GSSAPI message. No Kafka request starts that way. */
    public static boolean beginsTicket(ByteBuffer frame) {
        return KerberosTicketHeader.beginsTicket(frame);
    }

    /**
     * Replaces the keytab. Throws IllegalArgumentException if it has no key for the service. The message is worded to
     * follow the file name.
     */
    public void setKeytab(Keytab renewed) {
        if (servicePrincipalsIn(renewed).isEmpty()) {
            throw new IllegalArgumentException("has no key of a principal " + service
                    + "/HOST, as sasl.kerberos.service.name demands; it has " + renewed.principals());
        }
        keytab = renewed;
    }

    private List<KerberosServicePrincipal> servicePrincipalsIn(Keytab keys) {
        return keys.principals().stream()
                .filter(principal -> principal.isOf(service))
                .toList();
    }

    /** The names for which tickets are accepted. */
    public List<String> principals() {
        return servicePrincipalsIn(keytab).stream()
                .map(KerberosServicePrincipal::toString)
                .toList();
    }

    /** Returns true if a client that connects by this host name can get a Kerberos ticket that the broker accepts. */
    public boolean hasKeyFor(String host) {
        return servicePrincipalsIn(keytab).stream().anyMatch(principal -> principal.isAt(host));
    }

    /** A warning for each principal that has only weak keys. */
    public List<String> weakPrincipals() {
        Keytab keys = keytab;
        List<String> warnings = new ArrayList<>();
        for (KerberosServicePrincipal principal : servicePrincipalsIn(keys)) {
            List<Optional<String>> weaknesses = keys.keysOf(principal).stream()
                    .map(key -> KerberosTicketFailure.weakness(key.cipher()))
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

    /**
     * Runs a step on the worker. Results are never shared between steps, because each ticket may be presented only
     * once.
     */
    CompletableFuture<Step> check(String host, Supplier<Step> step) {
        return queue.check(CredentialAuthenticator.randomText(), host, step);
    }
}
