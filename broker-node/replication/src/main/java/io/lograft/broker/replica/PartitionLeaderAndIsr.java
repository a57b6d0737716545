package io.lograft.broker.replica;

import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.List;
import java.util.Optional;

/**
 * A partition's leader, epochs and ISR, as given to one of its replicas.
 *
 * @param self the local broker
 * @param selfBrokerEpoch this process's broker epoch; the replica stays idle if the metadata has another epoch for
 *     {@code self}
 * @param leader empty while there is none
 * @param leaderEpoch increases with every new leadership
 * @param partitionEpoch increases with every change of the partition
 * @param replicas all replicas in assignment order
 * @param minimum the ISR size needed to commit: min.insync.replicas, or the replication factor if that is less
 * @param flushMode the mode that the log records: OS if a record counts without a flush, and otherwise COMMIT
 * @param lastUncleanEpoch the newest leader epoch that began with an unclean election, -1 for none
 * @param renamedEpoch the first leader epoch after the topic was renamed or exchanged, 0 if it never was
 */
public record PartitionLeaderAndIsr(
        BrokerId self,
        long selfBrokerEpoch,
        Optional<BrokerId> leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Member> replicas,
        int minimum,
        FlushMode flushMode,
        int lastUncleanEpoch,
        int renamedEpoch,
        CommitModes commitModes,
        ElectionState election) {

    public PartitionLeaderAndIsr {
        replicas = List.copyOf(replicas);
        if (minimum < 1) {
            throw new IllegalArgumentException("minimum is " + minimum + ", must be positive");
        }
    }

    /**
     * One replica.
     *
     * @param brokerEpoch the broker's present registration
     * @param inSync member of the confirmed in-sync set
     * @param eligible outside the in-sync set but known to hold every committed record
     * @param admissible may be let into the in-sync set: its broker is unfenced and not draining, its directory online,
     *     and it is healthy or needed
     * @param doubtful has restarted, and an election would compare its log. Only a new leader is in sync and doubtful
     */
    public record Member(
            BrokerId id, long brokerEpoch, boolean inSync, boolean eligible, boolean admissible, boolean doubtful) {

        boolean countsInElections() {
            return inSync || eligible || doubtful;
        }
    }

    /** The member with this id, or empty where the broker has no replica. */
    public Optional<Member> member(BrokerId id) {
        for (Member member : replicas) {
            if (member.id().equals(id)) {
                return Optional.of(member);
            }
        }
        return Optional.empty();
    }

    /** Number of members of the confirmed in-sync set. */
    public int isrSize() {
        int size = 0;
        for (Member member : replicas) {
            size += member.inSync() ? 1 : 0;
        }
        return size;
    }

    /** Returns true if a replica outside the ISR may be elected, so that no record may be committed without it. */
    boolean hasCandidatesOutsideIsr() {
        for (Member member : replicas) {
            if (member.countsInElections() && !member.inSync()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if this leader was elected for its log, and gives way if a former member turns out to have a longer one.
     * Its ISR grows only by a confirmation, which ends that state.
     */
    boolean isUnconfirmedWinner() {
        return member(self).filter(Member::doubtful).isPresent();
    }

    /** Returns true if this replica must not truncate yet, because the controller compares it once it is unfenced. */
    boolean awaitsComparisonWith(BrokerId replica) {
        return isUnconfirmedWinner()
                && election.absent().contains(replica)
                && member(replica).filter(Member::countsInElections).isPresent();
    }

    /** Returns true if the metadata names this broker, under its current registration, as the partition's leader. */
    public boolean isLeader() {
        return leader.isPresent() && leader.get().equals(self) && isCurrentIncarnation();
    }

    /** Returns a copy without a leader, for use while the leader may not lead yet. */
    public PartitionLeaderAndIsr withoutLeader() {
        return new PartitionLeaderAndIsr(
                self,
                selfBrokerEpoch,
                Optional.empty(),
                leaderEpoch,
                partitionEpoch,
                replicas,
                minimum,
                flushMode,
                lastUncleanEpoch,
                renamedEpoch,
                commitModes,
                election);
    }

    /** Returns true if the local replica is assigned, but no election relies on its log. */
    public boolean isExpendable() {
        return member(self).filter(own -> !own.countsInElections()).isPresent();
    }

    /**
     * Returns true if an empty log may take the place of this broker's missing or damaged one. Before that, the log may
     * return, and be the only one with all committed records.
     */
    public boolean mayReplaceLog() {
        return leader.isPresent() && !election.missing().contains(self);
    }

    /** Returns true if this broker has a replica, and the metadata has this process's broker epoch for it. */
    public boolean isCurrentIncarnation() {
        return member(self).filter(own -> own.brokerEpoch() == selfBrokerEpoch).isPresent();
    }

    /** Returns true if a replica may not have followed since an unclean election dropped committed records. */
    boolean mayHaveMissedUncleanElection(BrokerId replica) {
        return lastUncleanEpoch >= 0
                && member(replica).filter(Member::countsInElections).isEmpty();
    }
}
