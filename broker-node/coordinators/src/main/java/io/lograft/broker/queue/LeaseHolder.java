package io.lograft.broker.queue;

/** One session of a member. Two sessions of one member are different holders, so this is no record class. */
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
