package io.lograft.metadata.control;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Builds the next metadata state of a partition (replicas, leader and ISR), like Kafka's class of the same name. An
 * instance builds one change, and is not thread-safe.
 *
 * <p>It maintains the invariants of every change. Broker lists are in assignment order. An election bumps the leader
 * epoch, and any change bumps the partition epoch.
 *
 * <p>The comments describe today's rules, which are in {@link CurrentPartitionChangeBuilder}. The two implementations
 * share no code, so that a change of these rules cannot change the replay of old commands.
 */
sealed interface PartitionChangeBuilder permits CurrentPartitionChangeBuilder, LegacyPartitionChangeBuilder {
    /** Begins a change under the rules of the image's metadata version. */
    static PartitionChangeBuilder of(ClusterImage image, TopicImage topic, PartitionImage before) {
        return image.supports(Feature.COMPARED_LOGS)
                ? new CurrentPartitionChangeBuilder(topic, before)
                : new LegacyPartitionChangeBuilder(topic, before);
    }

    List<ReplicaAssignment> replicas();

    /** The replica at that broker. */
    Optional<ReplicaAssignment> replica(BrokerId broker);

    Optional<Reassignment> reassignment();

    List<BrokerId> isr();

    List<BrokerId> eligible();

    List<ReplicaReport> reports();

    FlushMode commitMode();

    boolean hasLeader();

    boolean isLedBy(BrokerId broker);

    Optional<ReplicaReport> reportOf(BrokerId broker);

    /** Returns the replicas outside the ISR that an election relies on: the eligible and the doubtful ones. */
    List<BrokerId> formerMembers();

    /** See {@link PartitionImage#countsInElections}. */
    boolean countsInElections(BrokerId broker);

    /** Returns true if the broker may not give this replica another directory while its own cannot be used. */
    boolean needsDirectoryOf(BrokerId broker);

    /**
     * Returns the report for which the only ISR member was elected, as long as a former member could still turn out to
     * have more records. A confirmation ends that time.
     */
    Optional<ReplicaReport> unconfirmedWinner();

    /**
     * Compares the logs of the doubtful replicas, for a partition without a live member of either set.
     *
     * @param live the live replicas, the most suitable leader first
     */
    LogElection.Result compareLogs(List<BrokerId> live, boolean hasWaited);

    /** Changes the in-sync set. A replica that leaves it is eligible, unless it is still doubtful. */
    void changeIsr(Collection<BrokerId> members);

    /**
     * Takes the leader's ISR. The former members, the commit mode and the epoch gap stay as they are, unless the
     * {@link IsrConfirmationPolicy} takes the proposal as a confirmation.
     */
    void acceptProposal(Collection<BrokerId> members, FlushMode mode, EpochGap gap);

    /**
     * Replaces the partition's replicas. The ISR and the eligible set keep the members that remain. No committed record
     * is lost as long as one ISR member remains.
     *
     * <p>If a replica is removed, a new leader epoch must begin, unless there is no leader. A leader keeps its state of
     * a follower for the whole epoch, and the replica could return with an empty log before the leader has seen its
     * removal.
     *
     * @param ongoing the reassignment that is still in progress, if any
     * @param leader the next leader; empty if the current leader epoch continues or there is no leader
     */
    void assign(List<ReplicaAssignment> next, Optional<Reassignment> ongoing, Optional<BrokerId> leader);

    /**
     * Starts a new leader epoch, even if the leader is unchanged. The leader must be in the ISR. Repeated calls bump
     * the epoch only once, and the last one wins.
     */
    void electLeader(BrokerId newLeader);

    /** Elects a leader that may lack committed records. Its log is the truth now, and no other is known to equal it. */
    void electUncleanLeader(BrokerId newLeader);

    /** Starts a leader epoch in which followers give up the committed records that this ISR member lacks. */
    void beginUncleanEpoch(BrokerId newLeader);

    /** An operator's own choice of replicas pins the partition, and a rebalance hands it back to the controller. */
    void updatePinning(MoveReason reason);

    void clearLeader();

    /**
     * Takes a replica's report, which removes it from the ISR and the eligible set. A replica that knows of its loss does
     * not count in elections, so its report is kept only for an unclean one.
     */
    void markLost(BrokerId broker, LostReplica lost);

    /** Takes the report of a replica whose log is {@linkplain ReplicaReport#isMissing missing}, like {@link #markLost}. */
    default void markMissing(ReplicaReport report) {
        throw new IllegalStateException("the rules of this metadata version know no missing log: " + report);
    }

    /** Notes that the broker recreates its replica in another directory. */
    void moveTo(BrokerId broker, DirectoryId directory);

    /** Returns the new state with a bumped partition epoch, or the original object if nothing changed. */
    PartitionImage build();

    /** Returns the new state with a bumped partition epoch, even if nothing changed. */
    PartitionImage buildWithNewEpoch();
}
