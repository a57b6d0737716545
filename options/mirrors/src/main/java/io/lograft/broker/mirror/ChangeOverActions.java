package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * What a {@link MirrorChangeOver} and its undo do with the source and with this cluster. Each method waits for its
 * result, and throws {@link RequestFailedException} if it fails.
 */
public interface ChangeOverActions {
    /**
     * The source's selected topics, compared with those here.
     *
     * @param copied those that the mirror copies or would create
     * @param skipped the others that the operator may expect here, each with its reason
     * @param notes sentences about the copied ones
     * @param deleted the mirrored topics that the source no longer has
     */
    record SyncedTopics(
            List<String> copied, SortedMap<String, String> skipped, List<String> notes, List<String> deleted) {}

    /** {@code isCurrent} is true if every live broker has answered from the newest metadata. */
    record Progress(List<CopyStatus> copies, boolean isCurrent) {}

    /** Whether a topic of the source takes records. */
    enum Access {
        WRITABLE,
        READ_ONLY,
        /** The source is a Kafka, or lacks the topic, or mirrors it, which the setting does not stop. */
        NOT_SETTABLE,
        /** The source does not show the topic's settings. */
        UNKNOWN
    }

    record SourceEnds(SortedMap<TopicPartition, Long> stableOffsets, SortedMap<TopicPartition, Long> highWatermarks) {}

    /**
     * The result of the last copy of the groups' offsets.
     *
     * @param blockedReason why no offsets were committed; empty if they were
     * @param refusals why the offsets of single groups were not committed
     */
    record CopiedOffsets(
            Optional<String> blockedReason, Set<String> groups, Map<String, String> refusals, List<String> notes) {}

    /** Returns metadata that include every change that {@link #submit} has made. */
    ClusterImage image();

    long nowMs();

    long wallMs();

    void sleep(long ms);

    /** Tells the operator what the change-over waits for now. */
    void showWait(String reason);

    /** Submits the change, and throws if it is refused. */
    void submit(MirrorChange change);

    /** Creates the source's new topics and partitions here. */
    SyncedTopics syncTopics();

    /** Collects the mirroring progress from this cluster's leaders. */
    Progress progress();

    /** Asks the source whether its topics take records. */
    SortedMap<String, Access> sourceAccess(SortedSet<String> topics);

    /** Sets or removes {@code read.only} at the source. Returns the permanent refusals, such as for a missing ACL. */
    SortedMap<String, String> setReadOnly(SortedSet<String> topics, boolean isReadOnly);

    SourceEnds sourceEnds(SortedSet<String> topics);

    /** Copies the groups' offsets for these topics. */
    CopiedOffsets copyOffsets(SortedSet<String> topics);

    /** Asks where these topics start here. */
    SortedMap<TopicPartition, Long> localStarts(SortedSet<String> topics);

    /** Asks where the groups here stand in these topics. */
    MirrorLocalOffsets localGroups(SortedSet<String> topics);

    /** Commits these offsets for a group without members, except where it has committed in this cluster. */
    void rewind(String group, SortedMap<TopicPartition, Long> offsets);

    /** Compares the clusters for these topics, or for all if there are none. It gives up on the source after the time. */
    List<MirrorFinding> check(List<String> topics, Map<String, String> refusedGroups, long limitMs);

    /** Returns what the mirror found when it last compared the clusters by itself, or empty if that is not known. */
    Optional<List<MirrorFinding>> lastFindings();

    /** Keeps this cluster's registry from giving ids, until an operator ends that. They then jump so many times. */
    void pauseSchemaIds(int jumpCount);

    /** Lets the ids of new schemas jump so many times. */
    void skipSchemaIds(int jumpCount);
}
