package io.lograft.broker.queue;

/**
 * The worker session that holds leases (acquisition locks) on a queue's records. Compared by identity, because two
 * sessions of one member are different holders.
 */
public class QueueLeaseHolder {
    private final String member;
    private final QueueWorkerKind kind;

    public QueueLeaseHolder(String member, QueueWorkerKind kind) {
        this.member = member;
        this.kind = kind;
    }

    public final String member() {
        return member;
    }

    public final QueueWorkerKind kind() {
        return kind;
    }
}
