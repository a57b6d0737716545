package io.lograft.broker.access.login;

import io.lograft.access.Scram;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.SaslExchange.Step;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.Failure;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The SASL mechanisms of a broker, and which of them a connection may use. Safe for use by several threads. */
public final class SaslMechanisms {
    public static final String GSSAPI = "GSSAPI";
    public static final String OAUTHBEARER = "OAUTHBEARER";
    public static final String PLAIN = "PLAIN";

    /** All that a broker can serve, in the order in which it offers them. */
    public static final List<String> ALL = Stream.concat(
                    Stream.of(GSSAPI, OAUTHBEARER, PLAIN),
                    Stream.of(Scram.values()).map(Scram::mechanism))
            .toList();

    /**
     * How a client is connected.
     *
     * @param listener the number of the Kafka listener, from 0
     */
    public record Transport(int listener, boolean isEncrypted) {}

    private final CredentialAuthenticator credentialAuth;
    private final Optional<KerberosAcceptor> kerberos;
    private final Set<String> overTls;
    private final PlaintextSaslConfig plaintext;
    private final List<String> served;
    private final AuthenticationFailureLogger warnings;
    private final PlaintextSaslUserTracker plaintextUsers;

    /** Offers the mechanisms other than Kerberos, over TLS only. */
    public SaslMechanisms(CredentialAuthenticator credentialAuth) {
        this(credentialAuth, Optional.empty(), Set.copyOf(ALL), PlaintextSaslConfig.NOWHERE);
    }

    public SaslMechanisms(
            CredentialAuthenticator credentialAuth,
            Optional<KerberosAcceptor> kerberos,
            Set<String> overTls,
            PlaintextSaslConfig plaintext) {
        this.credentialAuth = credentialAuth;
        this.kerberos = kerberos;
        this.overTls = Set.copyOf(overTls);
        this.plaintext = plaintext;
        this.warnings =
                new AuthenticationFailureLogger(credentialAuth.authorizer().clock());
        this.plaintextUsers =
                new PlaintextSaslUserTracker(credentialAuth.authorizer().clock());
        this.served = ALL.stream()
                .filter(name -> !name.equals(GSSAPI) || kerberos.isPresent())
                .filter(name -> !name.equals(OAUTHBEARER) || credentialAuth.acceptsTokens())
                .toList();
    }

    /** Returns whether the SASL mechanism's messages contain the password or the token itself. */
    public static boolean sendsSecret(String mechanism) {
        return mechanism.equals(PLAIN) || mechanism.equals(OAUTHBEARER);
    }

    public CredentialAuthenticator credentialAuth() {
        return credentialAuth;
    }

    public PlaintextSaslUserTracker plaintextUsers() {
        return plaintextUsers;
    }

    public List<String> offered(Transport transport) {
        return served.stream()
                .filter(mechanism -> isOffered(mechanism, transport))
                .toList();
    }

    public boolean isOffered(String mechanism, Transport transport) {
        return served.contains(mechanism)
                && ((transport.isEncrypted() && overTls.contains(mechanism))
                        || plaintext.allows(transport.listener(), mechanism));
    }

    /** A new exchange of a mechanism that is offered. */
    public SaslExchange begin(String mechanism, String host) {
        return switch (mechanism) {
            case GSSAPI -> new KerberosExchange(kerberos.orElseThrow(), host, warnings);
            case PLAIN -> message -> plain(new String(message, StandardCharsets.UTF_8), host);
            case OAUTHBEARER -> message -> bearer(new String(message, StandardCharsets.UTF_8), host);
            default -> {
                Scram scram = Stream.of(Scram.values())
                        .filter(each -> each.mechanism().equals(mechanism))
                        .findFirst()
                        .orElseThrow();
                yield new ScramExchange(
                        user -> credentialAuth.passwordOrDecoy(user, scram),
                        CredentialAuthenticator.randomText(),
                        host);
            }
        };
    }

    /** Says why a mechanism is not offered. The protocol cannot tell the client, so the broker's log names the setting. */
    public Failure refuse(String mechanism, Transport transport, String host) {
        String requested = "the mechanism " + TopicNameAndConfigValidator.abbreviate(mechanism);
        String why;
        if (credentialAuth.authorizer().mode() == SecurityMode.OPEN) {
            why = "SASL needs security.dir, and this broker is open";
        } else if (!transport.isEncrypted() && !plaintext.listeners().contains(transport.listener())) {
            why = "SASL is served over TLS only, as sasl.plaintext.listeners does not name this listener";
        } else if (served.contains(mechanism) && transport.isEncrypted()) {
            why = requested + " is not served over TLS, as sasl.tls.mechanisms does not name it";
        } else if (served.contains(mechanism)) {
            why = requested + " is not served without TLS, as sasl.plaintext.mechanisms does not name it";
        } else if (mechanism.equals(GSSAPI)) {
            why = requested + " is not served, as sasl.kerberos.keytab is not set";
        } else if (mechanism.equals(OAUTHBEARER)) {
            why = requested + " is not served, as sasl.oauthbearer.jwks.endpoint.url is not set";
        } else {
            return Failure.unauthenticated(requested + " is not served");
        }
        warnings.warn(why, host, why);
        return Failure.unauthenticated(why);
    }

    /** Rejects a super user without TLS, because such a connection can be hijacked. */
    public Optional<Failure> refusalOf(CallerIdentity who, Transport transport) {
        return !transport.isEncrypted() && credentialAuth.authorizer().acls().isSuperUser(who)
                ? Optional.of(Failure.unauthenticated(who.principal() + " is among super.users, and so needs TLS"))
                : Optional.empty();
    }

    /** Authenticates a PLAIN message (RFC 4616). */
    private CompletableFuture<Step> plain(String message, String host) {
        String[] parts = message.split("\0", -1);
        if (parts.length != 3 || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) {
            throw RequestFailedException.unauthenticated(
                    "PLAIN takes a user and a password, and no other user to act as");
        }
        return credentialAuth.byPassword(parts[1], parts[2], host).thenApply(Step::done);
    }

    /** Authenticates an OAUTHBEARER message (RFC 7628). The identity comes from the token alone. */
    private CompletableFuture<Step> bearer(String message, String host) {
        String start = "auth=Bearer ";
        String token = Stream.of(message.split("\1", -1))
                .filter(pair -> pair.regionMatches(true, 0, start, 0, start.length()))
                .findFirst()
                .orElseThrow(() -> RequestFailedException.unauthenticated("the message of OAUTHBEARER has no token"))
                .substring(start.length());
        return credentialAuth.byToken(token.strip(), host).thenApply(Step::done);
    }
}
