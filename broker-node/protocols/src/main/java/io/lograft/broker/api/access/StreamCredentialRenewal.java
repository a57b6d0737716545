package io.lograft.broker.api.access;

import io.grpc.Metadata;
import io.lograft.broker.access.AuditLogger;
import io.lograft.broker.access.CallCredential;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.transport.ConnectionPermit;
import io.lograft.broker.transport.RenewalTickets;
import io.lograft.wire.CallHeaders;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Lets one gRPC call take new credentials of its user. A renewed stream no longer depends on the certificate of its
 * connection, so it keeps that connection open. Owned by: the call's events, which run one at a time.
 */
final class StreamCredentialRenewal {
    private final RenewalTickets tickets;
    private final Optional<ConnectionPermit> connection;
    private Optional<String> ticket = Optional.empty();
    private boolean isIndependentOfConnection;

    StreamCredentialRenewal(RenewalTickets tickets, Optional<ConnectionPermit> connection) {
        this.tickets = tickets;
        this.connection = connection;
    }

    /** Returns the stream's response headers, with a ticket if its credential can be renewed. */
    Metadata begin(RenewableCaller caller, Consumer<CallCredential> onOffered) {
        Metadata headers = new Metadata();
        if (caller.credential().isRenewable() && caller.current().authorizer().mode() != SecurityMode.OPEN) {
            ticket = Optional.of(tickets.issue(onOffered));
            headers.put(CallHeaders.RENEWAL_TICKET, ticket.get());
        }
        return headers;
    }

    /** Returns true if the stream has taken the credential. */
    boolean renew(RenewableCaller caller, CallCredential offered) {
        if (!caller.renew(offered)) {
            return false;
        }
        if (!offered.isDelegated()) {
            isIndependentOfConnection = true;
            connection.ifPresent(permit -> permit.keepOpenFor(this));
            caller.current()
                    .authorizer()
                    .audit()
                    .write(
                            AuditLogger.Event.RENEWED,
                            caller.identity(),
                            "request",
                            caller.current().request());
        }
        return true;
    }

    /** Returns why the call must end, if the certificate that it depends on is no longer valid. */
    Optional<String> certificateLapse(RenewableCaller caller) {
        boolean hasLapsed = isIndependentOfConnection
                ? caller.credential().hasLapsedCertificate()
                : connection.filter(ConnectionPermit::hasLapsed).isPresent();
        return hasLapsed
                ? Optional.of("the certificate of " + caller.identity().principal() + " is no longer valid")
                : Optional.empty();
    }

    /** Idempotent. */
    void end() {
        ticket.ifPresent(tickets::revoke);
        if (isIndependentOfConnection) {
            connection.ifPresent(permit -> permit.release(this));
        }
    }
}
