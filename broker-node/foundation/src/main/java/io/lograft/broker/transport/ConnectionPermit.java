package io.lograft.broker.transport;

import io.lograft.broker.access.Identity;
import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;
import io.lograft.model.Failure;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The place of one connection at a broker's {@link ConnectionAdmission}, with its leases of memory. These count for the client's
 * address until it signs in, and for its first user from then on. A broker's connection has no limits on memory, because
 * replication must go on when clients are refused. If it has shown no certificate, its memory counts in {@link
 * io.lograft.broker.budget.UnverifiedMemory}. Safe for use by several threads.
 */
public final class ConnectionPermit {
    private static final AttributeKey<ConnectionPermit> KEY = AttributeKey.valueOf("permit");

    private final ConnectionAdmission admission;
    private final Channel channel;
    private final String address;
    private final List<Pool.Lease> leases = new ArrayList<>();
    private volatile Tenant tenant;
    private volatile boolean isSettled;
    private volatile boolean isBroker;
    private volatile boolean isUnverified;
    /** A claim that found no room must not pass for a proof later. */
    private volatile boolean hasClaimed;

    private boolean hasLimits = true;

    ConnectionPermit(ConnectionAdmission admission, Channel channel) {
        this.admission = admission;
        this.channel = channel;
        this.address = channel.remoteAddress() instanceof InetSocketAddress internet
                ? internet.getAddress().getHostAddress()
                : "";
        this.tenant = Tenant.at(address);
        channel.attr(KEY).set(this);
        channel.closeFuture().addListener(closed -> endLeases());
    }

    /** Empty for a connection that no admission has seen. */
    public static Optional<ConnectionPermit> of(Channel connection) {
        return Optional.ofNullable(connection.attr(KEY).get());
    }

    /**
     * Makes the connection count as a client's or a broker's, if it does not yet. Returns why there is no room for it;
     * the caller then tells the client if it can, and calls {@link #close}.
     */
    public Optional<Failure> signIn(Identity who) {
        if (who.isBroker()) {
            signInBroker();
        }
        if (isSettled) {
            return Optional.empty();
        }
        Optional<Failure> refusal = admission.signIn(this, who.host(), Tenant.of(who));
        if (refusal.isEmpty()) {
            countFor(Tenant.of(who));
        }
        return refusal;
    }

    /** The connection is known to be a broker's. */
    public void signInBroker() {
        if (!isBroker && !hasClaimed && admission.signInBroker(this)) {
            isBroker = true;
            isSettled = true;
            endLeases();
        }
    }

    /** The connection claims to be a broker's, and nothing proves it. */
    public void signInUnverified() {
        hasClaimed = true;
        if (!isBroker && admission.signInUnverified(this)) {
            divertLeases();
        }
    }

    private synchronized void divertLeases() {
        isUnverified = true;
        isBroker = true;
        isSettled = true;
        leases.forEach(this::divert);
    }

    private void divert(Pool.Lease lease) {
        lease.divertTo(bytes -> admission.countUnverified(this, bytes));
    }

    /** The connection is carried to the gRPC port, where it gets another permit. */
    void carried() {
        isSettled = true;
        admission.carry(this);
    }

    /** Closes the connection once the answers under way are sent. */
    public void close() {
        Closings.soon(channel);
    }

    /** A lease that ends with the connection. */
    synchronized Pool.Lease lease(Pool pool) {
        Pool.Lease lease = pool.lease(tenant);
        if (isUnverified) {
            divert(lease);
        } else if (hasLimits) {
            leases.add(lease);
        } else {
            lease.close();
        }
        return lease;
    }

    private synchronized void countFor(Tenant user) {
        tenant = user;
        isSettled = true;
        leases.forEach(lease -> lease.moveTo(user));
    }

    private synchronized void endLeases() {
        hasLimits = false;
        leases.forEach(Pool.Lease::close);
    }

    boolean isSettled() {
        return isSettled;
    }

    boolean isBroker() {
        return isBroker;
    }

    /** True for a broker that has shown its certificate. */
    boolean isExempt() {
        return isBroker && !isUnverified;
    }

    Tenant tenant() {
        return tenant;
    }

    String address() {
        return address;
    }

    ConnectionAdmission admission() {
        return admission;
    }

    Channel channel() {
        return channel;
    }
}
