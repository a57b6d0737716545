package io.lograft.broker.group.sim;

import io.lograft.broker.coordinator.SimShardPartition;
import io.lograft.broker.group.Group;
import io.lograft.broker.group.GroupRecord;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.client.core.group.OffsetCommitEntry;
import java.util.List;

/**
 * A deliberate mistake, to prove that the simulation finds such; made in test code at the edge of the real code. Each has
 * to break the invariant that it names within so many seeds, counted from 1.
 */
enum GroupMutation implements SimShardPartition.Defects<GroupRecord> {
    NONE(null, 0),

    // ---- the shell

    /** Answers go out before what they rest on is committed. */
    ANSWERS_NOT_HELD(Invariant.COMMITS_KEPT, 20),
    /** Generations are not written. */
    GENERATIONS_NOT_WRITTEN(Invariant.ONE_OWNER, 20),
    /** A new coordinator does not take over the offsets. */
    OFFSETS_NOT_REPLAYED(Invariant.COMMITS_KEPT, 10),

    /** The coordinator's own clock is taken for right. */
    OWN_CLOCK_BELIEVED(Invariant.COMMITS_KEPT, 100, Members.CONSUMER),

    // ---- the group

    /** Whoever commits may. */
    COMMITS_NOT_CHECKED(Invariant.OFFSETS_ADVANCE, 20),
    /** The number of the generation is not compared. */
    GENERATION_NOT_CHECKED(Invariant.ONE_OWNER, 60),
    /** Members are never taken for dead. */
    SESSIONS_ENDLESS(Invariant.GROUP_SETTLES, 20),
    /** The process that held an instance id before speaks on for it. */
    FORMER_NOT_FENCED(Invariant.OFFSETS_ADVANCE, 60),
    /** Every member is told that it leads, and gets what it assigns itself. */
    EVERYBODY_LEADS(Invariant.ONE_OWNER, 10),
    /** A request whose place was taken by a newer one is not answered. */
    OLDER_REQUEST_FORGOTTEN(Invariant.ANSWERED_IN_TIME, 20),
    /** An answer is sent once more. */
    ANSWERED_TWICE(Invariant.ANSWERED_ONCE, 5),

    /** A member that came back is fenced by the one that a new coordinator has read of. */
    NEWER_STATIC_MEMBER_FENCED(Invariant.FENCED_BY_SUCCESSOR, 200),
    /** Who takes the place of a static member that died without a word is fenced at once. */
    SUCCESSOR_FENCED(Invariant.FENCED_BY_SUCCESSOR, 40, Members.CONSUMER),

    /** A group that changes its protocol forgets which partitions its members read. */
    ASSIGNMENTS_NOT_MIGRATED(Invariant.ONE_READER, 20, Members.MIGRATING),

    // ---- the members

    /** Where a group begins in a partition is known to its reader alone. */
    STARTS_NOT_COMMITTED(Invariant.NOTHING_SKIPPED, 40, Members.SDK),
    /** A partition goes back to the group without waiting for the commit of its start. */
    HANDOVER_NOT_HELD(Invariant.NOTHING_SKIPPED, 100, Members.SDK),
    /** A partition reaches the application without the group's offset in it. */
    OFFSETS_NOT_FETCHED(Invariant.NOTHING_SKIPPED, 20, Members.SDK),
    /** The application is not told of lost partitions. */
    LOSS_NOT_TOLD(Invariant.ONE_READER, 20, Members.SDK),
    /** Partitions that are added are taken for some that were there. */
    NEW_PARTITIONS_FROM_THEIR_END(Invariant.NOTHING_SKIPPED, 20, Members.SDK);

    /** Who is in the groups of the runs that have to find it. */
    private enum Members {
        CLASSIC,
        CONSUMER,
        SDK,
        MIGRATING
    }

    private final Invariant breaks;
    private final int seedsMax;
    private final Members members;

    GroupMutation(Invariant breaks, int seedsMax) {
        this(breaks, seedsMax, Members.CLASSIC);
    }

    GroupMutation(Invariant breaks, int seedsMax, Members members) {
        this.breaks = breaks;
        this.seedsMax = seedsMax;
        this.members = members;
    }

    List<SimKind> kinds() {
        return switch (members) {
            case CLASSIC -> List.of(SimClassicKind.INSTANCE);
            case CONSUMER -> List.of(SimConsumerKind.INSTANCE);
            case SDK -> List.of(SimSdkKind.CONSUMER, SimSdkKind.EAGER, SimSdkKind.COOPERATIVE);
            case MIGRATING -> SimMigratingKind.ALL;
        };
    }

    Invariant breaks() {
        return breaks;
    }

    int seedsMax() {
        return seedsMax;
    }

    @Override
    public boolean isWritten(GroupRecord record) {
        return this != GENERATIONS_NOT_WRITTEN || record instanceof GroupRecord.Offset;
    }

    @Override
    public boolean isReplayed(GroupRecord record) {
        return this != OFFSETS_NOT_REPLAYED || !(record instanceof GroupRecord.Offset);
    }

    @Override
    public boolean acknowledgesAtOnce() {
        return this == ANSWERS_NOT_HELD;
    }

    /** Only a start has no leader epoch, since no record was read before it. */
    boolean isSent(OffsetCommitEntry point) {
        return this != STARTS_NOT_COMMITTED || point.leaderEpoch() >= 0;
    }

    /** The group as it is with the mistake. */
    Group mistaken(Group group) {
        return switch (this) {
            case NONE,
                    ANSWERS_NOT_HELD,
                    GENERATIONS_NOT_WRITTEN,
                    OFFSETS_NOT_REPLAYED,
                    OWN_CLOCK_BELIEVED,
                    STARTS_NOT_COMMITTED,
                    HANDOVER_NOT_HELD,
                    OFFSETS_NOT_FETCHED,
                    LOSS_NOT_TOLD,
                    NEW_PARTITIONS_FROM_THEIR_END -> group;
            case COMMITS_NOT_CHECKED,
                    GENERATION_NOT_CHECKED,
                    SESSIONS_ENDLESS,
                    FORMER_NOT_FENCED,
                    EVERYBODY_LEADS,
                    OLDER_REQUEST_FORGOTTEN,
                    ANSWERED_TWICE,
                    NEWER_STATIC_MEMBER_FENCED,
                    SUCCESSOR_FENCED,
                    ASSIGNMENTS_NOT_MIGRATED -> new MistakenGroup(group, this);
        };
    }
}
