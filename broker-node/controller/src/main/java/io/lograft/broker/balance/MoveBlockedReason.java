package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import io.lograft.model.BrokerId;
import java.time.Instant;

/**
 * The reason why the balancer cannot move a replica that should leave its broker.
 *
 * @param need why the replica should leave
 * @param untilMs when the cause ends by itself; 0 if that is unknown
 */
public record MoveBlockedReason(MoveReason need, BrokerId broker, Cause cause, long untilMs) {
    /** The condition that blocks the move. */
    public enum Cause {
        NOT_DEAD_YET(false, "the controller waits for it", ""),
        MAINTENANCE(false, "the broker is in maintenance", ""),
        LISTENING(false, "the controller is new, and waits for the brokers", ""),
        QUEUED(false, "the other brokers are busy with earlier moves", ""),
        OUT_OF_SYNC(false, "another replica is out of sync", ""),
        MODE(false, "balance.mode does not allow healing", "lograft broker config --set balance.mode=heal"),
        PINNED(false, "an operator chose the replicas", "move them yourself, or run lograft cluster rebalance"),
        OUTAGE(
                true,
                "a whole rack or over 40 % of the brokers are down, which looks like a network failure",
                "repair the network, or decommission the brokers that are gone for good"),
        NO_LEADER(
                true,
                "there is no leader to copy from",
                "start a broker of the ISR, as lograft partition explain shows"),
        NO_BROKER(true, "no other broker is free to take a replica", "add a broker, or lower the replication factor"),
        NO_ROOM(
                true,
                "no other broker has room on its disks",
                "add a broker or a disk, free some space, or raise balance.disk.max.percent"),
        REPLICA_LIMIT(
                true,
                "the other brokers have as many replicas as max.broker.partitions allows",
                "add a broker, give the brokers more heap, or delete topics"),
        OPERATORS_MOVE(
                true, "an operator's move is under way", "let it finish, or run lograft partition reassign cancel");

        private final boolean needsOperator;
        private final String clause;
        private final String remedy;

        Cause(boolean needsOperator, String clause, String remedy) {
            this.needsOperator = needsOperator;
            this.clause = clause;
            this.remedy = remedy;
        }
    }

    /** Creates a reason whose end is not known. */
    static MoveBlockedReason untilUnknown(MoveReason need, PlannedBroker broker, Cause cause) {
        return new MoveBlockedReason(need, broker.id(), cause, 0);
    }

    /** Returns true if a replica is missing or must leave, and only an operator can unblock the move. */
    public boolean isBlocking() {
        return cause.needsOperator && !need.isOptional() && need != MoveReason.OPERATOR;
    }

    /** Returns a description, such as "broker 3 is down, but no other broker has room on its disks". */
    public String text() {
        String condition = switch (need) {
            case DEAD_BROKER -> "is down";
            case DEAD_DISK -> "has a log directory offline";
            case DECOMMISSION -> "is being decommissioned";
            case FULL_DISK -> "has a disk that is nearly full";
            case RACKS -> "shares its rack with another replica";
            case OPERATOR, MISSING_REPLICA, NEW_BROKER, UNEVEN_LOAD, REBALANCE -> "cannot finish its copy";
        };
        return "broker " + broker + " " + condition + ", but " + cause.clause
                + (untilMs > 0 ? " until " + time(untilMs) : "");
    }

    /** Returns what an operator can do, or an empty string if the cause ends by itself. */
    public String remedy() {
        return cause.remedy;
    }

    static Instant time(long wallMs) {
        return Instant.ofEpochSecond(wallMs / 1_000);
    }
}
