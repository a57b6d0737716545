package io.lograft.broker.access.login;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.FutureErrors;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.kerberos.KerberosKey;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/**
 * The broker's side of one SASL GSSAPI (Kerberos) authentication, as in RFC 4752, using the JDK.
 *
 * <p>The client sends three messages: its ticket, an empty message, and its choice of whether SASL signs or encrypts
 * later traffic. The Kafka protocol does neither, so the broker offers only authentication. The messages are handled in
 * order, on the worker thread that also checks passwords.
 */
final class KerberosExchange implements SaslExchange {
    private final KerberosAcceptor kerberos;
    private final Keytab keytab;
    private final String host;
    private final AuthenticationFailureLogger warnings;
    private final Subject keys = new Subject();
    private KerberosTicketHeader ticket;
    private SaslServer server;
    private String principal;

    KerberosExchange(KerberosAcceptor kerberos, String host, AuthenticationFailureLogger warnings) {
        this.kerberos = kerberos;
        this.keytab = kerberos.keytab();
        this.host = host;
        this.warnings = warnings;
    }

    @Override
    public CompletableFuture<Step> next(byte[] message) {
        return kerberos.check(host, () -> step(message));
    }

    private Step step(byte[] message) {
        if (ticket == null) {
            ticket = KerberosTicketHeader.of(message).orElseThrow(() -> refuse(KerberosTicketFailure.NO_TICKET));
            Optional<KerberosTicketFailure> fault = KerberosTicketFailure.precheck(ticket, keytab, kerberos.service());
            if (fault.isPresent()) {
                throw refuse(fault.get());
            }
        }
        Optional<ByteBuffer> response = Optional.ofNullable(evaluate(message)).map(ByteBuffer::wrap);
        return new Step(response, server.isComplete() ? Optional.of(identity()) : Optional.empty());
    }

    private byte[] evaluate(byte[] message) {
        try {
            return Subject.callAs(keys, () -> {
                if (server == null) {
                    server = newServer();
                }
                return server.evaluateResponse(message);
            });
        } catch (CompletionException failed) {
            throw refuse(KerberosTicketFailure.of(FutureErrors.unwrap(failed), ticket, keytab));
        }
    }

    /** The server gets the keys of the principal that the ticket is for, in all their versions. */
    private SaslServer newServer() throws SaslException {
        KerberosPrincipal own = new KerberosPrincipal(ticket.server().toString());
        for (Keytab.Key key : keytab.keysOf(ticket.server())) {
            keys.getPrivateCredentials().add(new KerberosKey(own, key.secretBytes(), key.cipher(), key.version()));
        }
        return Sasl.createSaslServer(
                SaslMechanisms.GSSAPI, kerberos.service(), null, Map.of(Sasl.QOP, "auth"), this::authorize);
    }

    /** As in Kafka, the principal that the ticket proves counts, and not the name that the client asks for. */
    private void authorize(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof AuthorizeCallback requested) {
                principal = requested.getAuthenticationID();
                requested.setAuthorized(true);
            }
        }
    }

    /** As in Kafka, the connection outlives its ticket. */
    private CallerIdentity identity() {
        try {
            return CallerIdentity.withoutExpiry(kerberos.userOf(principal), CallerIdentity.Proof.TICKET, host);
        } catch (IllegalArgumentException nameless) {
            throw refuse(new KerberosTicketFailure(
                    KerberosTicketFailure.Cause.NAME,
                    "sasl.kerberos.principal.to.local.rules gives no user for "
                            + TopicNameAndConfigValidator.abbreviate(principal) + ": " + nameless.getMessage()));
        }
    }

    private RequestFailedException refuse(KerberosTicketFailure fault) {
        warnings.warn(fault.cause().name(), host, fault.refusal().message());
        return new RequestFailedException(fault.refusal());
    }

    @Override
    public List<String> details() {
        return List.of("principal", principal);
    }
}
