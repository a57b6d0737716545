package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.control.RestoreMetadataCommandHandler;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What was written, acknowledged, committed and uploaded in a run, and so what each partition must have. A cluster's restore
 * cuts a partition at an end. That end must not be below the last committed upload, and only the records beyond it are
 * lost. A deletion and its restore cut nothing.
 */
final class Ledger {
    /** With a batch and a marker of its own. */
    private static final int RECORD_BYTES_MAX = 250;

    private final CombinedRun run;
    private final List<Write> writes = new ArrayList<>();
    private final Map<PartitionId, History> histories = new HashMap<>();
    /** The name that each topic was created with. */
    private final Map<TopicId, String> kinds = new HashMap<>();

    /** How often each topic has come back after a deletion. */
    private final Map<TopicId, Integer> undeletions = new HashMap<>();

    private final Map<TopicId, List<Integer>> renamedEpochs = new HashMap<>();

    /** The deleted topics whose purge has begun. */
    private final Set<TopicId> forfeited = new HashSet<>();

    /** The leader epochs from this one on continue at the end. */
    private record Cut(int leaderEpoch, long end) {
        boolean spares(long offset, int epoch) {
            return epoch >= leaderEpoch || offset < end;
        }
    }

    private static final class History {
        final List<Write> writes = new ArrayList<>();
        final List<Cut> cuts = new ArrayList<>();

        /** The record that each offset was handed out for, in any cluster. */
        final Map<Long, Write> owners = new HashMap<>();

        /** By group: the last commit, and the last one before an operator's restore point. */
        final Map<String, Long> commits = new HashMap<>();

        final Map<String, Long> promisedOffsets = new HashMap<>();

        long start;
        /** The records below are deleted on request, or about to be. */
        long purgedBelow;
        /** The groups that a restore need not give the input of their lost results. */
        final Set<String> unprotectedGroups = new HashSet<>();

        boolean hasLostManifests;
        int leaderEpoch;
        long uploadedEnd;
        long compactedBelow;
        /** Where a first upload ends that was restored although it was never completed. */
        long unfinishedEnd;
    }

    Ledger(CombinedRun run) {
        this.run = run;
    }

    private History history(PartitionId partition) {
        return histories.computeIfAbsent(partition, absent -> new History());
    }

    // ---- what clients do

    Write write(Incarnation partition, String key, boolean isTombstone, Optional<Fate> transaction) {
        Write write = new Write(writes.size(), partition, key, isTombstone, transaction);
        writes.add(write);
        history(partition.id()).writes.add(write);
        return write;
    }

    /** One to three records. Keys repeat, and a compacted topic also gets tombstones. */
    List<Write> batch(Incarnation partition, Optional<Fate> transaction) {
        SimWorld world = run.world();
        List<Write> batch = new ArrayList<>();
        for (int count = world.between(1, 3); count > 0; count--) {
            String key = "k" + world.between(0, world.chance(0.5) ? 4 : 40);
            batch.add(write(partition, key, isCompacted(partition.id()) && world.chance(0.15), transaction));
        }
        return batch;
    }

    void acknowledged(List<Write> batch, long baseOffset, int leaderEpoch) {
        for (int i = 0; i < batch.size(); i++) {
            place(batch.get(i), baseOffset + i, leaderEpoch);
            run.tally().count(Tally.Event.RECORD_ACKNOWLEDGED);
        }
    }

    private void place(Write write, long offset, int leaderEpoch) {
        if (write.offset < 0) {
            write.offset = offset;
            write.leaderEpoch = leaderEpoch;
            Write former = history(write.partition.id()).owners.put(offset, write);
            if (former != null) {
                run.fail(Invariant.R4, write + " has the offset of " + former);
            }
        } else if (write.offset != offset) {
            run.fail(Invariant.R7, write + " is also at " + offset);
        }
    }

    /** A reader of committed data has got a record. That decides a transaction whose outcome was unknown. */
    void seen(PartitionId partition, SeenRecord record) {
        Write write = writes.get(record.id());
        if (!write.key.equals(record.key()) || !Objects.equals(write.value, record.value())) {
            run.fail(Invariant.P4, "a reader gets " + record + " for " + write);
        }
        if (write.outcome() == Fate.Outcome.NOT_COMMITTED) {
            run.fail(Invariant.NO_ABORTED_READ, "a reader gets " + write);
        }
        write.transaction.ifPresent(fate -> fate.outcome = Fate.Outcome.COMMITTED);
        if (!kind(partition).equals(CombinedTopics.DEAD_LETTERS)) {
            place(write, record.offset(), record.leaderEpoch());
        }
    }

    void purges(PartitionId partition, long beforeOffset) {
        history(partition).purgedBelow = Math.max(history(partition).purgedBelow, beforeOffset);
    }

    /** The group has come back without an offset, so retention does not wait for it. */
    void hasNoOffset(String group, PartitionId partition) {
        history(partition).unprotectedGroups.add(group);
    }

    void manifestsLost(PartitionId partition) {
        history(partition).hasLostManifests = true;
    }

    /** True if the group must get each input again whose result a restore has lost, also if it was deleted since. */
    boolean isProtected(String group, PartitionId partition) {
        History history = history(partition);
        return !history.hasLostManifests
                && !history.unprotectedGroups.contains(group)
                && !isForfeited(partition.topic());
    }

    // ---- what the cluster does

    void compacts(PartitionId partition, long end) {
        history(partition).compactedBelow = Math.max(history(partition).compactedBelow, end);
        if (isCompacted(partition)) {
            run.tally().count(Tally.Event.BACKUP_COMPACTED);
        }
    }

    void metadataChanged(ClusterImage before, ClusterImage now) {
        now.remote().deletedTopics().keySet().stream()
                .filter(id -> !now.remote().isRestorable(id))
                .forEach(forfeited::add);
        before.hostedTopics().stream()
                .filter(topic -> now.hostedTopic(topic.id()).isEmpty() && !isForfeited(topic.id()))
                .flatMap(topic -> CombinedTopics.partitions(topic).stream())
                .forEach(partition -> requireTail(
                        partition, now.remote().log(partition).extent().endOffset()));
        for (TopicImage topic : now.hostedTopics()) {
            boolean isBack = kinds.putIfAbsent(topic.id(), topic.name()) != null
                    && RestoreMetadataCommandHandler.isNew(before, topic.id());
            if (before.remote().isRestorable(topic.id()) && !topic.isSealed()) {
                undeletions.merge(topic.id(), 1, Integer::sum);
                requireNewIncarnation(before, topic);
                renamedEpochs.put(topic.id(), topic.growth().renamedEpochs());
                run.tally()
                        .count(
                                before.hostedTopic(topic.id()).isPresent()
                                        ? Tally.Event.RESTORED_WHILE_SEALED
                                        : Tally.Event.RESTORED_FROM_UPLOADS);
            }
            for (PartitionId partition : CombinedTopics.partitions(topic)) {
                RemoteExtent extent = now.remote().log(partition).extent();
                long end = extent.endOffset();
                int epoch = now.hostedPartition(partition).orElseThrow().leaderEpoch();
                if (isBack) {
                    requireUploads(partition, end);

                    cut(partition, new Cut(epoch, end));
                    restoredFrom(partition, extent.startOffset());
                } else if (end > history(partition).uploadedEnd) {
                    run.tally().count(Tally.Event.UPLOAD_COMMITTED);
                }
                expire(topic, partition, now.remote().log(partition).extent().startOffset());
                history(partition).uploadedEnd = end;
                history(partition).leaderEpoch = epoch;
            }
        }
    }

    private void restoredFrom(PartitionId partition, long start) {
        if (start < start(partition)) {
            run.tally().count(Tally.Event.DELETED_RECORDS_RESTORED);
            history(partition).start = start;
        }
    }

    /** A restore gives a new incarnation. It never takes the name of another topic. */
    private void requireNewIncarnation(ClusterImage before, TopicImage restored) {
        if (restored.incarnation()
                <= before.remote()
                        .deletedTopics()
                        .get(restored.id())
                        .topic()
                        .growth()
                        .incarnation()) {
            run.fail(Invariant.DELETION_LOSES_NOTHING, restored.name() + " is back in its former incarnation");
        }
        before.topic(restored.name())
                .ifPresent(holder ->
                        run.fail(Invariant.DELETION_LOSES_NOTHING, "the restore has taken " + holder.toRecord()));
    }

    /** Retention may take records only while those after them fill it. */
    private void expire(TopicImage topic, PartitionId partition, long start) {
        if (start > start(partition) && start <= history(partition).purgedBelow) {
            run.tally().count(Tally.Event.INPUT_PURGED);
            history(partition).start = start;
        }
        if (start <= start(partition) || isCompacted(partition)) {
            return;
        }
        long retainedBytes = Long.parseLong(topic.configs().getOrDefault("retention.bytes", "-1"));
        long laterCount = sent(partition).stream()
                .filter(write -> write.offset < 0 || write.offset >= start)
                .count();
        // MirrorChecker judges what a mirrored input loses.
        boolean isMirrored = topic.name().startsWith(MirrorSource.INPUT_PREFIX);
        if (!isMirrored && (retainedBytes < 0 || (laterCount + 1) * RECORD_BYTES_MAX < retainedBytes)) {
            run.fail(Invariant.KEPT_WITHIN_RETENTION, incarnation(partition) + " starts at " + start);
        }
        run.tally().count(Tally.Event.RECORDS_EXPIRED);
        history(partition).start = start;
    }

    private void requireTail(PartitionId partition, long uploadedEnd) {
        sent(partition).stream()
                .filter(write -> survives(write) && write.offset >= uploadedEnd)
                .findFirst()
                .ifPresent(write ->
                        run.fail(Invariant.DELETION_LOSES_NOTHING, "the replicas go before the upload of " + write));
    }

    private void requireUploads(PartitionId partition, long end) {
        long uploadedEnd = history(partition).uploadedEnd;
        if (Math.max(end, start(partition)) < uploadedEnd && !isForfeited(partition.topic())) {
            run.fail(
                    Invariant.UPLOADS_RESTORED,
                    incarnation(partition) + " is restored up to " + end + ", and was uploaded up to " + uploadedEnd);
        }
    }

    private void cut(PartitionId partition, Cut cut) {
        History history = history(partition);
        run.world().trace(() -> "RESTORED " + incarnation(partition) + ": " + cut);
        if (cut.leaderEpoch() <= history.leaderEpoch) {
            run.fail(
                    Invariant.R1,
                    incarnation(partition) + " continues with " + cut + " after epoch " + history.leaderEpoch);
        }
        List<Write> before = history.writes.stream().filter(this::survives).toList();
        history.cuts.add(cut);
        history.commits.clear();
        if (!before.stream().allMatch(this::survives)) {
            run.tally().count(Tally.Event.TAIL_LOST);
        }

        if (history.uploadedEnd == 0 && history.compactedBelow > cut.end()) {
            history.unfinishedEnd = cut.end();
        }
        history.compactedBelow = 0;
    }

    // ---- what follows

    Incarnation incarnation(PartitionId partition) {
        return new Incarnation(partition, history(partition).cuts.size());
    }

    /** The name that the partition's topic was created with. */
    String kind(PartitionId partition) {
        return kinds.get(partition.topic());
    }

    /** Returns true if a restore has renamed the partition's topic since this leader epoch. */
    boolean isRenamedSince(PartitionId partition, int leaderEpoch) {
        List<Integer> epochs = renamedEpochs.getOrDefault(partition.topic(), List.of());
        return partition.partition() < epochs.size() && epochs.get(partition.partition()) > leaderEpoch;
    }

    int undeletionCount(TopicId topic) {
        return undeletions.getOrDefault(topic, 0);
    }

    /** True once nothing of the topic has to come back. */
    boolean isForfeited(TopicId topic) {
        return forfeited.contains(topic);
    }

    boolean isCompacted(PartitionId partition) {
        return CombinedTopics.isCompacted(kind(partition));
    }

    Write write(int id) {
        return writes.get(id);
    }

    /** All that producers have sent to the partition. */
    List<Write> sent(PartitionId partition) {
        return history(partition).writes;
    }

    /** The committed records that neither a restore nor retention has taken. Compaction may have removed some. */
    List<Write> kept(PartitionId partition) {
        return sent(partition).stream()
                .filter(write -> write.outcome() == Fate.Outcome.COMMITTED
                        && survives(write)
                        && write.offset >= start(partition))
                .toList();
    }

    /** True if objects without a manifest may end before the newer values that compaction has kept. */
    boolean isCompactedBeyondUploads(PartitionId partition) {
        return history(partition).compactedBelow > history(partition).uploadedEnd;
    }

    /** True if the record was in no completed upload, and compaction may have removed it for one that the restore has cut off. */
    boolean isReplacedByLostRecord(Write write) {
        return write.offset < history(write.partition.id()).unfinishedEnd
                && sent(write.partition.id()).stream()
                        .anyMatch(other -> other.key.equals(write.key) && !survives(other));
    }

    /** The records below have expired. */
    long start(PartitionId partition) {
        return history(partition).start;
    }

    /** True if it was never acknowledged, or if a restore has cut it off. Purging a topic is its operator's choice, and no loss. */
    boolean isLost(Write write) {
        return write.offset < 0
                || (!survives(write) && !isForfeited(write.partition.id().topic()));
    }

    /** All records whose offsets are known, and that are not lost. */
    List<Write> acknowledged() {
        return writes.stream().filter(write -> !isLost(write)).toList();
    }

    void committed(String group, PartitionId partition, long offset) {
        history(partition).commits.put(group, offset);
    }

    /** The result makes the commits so far a promise. */
    Runnable promiseOfCommits() {
        Map<PartitionId, Map<String, Long>> then = new HashMap<>();
        histories.forEach((partition, history) -> then.put(partition, Map.copyOf(history.commits)));
        return () -> then.forEach(
                (partition, commits) -> history(partition).promisedOffsets.putAll(commits));
    }

    long promisedOffset(String group, PartitionId partition) {
        return history(partition).promisedOffsets.getOrDefault(group, 0L);
    }

    /** False for a record whose offset is not known. */
    boolean survives(Write write) {
        return write.offset >= 0 && survives(write.partition.id(), write.offset, write.leaderEpoch);
    }

    boolean survives(PartitionId partition, long offset, int leaderEpoch) {
        return history(partition).cuts.stream().allMatch(cut -> cut.spares(offset, leaderEpoch));
    }
}
