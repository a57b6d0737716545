package io.lograft.broker.sim;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionLeaderAndIsr.Member;
import io.lograft.broker.replica.ReadOnlyReplicaLog;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.sim.queue.SimQueues;
import io.lograft.broker.sim.transaction.TransactionMistakes;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.model.BrokerId;
import io.lograft.model.EpochStart;
import io.lograft.model.FlushMode;
import io.lograft.record.BatchHeader;
import io.lograft.record.SentSequences;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** The deliberate mistakes of one replica: at its edges, as the real code between them has none. */
final class SimMutant {
    private final Mutation mutation;
    private final SimCluster cluster;
    private final ReplicaWatch replica;
    private final Set<Long> producersSeen = new HashSet<>();
    private int seenInEpoch = -1;

    SimMutant(SimCluster cluster, ReplicaWatch replica) {
        this.mutation = cluster.mutation();
        this.cluster = cluster;
        this.replica = replica;
    }

    // ---- the log

    /** The log as the replica sees it. */
    ReadOnlyReplicaLog port(ReadOnlyReplicaLog log) {
        return mutation == Mutation.ACKNOWLEDGE_BEFORE_FLUSH
                        || mutation == Mutation.SEQUENCES_NOT_CHECKED
                        || mutation == Mutation.DEAD_LETTER_SEQUENCES_NOT_CHECKED
                        || mutation.concernsNames()
                        || mutation == Mutation.MARKER_NUMBERS_IGNORED
                        || mutation == Mutation.EXPIRED_TOMBSTONES_FORGOTTEN
                        || mutation == Mutation.LOG_START_NOT_RECORDED
                        || mutation == Mutation.SEQUENCES_FORGOTTEN_AT_FAILOVER
                ? new MistakenLog(log)
                : log;
    }

    private final class MistakenLog implements ReadOnlyReplicaLog {
        private final ReadOnlyReplicaLog log;

        MistakenLog(ReadOnlyReplicaLog log) {
            this.log = log;
        }

        @Override
        public long logStartOffset() {
            return log.logStartOffset();
        }

        @Override
        public long recordedLogStartOffset() {
            return mutation == Mutation.LOG_START_NOT_RECORDED ? log.logStartOffset() : log.recordedLogStartOffset();
        }

        @Override
        public long logEndOffset() {
            return log.logEndOffset();
        }

        @Override
        public long flushedOffset() {
            return mutation == Mutation.ACKNOWLEDGE_BEFORE_FLUSH ? log.logEndOffset() : log.flushedOffset();
        }

        @Override
        public List<EpochStart> epochs() {
            return log.epochs();
        }

        @Override
        public int lastEpoch() {
            return log.lastEpoch();
        }

        @Override
        public FlushMode flushMode() {
            return log.flushMode();
        }

        @Override
        public long tombstonesGoneBelow() {
            return mutation == Mutation.EXPIRED_TOMBSTONES_FORGOTTEN ? 0 : log.tombstonesGoneBelow();
        }

        @Override
        public PartitionProducerStatus producer(long producerId) {
            return TransactionMistakes.seen(mutation, log.producer(producerId));
        }

        @Override
        public List<PartitionProducerStatus> openTransactions() {
            return log.openTransactions();
        }

        @Override
        public SequenceCheckResult checkSequence(BatchHeader header, SentSequences sent, long fromOffset) {
            boolean isIgnored = mutation == Mutation.SEQUENCES_NOT_CHECKED
                    || (mutation == Mutation.DEAD_LETTER_SEQUENCES_NOT_CHECKED
                            && replica.partition().equals(SimQueues.DEAD_LETTERS))
                    || (mutation == Mutation.SEQUENCES_FORGOTTEN_AT_FAILOVER && producersSeen.add(header.producerId()));
            return isIgnored ? SequenceCheckResult.NEW : log.checkSequence(header, seen(sent), fromOffset);
        }

        private SentSequences seen(SentSequences sent) {
            return switch (mutation) {
                case NAMED_GAP_NOT_SEEN -> SentSequences.ofNamedProducer(sent.first(), 0);
                case NAMED_FIRST_NOT_SEEN -> SentSequences.ofNamedProducer(0, sent.previous());
                default -> sent;
            };
        }
    }

    // ---- effects

    ReplicaEvent execute(ReplicaEffect effect, StateMachineDriver.Shell<ReplicaEvent, ReplicaEffect> shell) {
        if (effect instanceof ReplicaEffect.TruncateTo && mutation == Mutation.TRUNCATION_SKIPPED) {
            return null;
        }
        if (effect instanceof ReplicaEffect.AdvanceLogStart advance && mutation == Mutation.LOG_START_NOT_RECORDED) {
            return change(advance, log -> log.advanceLogStart(advance.offset()));
        }
        if (effect instanceof ReplicaEffect.ProposeIsr proposal) {
            Optional.ofNullable(
                            proposed(proposal, replica.core().configuration().orElseThrow()))
                    .ifPresent(replica.runtime()::deliver);
        }
        ReplicaEvent failure = shell.execute(effect);
        return mutation == Mutation.FAILED_APPEND_IGNORED && failure instanceof ReplicaEvent.AppendFailed
                ? null
                : failure;
    }

    private interface LogChange {
        void apply(PartitionLog log) throws IOException;
    }

    /** Changes the log behind the back of its runtime; returns the failure, or null. */
    private ReplicaEvent change(ReplicaEffect.OnLog meaning, LogChange change) {
        return replica.observe(meaning, same -> {
            try {
                change.apply(replica.log().real());
                return null;
            } catch (IOException failed) {
                return new ReplicaEvent.StorageFailed(failed.toString());
            }
        });
    }

    // ---- events

    /** Returns the event that the replica gets instead. */
    ReplicaEvent deliver(ReplicaEvent event) {
        if (replica.core().failure().isPresent() || event instanceof ReplicaEvent.StorageFailed) {
            return event;
        }
        if (mutation == Mutation.TRUNCATION_SKIPPED
                && event instanceof ReplicaEvent.AppendReceived append
                && append.fromOffset() < replica.content().logEndOffset()) {
            return ReplicaEvent.Tick.INSTANCE;
        }
        if (mutation == Mutation.RETENTION_ABOVE_HIGH_WATERMARK
                && replica.core().isLeader()) {
            PartitionLog real = replica.log().real();
            long start = RetentionPolicy.logStart(
                    real.retained(),
                    cluster.retention(),
                    real.logEndOffset(),
                    OptionalLong.of(replica.process().member().clocks().wallMs()));
            if (start > real.logStartOffset()) {
                change(new ReplicaEffect.AdvanceLogStart(start), log -> log.advanceLogStart(start));
            }
        }
        return event instanceof ReplicaEvent.MetadataChanged changed
                ? Objects.requireNonNullElseGet(changeLogFor(changed.configuration()), () -> metadata(changed))
                : TransactionMistakes.deliver(mutation, replica, event);
    }

    private ReplicaEvent changeLogFor(PartitionLeaderAndIsr newer) {
        if (mutation == Mutation.TRUNCATE_TO_HIGH_WATERMARK && !replica.core().isFollower()) {
            long end =
                    Math.max(replica.core().highWatermark(), replica.content().logStartOffset());
            return change(new ReplicaEffect.TruncateTo(end), log -> log.truncateTo(end, 0));
        }
        if (mutation == Mutation.COMMIT_SAID_TOO_EARLY && newer.flushMode() == FlushMode.COMMIT) {
            return change(
                    new ReplicaEffect.RecordFlushMode(FlushMode.COMMIT), log -> log.recordFlushMode(FlushMode.COMMIT));
        }
        return null;
    }

    private ReplicaEvent metadata(ReplicaEvent.MetadataChanged changed) {
        PartitionLeaderAndIsr configuration = changed.configuration();
        if (configuration.leaderEpoch() != seenInEpoch) {
            seenInEpoch = configuration.leaderEpoch();
            producersSeen.clear();
        }
        if (mutation == Mutation.UNCLEAN_LEADER_IGNORES_THE_BUCKET
                && replica.runtime().remote().catchUp().awaits(configuration.leaderEpoch())) {
            return new ReplicaEvent.MetadataChanged(ledBySelf(configuration));
        }
        return mutation == Mutation.MINIMUM_IGNORED
                ? new ReplicaEvent.MetadataChanged(
                        changed(configuration, configuration.partitionEpoch(), configuration.replicas(), 1))
                : changed;
    }

    private static PartitionLeaderAndIsr ledBySelf(PartitionLeaderAndIsr of) {
        return new PartitionLeaderAndIsr(
                of.self(),
                of.selfBrokerEpoch(),
                Optional.of(of.self()),
                of.leaderEpoch(),
                of.partitionEpoch(),
                of.replicas(),
                of.minimum(),
                of.flushMode(),
                of.lastUncleanEpoch(),
                of.renamedEpoch(),
                of.commitModes(),
                of.election());
    }

    // ---- proposals

    /** What the leader takes for confirmed at once; null for nothing. */
    private ReplicaEvent proposed(ReplicaEffect.ProposeIsr proposal, PartitionLeaderAndIsr known) {
        Set<BrokerId> proposed = new HashSet<>();
        proposal.members().forEach(member -> proposed.add(member.id()));
        boolean leave = mutation == Mutation.LEAVERS_NOT_COUNTED;
        boolean join = mutation == Mutation.JOINERS_NOT_COUNTED;
        if (!leave && !join) {
            return null;
        }
        // The set as it is without those who leave, or without those who join; either way a newer one than the
        // proposal.
        List<Member> members = known.replicas().stream()
                .map(member -> new Member(
                        member.id(),
                        member.brokerEpoch(),
                        member.inSync() && (join || proposed.contains(member.id())),
                        member.eligible(),
                        member.admissible(),
                        false))
                .toList();
        return new ReplicaEvent.MetadataChanged(changed(known, known.partitionEpoch() + 1, members, known.minimum()));
    }

    static PartitionLeaderAndIsr changed(
            PartitionLeaderAndIsr of, int partitionEpoch, List<Member> members, int minimum) {
        return new PartitionLeaderAndIsr(
                of.self(),
                of.selfBrokerEpoch(),
                of.leader(),
                of.leaderEpoch(),
                partitionEpoch,
                members,
                minimum,
                of.flushMode(),
                of.lastUncleanEpoch(),
                of.renamedEpoch(),
                of.commitModes(),
                of.election());
    }
}
