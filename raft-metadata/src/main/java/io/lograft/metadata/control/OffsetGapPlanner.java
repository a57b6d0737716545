package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Computes the ranges of offsets ({@link OffsetGaps}) that a topic skips after a restore from backup or a mirror
 * failover. The topic may have lost its newest records then, and new records must not reuse their offsets. Does no I/O.
 */
public final class OffsetGapPlanner {
    /** A topic's partitions share so many gaps. A mirror reads them as one setting, of at most 32,767 characters. */
    private static final int TOPIC_GAPS_MAX = 1_000;

    /** So many jumps use half of all schema ids. */
    private static final int SCHEMA_JUMPS_MAX = 50_000;

    private OffsetGapPlanner() {}

    /** Adds gaps after the uploaded records of a topic that is being restored. See {@link OffsetGaps#after}. */
    public static MetadataRecord.DeletedTopicRecord afterUploads(
            ClusterImage image,
            MetadataRecord.DeletedTopicRecord shape,
            ToLongFunction<PartitionId> reachedOffsets,
            int jumpCount) {

        MetadataRecord.TopicRecord topic = shape.topic();
        int keptCount = keptCount(shape.partitionCount());
        TopicGrowth growth = topic.growth().withGaps(shape.partitionCount(), partition -> {
            PartitionId id = new PartitionId(topic.id(), partition);
            long end = image.remote().log(id).extent().endOffset();
            return topic.growth().gapsOf(partition).after(end, reachedOffsets.applyAsLong(id), jumpCount, keptCount);
        });
        return shape.with(topic.with(topic.configs(), growth));
    }

    /**
     * The records that let a running topic jump from the ends of its partitions. Each leader begins a new epoch, and skips
     * its gap before that. So they must come before the record that makes the topic writable.
     */
    static List<MetadataRecord> afterEnds(
            ClusterImage image, TopicImage topic, List<Long> endOffsets, List<Long> reachedOffsets) {

        int keptCount = keptCount(endOffsets.size());
        int jumpCount = image.remote().copyRestore().laterJumpCount();
        TopicGrowth growth = topic.growth()
                .withGaps(
                        endOffsets.size(),
                        partition -> topic.growth()
                                .gapsOf(partition)
                                .after(endOffsets.get(partition), reachedOffsets.get(partition), jumpCount, keptCount));
        List<MetadataRecord> records =
                new ArrayList<>(List.of(topic.withGrowth(growth).toRecord()));
        for (PartitionImage partition : topic.partitions()) {
            if (partition.hasLeader()) {
                PartitionChangeBuilder draft = new PartitionChangeBuilder(topic, partition);
                draft.electLeader(new BrokerId(partition.leader()));
                records.add(draft.buildWithNewEpoch().toRecord(topic.id()));
            }
        }
        return records;
    }

    /**
     * Returns how many jumps the offsets have made between two states of a cluster, whatever has caused them. That is the
     * highest count of any partition.
     */
    public static int jumpsBetween(ClusterImage earlier, ClusterImage later) {
        Map<PartitionId, OffsetGaps> known = allGaps(earlier);
        return allGaps(later).entrySet().stream()
                .mapToInt(partition -> partition
                        .getValue()
                        .jumpCountAbove(known.getOrDefault(partition.getKey(), OffsetGaps.NONE)
                                .floor()))
                .max()
                .orElse(0);
    }

    /**
     * Returns how far schema ids jump in a restore of copied files whose offsets make so many jumps. Each lost jump may have
     * been a failover, in which schema ids jump once more for each gap that a topic had.
     */
    public static int schemaJumpCount(ClusterImage copy, int jumpCount) {
        int gapCount = allGaps(copy).values().stream()
                .mapToInt(gaps -> gaps.bounds().size() / 2)
                .max()
                .orElse(0);
        return Math.clamp((long) jumpCount * (gapCount + jumpCount), 0, SCHEMA_JUMPS_MAX);
    }

    private static Map<PartitionId, OffsetGaps> allGaps(ClusterImage image) {
        Map<PartitionId, OffsetGaps> gaps = new TreeMap<>();
        Stream.concat(
                        image.remote().deletedTopics().values().stream().map(MetadataRecord.DeletedTopicRecord::topic),
                        image.hostedTopics().stream().map(TopicImage::toRecord))
                .forEach(topic -> {
                    for (int partition = 0;
                            partition < topic.growth().offsetGaps().size();
                            partition++) {
                        gaps.put(
                                new PartitionId(topic.id(), partition),
                                topic.growth().gapsOf(partition));
                    }
                });
        return gaps;
    }

    static int keptCount(int partitionCount) {
        return TOPIC_GAPS_MAX / partitionCount;
    }
}
