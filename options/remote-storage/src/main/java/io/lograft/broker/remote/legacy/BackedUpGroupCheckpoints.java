package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.RemoteFileEnvelope;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The history of one group's offsets in a backup of the legacy format. It is kept for a consumer group that writes to
 * other topics in transactions, and for a queue that writes dead letters. Such output may be uploaded long after the
 * offsets are saved. So a restore uses the newest saved offsets (checkpoint) whose output has reached remote storage.
 *
 * @param checkpoints the saved offsets, oldest first
 */
public record BackedUpGroupCheckpoints(String group, SortedSet<TopicId> outputs, List<Checkpoint> checkpoints) {
    /**
     * Offsets, and where the outputs ended shortly after they were committed.
     *
     * @param ends without the partitions that were empty
     * @param leaderEpochs of the partitions of the offsets and the ends, at that time
     */
    public record Checkpoint(
            List<BackedUpGroupOffset> offsets,
            SortedMap<PartitionId, Long> ends,
            SortedMap<PartitionId, Integer> leaderEpochs) {

        /**
         * Returns whether the selected output topics have uploaded everything that the group wrote for the input below
         * this checkpoint's offsets.
         */
        public boolean isCovered(Predicate<TopicId> topics, RestoreEpochEndOffsetLookup uploaded) {
            return ends.entrySet().stream()
                    .filter(end -> topics.test(end.getKey().topic()))
                    .allMatch(end -> endOf(end.getKey(), uploaded) >= end.getValue());
        }

        private long endOf(PartitionId partition, RestoreEpochEndOffsetLookup kept) {
            return kept.of(partition, leaderEpochs.getOrDefault(partition, Integer.MAX_VALUE));
        }
    }

    /** The newest checkpoint for which these topics have uploaded everything. */
    public Optional<Checkpoint> newestCovered(Predicate<TopicId> topics, RestoreEpochEndOffsetLookup uploaded) {
        return checkpoints.reversed().stream()
                .filter(checkpoint -> checkpoint.isCovered(topics, uploaded))
                .findFirst();
    }

    /**
     * Takes these offsets back to a checkpoint. A partition that it lacks was not read yet, and gets the offset 0. If the
     * group was reset further back afterwards, that offset counts. A queue's redrives go back too, so no record is left
     * both finished and without its letter.
     *
     * @param inputs no offset passes the records that were written after a restore of its partition
     */
    public List<BackedUpGroupOffset> rewindTo(
            Checkpoint checkpoint, List<BackedUpGroupOffset> offsets, RestoreEpochEndOffsetLookup inputs) {
        Set<PartitionId> read =
                checkpoint.offsets.stream().map(BackedUpGroupOffset::partition).collect(Collectors.toSet());
        Map<PartitionId, BackedUpGroupOffset> lowest = new LinkedHashMap<>();
        for (BackedUpGroupOffset offset : offsets) {
            PartitionId id = offset.partition();
            if (read.contains(id)) {
                lowest.put(id, offset);
            } else if (offset.isStart()) {
                lowest.put(id, BackedUpGroupOffset.atOffset(group, id, 0, ""));
            }
        }
        for (Checkpoint since : checkpoints.subList(checkpoints.lastIndexOf(checkpoint), checkpoints.size())) {
            for (BackedUpGroupOffset saved : since.offsets) {
                BackedUpGroupOffset then = saved.upTo(since.endOf(saved.partition(), inputs));
                lowest.computeIfPresent(then.partition(), (id, now) -> then.offset() < now.offset() ? then : now);
            }
        }
        return List.copyOf(lowest.values());
    }

    static BackedUpGroupCheckpoints read(DataInputStream whole) throws IOException {
        return new BackedUpGroupCheckpoints(
                RemoteFileEnvelope.readText(whole),
                new TreeSet<>(RemoteFileEnvelope.readList(whole, in -> new TopicId(in.readLong(), in.readLong()))),
                RemoteFileEnvelope.readList(
                        whole,
                        in -> new Checkpoint(
                                RemoteFileEnvelope.readList(in, BackedUpGroupOffset::read),
                                RemoteFileEnvelope.readEnds(in),
                                LegacyOffsetBackup.readEpochs(in))));
    }
}
