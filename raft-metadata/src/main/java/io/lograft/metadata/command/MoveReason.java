package io.lograft.metadata.command;

/**
 * The reason for a partition reassignment. The controller supervises all reassignments except those that an operator
 * started.
 */
public enum MoveReason {
    OPERATOR("an operator asked for it"),
    DEAD_BROKER("a broker is dead"),
    DEAD_DISK("a log directory is dead"),
    DECOMMISSION("a broker is being decommissioned"),
    MISSING_REPLICA("it was created with too few replicas"),
    FULL_DISK("a disk is nearly full"),
    RACKS("its replicas share a rack"),
    NEW_BROKER("a new broker gets its share"),
    UNEVEN_LOAD("the load is uneven"),
    REBALANCE("an operator rebalances the cluster");

    private final String clause;

    MoveReason(String clause) {
        this.clause = clause;
    }

    /** Continues the words "the partition moves because". */
    public String clause() {
        return clause;
    }

    /** Returns true if the move only improves the placement, so that cancelling it leaves no replica missing. */
    public boolean isOptional() {
        return switch (this) {
            case FULL_DISK, RACKS, NEW_BROKER, UNEVEN_LOAD, REBALANCE -> true;
            case OPERATOR, DEAD_BROKER, DEAD_DISK, DECOMMISSION, MISSING_REPLICA -> false;
        };
    }
}
