package io.lograft.broker.replica;

import io.lograft.broker.invariant.Check;
import io.lograft.model.FlushMode;

/**
 * Checks the actions that a replica's state machine requests against the replication invariants, before the actions are
 * executed. Correct leader and follower logic never violates an invariant. The check turns a bug, or an unexpected
 * change of the log, into a stopped replica instead of lost records. Each check compares a few numbers and allocates
 * nothing. Owned by: partition loop.
 */
final class ReplicaInvariants {
    private final ReadOnlyReplicaLog log;
    private final HighWatermark highWatermark;

    ReplicaInvariants(ReadOnlyReplicaLog log, HighWatermark highWatermark) {
        this.log = log;
        this.highWatermark = highWatermark;
    }

    /** Checks one effect against the log as it is before the effect. */
    void checkEffect(ReplicaEffect effect, PartitionLeaderAndIsr configuration) {
        switch (effect) {
            case ReplicaEffect.Append append -> {
                Check.that(configuration.isLeader(), "a replica that is not the leader appends a client's batch");
                Check.equal(append.leaderEpoch(), configuration.leaderEpoch(), "a batch gets another leader epoch");
                Check.atMost(log.lastEpoch(), append.leaderEpoch(), "the log ends with a later leader epoch");
            }
            case ReplicaEffect.AppendReplicated append -> {
                Check.that(!configuration.isLeader(), "the leader appends another leader's batches");
                Check.equal(append.fromOffset(), log.logEndOffset(), "replicated batches do not start at the log end");
            }
            case ReplicaEffect.TruncateTo truncate -> {
                Check.that(!configuration.isLeader(), "the leader truncates its log");
                Check.atMost(highWatermark.offset(), truncate.offset(), "the high watermark is above a truncation");
            }
            case ReplicaEffect.StartOverAt start -> Check.that(!configuration.isLeader(), "the leader empties its log");
            case ReplicaEffect.AdvanceLogStart advance ->
                Check.atMost(advance.offset(), highWatermark.offset(), "the log start passes the high watermark");
            case ReplicaEffect.AppendTo push -> {
                Check.atMost(log.logStartOffset(), push.fromOffset(), "the log start is above a follower's offset");
                Check.atMost(push.fromOffset(), log.logEndOffset(), "a follower was sent more than the log has");
            }
            case ReplicaEffect.SendAck ack -> {
                Check.atMost(ack.flushedOffset(), ack.logEndOffset(), "more is flushed than the log has");
                Check.that(
                        !ack.osMode() || log.flushMode() == FlushMode.OS,
                        "the page cache is acknowledged before the log has recorded flush.mode=os");
            }
            default -> {} // The other effects change no log and promise no record.
        }
    }

    /** Checks how a leader has moved the high watermark since it was at {@code before}. */
    void checkHighWatermark(long before, PartitionLeaderAndIsr configuration) {
        long now = highWatermark.offset();
        Check.atMost(before, now, "the leader lowers the high watermark");
        if (now > before) {
            boolean pageCacheCounts = log.flushMode() == FlushMode.OS
                    || configuration.commitModes().isSteadyQuorum();
            long held = HighWatermark.position(log.logEndOffset(), log.flushedOffset(), pageCacheCounts);
            Check.atMost(now, held, "the leader commits more than it holds");
            Check.atMost(configuration.minimum(), configuration.isrSize(), "a commit needs more in-sync replicas");
        }
    }
}
