package io.lograft.broker.access;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The sender of a gRPC call, whose credential can be renewed while the call is open. Code that authorizes during a
 * stream must keep this object, and not a {@link Caller}. Thread-safe, if only one thread at a time renews it.
 */
public final class RenewableCaller {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Caller caller;
    private volatile CallCredential credential;

    public RenewableCaller(Caller caller, CallCredential credential) {
        this.caller = caller;
        this.credential = credential;
    }

    /** Returns a caller who has signed in at this broker without a certificate. */
    public static RenewableCaller of(Caller caller) {
        return new RenewableCaller(caller, CallCredential.of(caller.identity()));
    }

    public Caller current() {
        return caller;
    }

    public CallerIdentity identity() {
        return caller.identity();
    }

    public CallCredential credential() {
        return credential;
    }

    /**
     * Calls the listener after each renewal that may change the caller's rights. They depend on the groups, and for a
     * super user on the kind of credential. The listener must not block.
     */
    public void onRightsChanged(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Continues with another credential. Returns false and changes nothing if that belongs to another user. The call
     * keeps its host, because ACLs refer to the address that its requests come from.
     */
    public boolean renew(CallCredential next) {
        Caller former = caller;
        CallerIdentity renewed = next.identity().at(former.identity().host());
        // A delegated credential has no end, so it must not replace one that has.
        if (!next.isRenewable()
                || !renewed.name().equals(former.identity().name())
                || next.isDelegated() != credential.isDelegated()) {
            return false;
        }
        credential = next;
        caller = new Caller(
                former.authorizer(), renewed, former.clientId(), former.request(), former.isCharged(), former.meter());
        if (renewed.proof() != former.identity().proof()
                || !renewed.groups().equals(former.identity().groups())) {
            listeners.forEach(Runnable::run);
        }
        return true;
    }
}
