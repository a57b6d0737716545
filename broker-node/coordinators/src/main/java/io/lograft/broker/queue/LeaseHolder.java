package io.lograft.broker.queue;

/**
 * The worker session that holds leases on a queue's records. Compared by identity, because two sessions of one member
 * are different holders.
 */
public class LeaseHolder {
    private final String member;
    private final WorkerKind kind;

    public LeaseHolder(String member, WorkerKind kind) {
        this.member = member;
        this.kind = kind;
    }

    public final String member() {
        return member;
    }

    public final WorkerKind kind() {
        return kind;
    }
}
