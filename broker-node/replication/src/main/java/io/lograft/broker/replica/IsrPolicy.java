package io.lograft.broker.replica;

import io.lograft.broker.replica.ReplicaEffect.IsrMember;
import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.control.IsrConfirmationPolicy;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Decides on a partition's leader which followers leave and join the ISR, and proposes the new ISR to the controller.
 * Sets of replicas are bit masks in assignment order. Owned by: partition loop.
 *
 * <p>Until a higher partition epoch arrives, the leader cannot know which of its proposals in the current epoch the
 * controller has accepted. So the high watermark waits for the members of every proposed ISR.
 *
 * <p>A proposal also names the partition's {@linkplain CommitModes commit mode}, and confirms an ISR that the controller
 * has shrunk. It names the leader's {@link EpochGap} where a commit needs that.
 */
final class IsrPolicy {
    private record Proposal(long members, FlushMode mode, EpochGap gap) {}

    private final ReplicaSettings settings;
    private final ReadOnlyReplicaLog log;
    private final FollowerTracker followers;
    private final EpochGap epochGap;
    private final long epochStartOffset;
    private long confirmed;
    private long proposed;
    private boolean outstanding;
    private int partitionEpoch = -1;
    /** Null before the first one. */
    private Proposal lastProposal;

    private boolean awaitsConfirmation;
    private long lastReviewMs;
    private long lastProposedMs;
    private long backoffMs;

    IsrPolicy(ReplicaSettings settings, ReadOnlyReplicaLog log, FollowerTracker followers, int leaderEpoch) {
        this.epochGap = new EpochGap(log.lastEpoch(), leaderEpoch);
        this.epochStartOffset = log.logEndOffset();
        this.log = log;
        this.followers = followers;
        this.settings = settings;
    }

    void configure(PartitionLeaderAndIsr configuration) {
        // After a metadata change there may be a new controller, which has received no proposal.
        backoffMs = settings.proposalRetryMs();
        if (configuration.partitionEpoch() == partitionEpoch) {
            return;
        }
        partitionEpoch = configuration.partitionEpoch();
        outstanding = false;
        awaitsConfirmation = configuration.hasCandidatesOutsideIsr();
        proposed = 0;
        confirmed = 0;
        for (int i = 0; i < configuration.replicas().size(); i++) {
            if (configuration.replicas().get(i).inSync()) {
                confirmed |= 1L << i;
            }
        }
    }

    /**
     * Members whose position the high watermark must not pass: the confirmed set and followers that may have joined it.
     */
    long counted() {
        return confirmed | proposed;
    }

    /** Returns true if the confirmed ISR has its minimum size, and no replica outside it may be elected. */
    boolean mayCommit() {
        return Long.bitCount(confirmed) >= followers.configuration().minimum()
                && !awaitsConfirmation
                && !hasMissingLogs();
    }

    /** Any proposal lets missing logs go, because their replicas may have to be refilled before an ISR can be confirmed. */
    private boolean hasMissingLogs() {
        return !followers.configuration().election().missing().isEmpty();
    }

    /**
     * Returns true if a log that ends at this offset would win an election against any old copy of a replica's disk, as
     * it must before its records are committed. A record of this leader epoch ensures that. So does the leader's whole
     * earlier log, if the epochs between the two are known to be empty.
     */
    boolean outranksOldCopies(long offset) {
        ElectionState election = followers.configuration().election();
        return offset > epochStartOffset
                || (offset == epochStartOffset
                        && (epochGap.isEmpty() || election.epochGap().equals(epochGap)));
    }

    /**
     * Returns true if a commit may do without one replica's fsync. It may not while a proposal is pending, because the
     * controller may have ended the commit mode QUORUM.
     */
    boolean maySkipOneFlush() {
        return followers.configuration().commitModes().isSteadyQuorum() && !outstanding && hasAllReplicas(confirmed);
    }

    private boolean hasAllReplicas(long members) {
        return Long.bitCount(members) == followers.all().length;
    }

    /** Proposes a set without the followers that lag and with those that have caught up, unless a proposal is fresh. */
    void review(long highWatermark, long nowMs, List<ReplicaEffect> effects) {
        long neededOffset = Math.max(highWatermark, epochStartOffset);
        FollowerProgress[] all = followers.all();
        if (outstanding && nowMs < nextDeadlineMs()) {
            return;
        }
        long wanted = 0;
        for (int i = 0; i < all.length; i++) {
            boolean isMember =
                    all[i] == null || (isConfirmed(i) ? nowMs < leavesAtMs(all[i]) : hasCaughtUp(i, neededOffset));
            wanted |= isMember ? 1L << i : 0;
        }
        if (followers.configuration().isUnconfirmedWinner()
                && !mayConfirm(wanted, commitModeFor(wanted, neededOffset))) {
            wanted = confirmed;
        }
        FlushMode mode = commitModeFor(wanted, neededOffset);
        boolean changesMode = mode != followers.configuration().commitModes().current();
        boolean namesGap = highWatermark < epochStartOffset
                && !outranksOldCopies(log.logEndOffset())
                && followers.leastPosition(wanted) >= epochStartOffset;
        boolean confirms = (awaitsConfirmation || namesGap) && mayConfirm(wanted, mode);
        if (outstanding || wanted != confirmed || changesMode || confirms || hasMissingLogs()) {
            propose(new Proposal(wanted, mode, namesGap ? epochGap : EpochGap.NONE), nowMs, effects);
        }
    }

    /** The commit mode changes only when all members hold every committed record as the new mode demands. */
    private FlushMode commitModeFor(long members, long neededOffset) {
        CommitModes modes = followers.configuration().commitModes();
        FlushMode next =
                modes.wanted() == FlushMode.QUORUM && !hasAllReplicas(members) ? FlushMode.COMMIT : modes.wanted();
        return next != modes.current() && mayConfirm(members, next) && followers.leastPosition(members) >= neededOffset
                ? next
                : modes.current();
    }

    /** Returns true if the controller will let the former members go when it accepts this ISR and mode. */
    private boolean mayConfirm(long members, FlushMode mode) {
        PartitionLeaderAndIsr configuration = followers.configuration();
        Set<BrokerId> target = configuration.commitModes().target();
        int keptCount = 0;
        for (int i = 0; i < configuration.replicas().size(); i++) {
            boolean isKept = target.contains(configuration.replicas().get(i).id());
            keptCount += isKept && (members & (1L << i)) != 0 ? 1 : 0;
        }
        boolean hasTarget = !target.isEmpty() && keptCount == target.size();
        return IsrConfirmationPolicy.confirms(
                mode, Long.bitCount(members), followers.all().length, configuration.minimum(), hasTarget);
    }

    /**
     * Returns when a follower should leave the ISR. None leaves before the first record: it lacks nothing, and brokers
     * differ in how long they take to create thousands of logs.
     */
    private long leavesAtMs(FollowerProgress follower) {
        return log.logEndOffset() == 0 ? Long.MAX_VALUE : follower.lagDeadlineMs(settings);
    }

    /**
     * Returns true if a follower may join the ISR. Since it may lead next, it needs every committed record and the
     * durable log start.
     */
    private boolean hasCaughtUp(int index, long neededOffset) {
        FollowerProgress follower = followers.all()[index];
        PartitionLeaderAndIsr.Member member =
                followers.configuration().replicas().get(index);
        return member.admissible()
                && member.brokerEpoch() == follower.brokerEpoch()
                && follower.isFollowingInSync()
                && followers.position(follower) >= neededOffset
                && follower.recordedLogStart() >= log.recordedLogStartOffset();
    }

    /** The time of the next {@link #review} that may find something to do. */
    long nextDeadlineMs() {
        if (outstanding) {
            return lastReviewMs + settings.proposalRetryMs();
        }
        long deadlineMs = Long.MAX_VALUE;
        FollowerProgress[] all = followers.all();
        for (int i = 0; i < all.length; i++) {
            if (all[i] != null && isConfirmed(i)) {
                deadlineMs = Math.min(deadlineMs, leavesAtMs(all[i]));
            }
        }
        return deadlineMs;
    }

    private boolean isConfirmed(int index) {
        return (confirmed & (1L << index)) != 0;
    }

    /**
     * Proposes the wanted ISR and commit mode. A pending proposal is replaced, or withdrawn by
     * proposing the confirmed set. An unchanged proposal is repeated with exponential backoff, so as not to add to a
     * busy controller's backlog.
     */
    private void propose(Proposal proposal, long nowMs, List<ReplicaEffect> effects) {
        PartitionLeaderAndIsr configuration = followers.configuration();
        lastReviewMs = nowMs;
        if (outstanding && proposal.equals(lastProposal)) {
            if (nowMs < lastProposedMs + backoffMs) {
                return;
            }
            backoffMs = new Backoff(settings.proposalRetryMs(), settings.lagTimeMaxMs()).afterMs(backoffMs);
        } else {
            backoffMs = settings.proposalRetryMs();
        }
        lastProposal = proposal;
        outstanding = true;
        proposed |= proposal.members();
        lastProposedMs = nowMs;
        List<IsrMember> members = new ArrayList<>();
        for (int i = 0; i < configuration.replicas().size(); i++) {
            if ((proposal.members() & (1L << i)) != 0) {
                PartitionLeaderAndIsr.Member member = configuration.replicas().get(i);
                members.add(new IsrMember(member.id(), member.brokerEpoch()));
            }
        }
        effects.add(new ReplicaEffect.ProposeIsr(
                configuration.partitionEpoch(),
                configuration.leaderEpoch(),
                List.copyOf(members),
                proposal.mode(),
                proposal.gap()));
    }
}
