package io.lograft.broker.sim.damage;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.sim.KeyedRecord;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.record.SentSequences;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Compares each replica, not only the leader, with the oracle. */
final class ReplicaAudit {
    private static final LogReadSizeLimit READ_LIMIT = new LogReadSizeLimit(1 << 12, Integer.MAX_VALUE);

    private final DamagedCluster cluster;
    private final CommittedRecords committed;

    ReplicaAudit(DamagedCluster cluster) {
        this.cluster = cluster;
        this.committed = cluster.committed();
    }

    /** Requires an intact copy of each committed offset, which may be in a directory that was set aside. All logs must be recovered. */
    void requireCopies() {
        BitSet intact = cluster.offsetsBesideReplicas(DamagedCluster.EVENTS_NAME);
        for (ObservedDisk disk : cluster.disks()) {
            disk.paths("").stream()
                    .filter(path -> path.startsWith(DamagedCluster.EVENTS_NAME))
                    .forEach(path -> intact.or(disk.intactOffsets(path)));
        }
        for (BrokerId broker : cluster.image(DamagedCluster.EVENTS).replicaIds()) {
            cluster.replica(broker, DamagedCluster.EVENTS)
                    .ifPresent(replica -> intact.or(intactOffsets(broker, replica)));
        }
        if (intact.nextClearBit(0) < committed.end()) {
            throw Invariant.LAST_COPY_KEPT.broken("no disk has offset " + intact.nextClearBit(0) + " any more");
        }
    }

    /** Describes a replica that is not in sync, or that lacks an intact batch outside of the excused offsets. */
    Optional<String> flaw(BitSet excused) {
        return cluster.partitions().stream()
                .flatMap(partition -> cluster.image(partition).replicaIds().stream()
                        .flatMap(broker -> flaw(
                                partition, broker, partition.equals(DamagedCluster.EVENTS) ? excused : new BitSet())
                                .map(flaw -> DamagedCluster.nameOf(partition) + " on broker " + broker + " " + flaw)
                                .stream()))
                .findFirst();
    }

    private Optional<String> flaw(PartitionId partition, BrokerId broker, BitSet excused) {
        ReplicaRuntime replica = cluster.replica(broker, partition).orElse(null);
        PartitionImage image = cluster.image(partition);
        if (replica == null || !image.hasLeader() || !image.isr().contains(broker)) {
            return Optional.of("is not in sync; the leader is " + image.leader());
        }
        BitSet intact = intactOffsets(broker, replica);
        intact.or(excused);
        int lacking = intact.nextClearBit((int) replica.log().logStartOffset());
        if (lacking < replica.log().logEndOffset()) {
            return Optional.of("lacks offset " + lacking + ", and has "
                    + replica.log().damage().known());
        }
        boolean isRepaired = replica.log().damage().ranges().isEmpty()
                && replica.log().damage().known().gaps().isEmpty();
        return isRepaired || !excused.isEmpty()
                ? Optional.empty()
                : Optional.of("is intact, but has " + replica.log().damage().known());
    }

    /** Returns the offsets that are intact in a running replica's files, or after those in its write buffer. */
    private BitSet intactOffsets(BrokerId broker, ReplicaRuntime replica) {
        ObservedDisk disk = cluster.disk(broker);
        BitSet intact = disk.intactOffsets(replica.name());
        long offset = Math.max(intact.length(), replica.log().logStartOffset());
        try {
            while (disk.disk().isMarkedAsBuffered()
                    && replica.log().read(offset, 1, Long.MAX_VALUE) instanceof LogReadResult.Batches read
                    && read.sizeBytes() > 0) {
                intact.set((int) offset, (int) read.nextOffset());
                offset = read.nextOffset();
            }
            return intact;
        } catch (IOException damagedFromThere) {
            return intact;
        }
    }

    /** Describes a replica that cannot serve all committed records yet. Checks what the replicas do serve. The writers must be idle. */
    Optional<String> unreadable(Set<Long> retriedOffsets) {
        for (BrokerId broker : cluster.image(DamagedCluster.EVENTS).replicaIds()) {
            ReplicaRuntime replica =
                    cluster.replica(broker, DamagedCluster.EVENTS).orElseThrow();
            String name = "the replica on broker " + broker;
            if (replica.view().lastStableOffset() != committed.end()) {
                return Optional.of(name + " has " + replica.view() + ", and the end is " + committed.end());
            }
            if (cluster.disk(broker).paths("").stream()
                    .anyMatch(path -> path.endsWith(LogFolder.State.DAMAGED.suffix()))) {
                return Optional.of(name + " keeps a log that no replica needs");
            }
            try {
                readAll(name, replica.log());
            } catch (IOException failed) {
                return Optional.of(name + " cannot be read: " + failed);
            }
            for (SimBatch batch : committed.batches()) {
                if (retriedOffsets.contains(batch.header().baseOffset())
                        && batch.header().baseOffset() >= replica.log().logStartOffset()
                        && !(replica.log().checkSequence(batch.header(), SentSequences.NONE, 0)
                                instanceof SequenceCheckResult.Duplicate)) {
                    throw Invariant.R7.broken(name + " would not recognize a retry of " + batch);
                }
            }
        }
        return Optional.empty();
    }

    private void readAll(String name, PartitionLog log) throws IOException {
        long offset = log.logStartOffset();
        if (offset
                > Math.max(
                        cluster.deletionAskedBelow(),
                        cluster.offsetsBesideReplicas(DamagedCluster.EVENTS_NAME)
                                .length())) {
            throw Invariant.DAMAGE_NOT_SKIPPED.broken(name + " starts at offset " + offset);
        }
        List<KeyedRecord> records = new ArrayList<>();
        while (offset < committed.end()) {
            ReadCommittedResult read =
                    log.readCommitted(offset, READ_LIMIT, committed.end(), SegmentReadCache.unshared());
            if (!(read.read() instanceof LogReadResult.Batches batches) || batches.sizeBytes() == 0) {
                throw new IOException("offset " + offset + " yields " + read);
            }
            offset = committed.read(
                    name,
                    offset,
                    batches.slices(),
                    header -> read.aborted().stream().anyMatch(aborted -> aborted.covers(header)),
                    records);
        }
        committed.requireNoDeletedKey(name, records);
    }
}
