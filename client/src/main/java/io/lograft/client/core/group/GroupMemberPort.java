package io.lograft.client.core.group;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Everything that an SDK consumer's group membership logic ({@link GroupMemberDriver}) needs from outside: an event
 * loop, calls to the group coordinator, and notifications to the application. An implementation may be real or
 * simulated.
 *
 * <p>The callback of each coordinator call runs exactly once, in a later task of the event loop. It receives either a
 * response or a failure, and the other is null.
 */
public interface GroupMemberPort {
    /** The identity under which offsets are committed. */
    record Committer(String memberId, String instanceId, int epoch) {
        static final Committer OUTSIDER = new Committer("", "", -1);
    }

    /** Monotonic time. */
    long nowMs();

    /** Runs a task after the present one. */
    void execute(Runnable task);

    void schedule(Runnable task, long delayMs);

    /** The newest metadata of the client. */
    ClientMetadataSnapshot view();

    /** Sends a heartbeat of the protocol in which the coordinator assigns. */
    void heartbeat(String memberId, GroupMemberEffect.Send send, long timeoutMs, Consumer<GroupMemberEvent> done);

    /** Makes a call of the classic protocol. */
    void call(GroupMemberEffect.Call call, long timeoutMs, Consumer<GroupMemberEvent> done);

    /** Fetches the group's offsets; {@code needed} are the topics that the member is about to read. */
    void fetchOffsets(List<TopicId> needed, long timeoutMs, BiConsumer<FetchedGroupOffsets, Failure> done);

    /**
     * Fetches the group's offsets, but fails with BUSY while a transaction has an offset pending in one of the
     * {@code stable} partitions.
     */
    default void fetchStableOffsets(
            List<TopicId> needed,
            Set<PartitionId> stable,
            long timeoutMs,
            BiConsumer<FetchedGroupOffsets, Failure> done) {
        fetchOffsets(needed, timeoutMs, done);
    }

    /** Sends a commit; the answer has the partitions that the coordinator refused. */
    void commit(
            Committer committer,
            Map<PartitionId, OffsetCommitEntry> points,
            long timeoutMs,
            BiConsumer<Map<PartitionId, Failure>, Failure> done);

    /** Queues an assignment change for the application. */
    void addStep(ConsumerAssignmentChange step);

    /** Returns true while assignment changes wait for the application. */
    boolean hasSteps();

    /** Returns when the application's last poll ended, or {@link GroupMemberEvent.Tick#POLLING} during a poll. */
    long idleSinceMs();

    /** Publishes {@link GroupMemberCore#isStale}, before the assignment changes that follow from it. */
    void publishStale(boolean isStale);
}
