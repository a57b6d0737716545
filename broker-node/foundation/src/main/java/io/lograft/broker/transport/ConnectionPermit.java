package io.lograft.broker.transport;

import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.budget.ConnectionLimitTracker.Closing;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.model.Failure;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One connection's slot under the broker's connection limits ({@link ConnectionAdmission}), with the memory reserved
 * for it. The memory is charged to the client's address at first, and then to the first user who authenticates on the
 * connection.
 *
 * <p>A connection from another broker is exempt from the clients' memory limits, because replication must continue
 * while clients are rejected. If that broker has presented no certificate, its memory is charged to
 * {@link io.lograft.broker.budget.UnverifiedBrokerMemoryLimiter}. Thread-safe.
 */
public final class ConnectionPermit {
    private static final AttributeKey<ConnectionPermit> KEY = AttributeKey.valueOf("permit");

    private final ConnectionAdmission admission;
    private final Channel channel;
    private final String address;
    private final List<TenantFairSharePool.Lease> leases = new ArrayList<>();
    private volatile Tenant tenant;
    private volatile boolean isAdmitted;
    private volatile boolean isBroker;
    private volatile boolean isUnverified;
    /**
     * Whether the connection has claimed to be a broker without proof. Even if that claim was not admitted, it must not
     * count as verified later.
     */
    private volatile boolean hasClaimed;

    private boolean hasLimits = true;

    /** The streams that have taken a credential of their own, and so may outlive the connection's certificate. */
    private final Set<Object> renewedStreams = new HashSet<>();

    private volatile boolean hasLapsed;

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

    /** Returns a connection's permit, or empty if it has not passed admission. */
    public static Optional<ConnectionPermit> of(Channel connection) {
        return Optional.ofNullable(connection.attr(KEY).get());
    }

    /**
     * Makes the connection count as a client's or a broker's, if it does not yet. Returns why there is no room for it;
     * the caller then tells the client if it can, and calls {@link #close}.
     */
    public Optional<Failure> admit(CallerIdentity who) {
        return limitAgainst(who).map(admission::refuse);
    }

    /** Like {@link #admit}, for a call that is served anyway. A connection without room goes on counting as a new one. */
    public void admitIfRoom(CallerIdentity who) {
        limitAgainst(who);
    }

    private Optional<Closing<ConnectionPermit>> limitAgainst(CallerIdentity who) {
        if (who.isBroker()) {
            admitBroker();
        }
        if (isAdmitted) {
            return Optional.empty();
        }
        Optional<Closing<ConnectionPermit>> refusal = admission.admitClient(this, who.host(), Tenant.of(who));
        if (refusal.isEmpty()) {
            countFor(Tenant.of(who));
        }
        return refusal;
    }

    /** Admits the connection as that of a verified broker. */
    public void admitBroker() {
        if (!isBroker && !hasClaimed && admission.admitBroker(this)) {
            isBroker = true;
            isAdmitted = true;
            endLeases();
        }
    }

    /** Admits a connection that claims to be a broker's without proof. */
    public void admitUnverified() {
        hasClaimed = true;
        if (!isBroker && admission.admitUnverified(this)) {
            divertLeases();
        }
    }

    private synchronized void divertLeases() {
        isUnverified = true;
        isBroker = true;
        isAdmitted = true;
        leases.forEach(this::divert);
    }

    private void divert(TenantFairSharePool.Lease lease) {
        lease.divertTo(bytes -> admission.countUnverified(this, bytes));
    }

    /** Marks the connection as proxied to the gRPC port, where it gets another permit. */
    void markProxied() {
        isAdmitted = true;
        admission.markProxied(this);
    }

    /** Closes the connection after its pending responses are sent. */
    public void close() {
        ConnectionCloser.closeGracefully(channel);
    }

    /** Keeps the connection open for a renewed stream, also if its certificate is no longer valid. */
    public synchronized void keepOpenFor(Object stream) {
        renewedStreams.add(stream);
    }

    /** Undoes {@link #keepOpenFor}. */
    public synchronized void release(Object stream) {
        renewedStreams.remove(stream);
    }

    /** Returns true if the connection's certificate is no longer valid, so that only renewed streams may continue. */
    public boolean hasLapsed() {
        return hasLapsed;
    }

    /** Records that the connection's certificate is no longer valid. Returns true if a renewed stream still needs it. */
    synchronized boolean lapseAndIsNeeded() {
        hasLapsed = true;
        return !renewedStreams.isEmpty();
    }

    /** A lease that ends with the connection. */
    synchronized TenantFairSharePool.Lease lease(TenantFairSharePool pool) {
        TenantFairSharePool.Lease lease = pool.lease(tenant);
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
        isAdmitted = true;
        leases.forEach(lease -> lease.moveTo(user));
    }

    private synchronized void endLeases() {
        hasLimits = false;
        leases.forEach(TenantFairSharePool.Lease::close);
    }

    boolean isAdmitted() {
        return isAdmitted;
    }

    boolean isBroker() {
        return isBroker;
    }

    /** Returns true if the connection is from a broker that has shown its certificate. */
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
