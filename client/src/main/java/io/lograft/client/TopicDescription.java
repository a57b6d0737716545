package io.lograft.client;

import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionWaitReason;
import io.lograft.model.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A topic with all its partitions.
 *
 * <pre>{@code
 * for (TopicDescription.Partition partition : admin.describeTopic("orders").partitions()) {
 *     System.out.println(partition.number() + " is led by broker " + partition.leader());
 * }
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param configs the settings that differ from the default, and those that every topic stores itself
 * @param isInternal made by the cluster for its own use
 */
public record TopicDescription(
        String name, TopicId id, List<Partition> partitions, Map<String, String> configs, boolean isInternal) {

    /**
     * Returns true if the partition has a leader, but rejects records with {@link Acks#ALL} because its ISR is smaller
     * than {@code min.insync.replicas}.
     */
    public boolean isBelowMinimum(Partition partition) {
        int replicas = partition
                .reassignment()
                .map(Reassignment::formerReplicas)
                .orElse(partition.replicas())
                .size();
        int minimum = Math.min(replicas, Integer.parseInt(configs.getOrDefault("min.insync.replicas", "1")));
        return !partition.isOffline() && partition.isr().size() < minimum;
    }

    /**
     * A partition.
     *
     * <pre>{@code
     * long behind = partition.log().map(log -> log.logEnd() - log.highWatermark()).orElse(0L);
     * }</pre>
     *
     * @param leader id of the leader's broker, -1 while there is none
     * @param replicas ids of brokers in assignment order; the first is the preferred leader
     * @param isr the in-sync set
     * @param eligible replicas outside the in-sync set that are known to hold every committed record
     * @param doubtful replicas outside the in-sync set that held every committed record until their brokers restarted.
     *     If no replica that is in sync or eligible is live, an election compares their logs
     * @param lastUncleanEpoch the last leader epoch whose leader may have lacked committed records, -1 for none
     * @param log empty where the leader did not answer, or was not asked
     * @param reassignment empty where the replicas stay as they are
     * @param replicaStates of the replicas whose brokers answered, by their ids; empty where they were not asked
     * @param waitReason what the election or the ISR waits for; empty if neither waits
     * @param missingLogs the replicas whose brokers have not found their logs, which count again if they return
     * @param isUncleanEpochLossless true if the last unclean epoch stems from a restore that lost nothing
     */
    public record Partition(
            int number,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> eligible,
            List<Integer> doubtful,
            int lastUncleanEpoch,
            Optional<Log> log,
            Optional<Reassignment> reassignment,
            List<Replica> replicaStates,
            Optional<PartitionWaitReason> waitReason,
            List<Integer> missingLogs,
            boolean isUncleanEpochLossless) {

        /** Returns true if a replica is out of sync. Replicas that a reassignment is adding do not count yet. */
        public boolean isUnderReplicated() {
            return isr.size()
                    < reassignment
                            .map(Reassignment::formerReplicas)
                            .orElse(replicas)
                            .size();
        }

        /** Returns the replicas that the partition has once any reassignment completes, in assignment order. */
        public List<Integer> settledReplicas() {
            return reassignment.map(Reassignment::targetReplicas).orElse(replicas);
        }

        public boolean isOffline() {
            return leader < 0;
        }
    }

    /**
     * The leader's log.
     *
     * <pre>{@code
     * System.out.println(log.gaps().countBetween(log.logStart(), log.highWatermark()) + " records can be read");
     * }</pre>
     *
     * @param logStart offset of the oldest record
     * @param highWatermark records below this offset are committed
     * @param logEnd offset that the next record gets
     * @param lastStableOffset where the oldest open transaction begins, or else the high watermark
     * @param remote empty unless the partition uses remote storage
     * @param gaps the offsets that were skipped after a restore or a failover
     * @param holds what delays the deletion of records
     * @param compaction empty if the log was never compacted, or the broker is older than 0.9.0
     */
    public record Log(
            long logStart,
            long highWatermark,
            long logEnd,
            long sizeBytes,
            long lastStableOffset,
            Optional<Remote> remote,
            OffsetGaps gaps,
            List<Hold> holds,
            Optional<Compaction> compaction) {}

    /**
     * What compaction may have removed from the leader's log.
     *
     * <pre>{@code
     * boolean mayMissDeletions = log.compaction().filter(done -> position < done.tombstonesGoneBelow()).isPresent();
     * }</pre>
     *
     * @param cleanedTo records below this offset may have been removed for newer ones of their keys
     * @param tombstonesGoneBelow tombstones below this offset may have been removed
     * @param deleteRetention how long a tombstone stays after the older records of its key are gone
     */
    public record Compaction(long cleanedTo, long tombstonesGoneBelow, Duration deleteRetention) {}

    /**
     * One reason for which a partition keeps records that retention or compaction would delete.
     *
     * <pre>{@code
     * log.holds().forEach(hold -> System.out.println("the partition " + hold.description()));
     * }</pre>
     *
     * @param reason a word such as {@code PAUSE}, {@code UNREAD} or {@code MIRROR}; later versions may add others
     * @param fromOffset the first record that is kept
     * @param until when it ends at the latest; empty if no time is known
     * @param description what is kept, why, and how long
     */
    public record Hold(String reason, long fromOffset, Optional<Instant> until, String description) {}

    /**
     * The offsets and size of a partition's records in remote storage.
     *
     * <pre>{@code
     * log.remote().ifPresent(remote -> System.out.println(log.highWatermark() - remote.end() + " records to upload"));
     * }</pre>
     *
     * @param localStart the offset of the oldest record on the leader's disk
     * @param end the offset after the last uploaded record
     */
    public record Remote(long localStart, long end, long sizeBytes) {}

    /**
     * A running reassignment. The partition keeps its former replicas until all target replicas are in sync.
     *
     * <pre>{@code
     * partition.reassignment().ifPresent(moving -> System.out.println(moving.joiningReplicas() + " catch up"));
     * }</pre>
     *
     * @param formerReplicas the replicas to which a cancellation returns
     * @param throttleBytesPerSecond the total rate at which a leader sends to replicas that reassignments add; 0 for no
     *     limit
     */
    public record Reassignment(
            List<Integer> formerReplicas, List<Integer> targetReplicas, long throttleBytesPerSecond) {

        /** The new replicas, in the order of the target. */
        public List<Integer> joiningReplicas() {
            return targetReplicas.stream()
                    .filter(broker -> !formerReplicas.contains(broker))
                    .toList();
        }
    }

    /**
     * The log of one replica, which may be behind the leader's.
     *
     * <pre>{@code
     * long missing = partition.log().orElseThrow().logEnd() - replica.logEnd();
     * }</pre>
     *
     * @param logStart offset of the oldest record
     * @param logEnd offset that the next record gets
     */
    public record Replica(int brokerId, long logStart, long logEnd, long sizeBytes) {}
}
