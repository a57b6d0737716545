package io.lograft.broker.group.sim;

import io.lograft.client.ConsumerOptions;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.group.ConsumerAssignmentChange;
import io.lograft.client.core.group.GroupMemberDriver;
import io.lograft.client.core.group.GroupMemberEvent;
import io.lograft.client.core.group.GroupMemberSettings;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.client.core.group.PollSizer;
import io.lograft.client.core.group.TopicSubscription;
import io.lograft.model.PartitionId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A process with an SDK consumer whose handler takes time. It polls, handles the records one after another, and polls
 * again. Rebalances and automatic commits happen only inside a poll, as they do in the SDK.
 */
final class SimSlowConsumer extends SimSdkPort {
    private static final long EMPTY_POLL_MS = 200;
    private static final long COMMIT_TIMEOUT_MS = 15_000;
    private static final long AUTO_COMMIT_MS =
            ConsumerOptions.defaults().autoCommit().toMillis();

    private final SimBacklog backlog;
    private final int pollRecordsMax;
    private final PollSizer pollSizer;
    private final ClientMetadataSnapshot view;
    private final GroupMemberDriver member;
    private final ArrayDeque<ConsumerAssignmentChange> steps = new ArrayDeque<>();
    private final TreeMap<PartitionId, Long> positions = new TreeMap<>();

    private long idleSinceMs = GroupMemberEvent.Tick.POLLING;
    private long commitDueMs;
    private boolean isStale;
    private boolean isClosing;

    SimSlowConsumer(
            SimProcess process,
            GroupMemberSettings settings,
            SimBacklog backlog,
            int pollRecordsMax,
            PollSizer pollSizer) {
        super(process, settings);
        this.backlog = backlog;
        this.pollRecordsMax = pollRecordsMax;
        this.pollSizer = pollSizer;
        this.view = viewOf(process.partitionCount());
        this.member = new GroupMemberDriver(settings, membership, this);
    }

    void start() {
        member.viewChanged(view);
        member.subscribe(TopicSubscription.toTopics(List.of(SimTopic.NAME)));
        poll();
    }

    /** Closes the consumer after the records of its current poll. */
    void stop() {
        isClosing = true;
    }

    private void poll() {
        int recordsMax = Math.min(pollRecordsMax, pollSizer.pollStarted(nowMs()));
        idleSinceMs = GroupMemberEvent.Tick.POLLING;
        if (isStale) {
            member.pollsAgain();
        }
        switch (steps.poll()) {
            case ConsumerAssignmentChange.Assigned assigned -> {
                assigned.partitions()
                        .values()
                        .forEach(start -> positions.put(
                                start.id(),
                                start.committed() == null
                                        ? 0
                                        : start.committed().offset()));
                poll();
            }
            case ConsumerAssignmentChange.Revoked revoked ->
                commit(revoked.partitions(), () -> {
                    positions.keySet().removeAll(revoked.partitions());
                    member.acknowledgeRevocation(revoked);
                    poll();
                });
            case ConsumerAssignmentChange.Lost lost -> {
                positions.keySet().removeAll(lost.partitions());
                member.acknowledgeLoss(lost);
                poll();
            }
            case ConsumerAssignmentChange.Failed failed ->
                GroupChecker.that(false, process.name() + " fails: " + failed.failure());
            case null -> readOrClose(recordsMax);
            default -> throw new IllegalStateException("an unknown change of the assignment");
        }
    }

    private void readOrClose(int recordsMax) {
        if (isClosing) {
            commit(positions.keySet(), () -> member.unsubscribe(() -> process.die("stopped")));
            return;
        }
        if (nowMs() >= commitDueMs) {
            commitDueMs = nowMs() + AUTO_COMMIT_MS;
            commit(positions.keySet(), () -> {});
        }
        ArrayDeque<SimBacklog.Entry> records = new ArrayDeque<>();
        for (Map.Entry<PartitionId, Long> position : positions.entrySet()) {
            while (records.size() < recordsMax && position.getValue() < backlog.end()) {
                records.add(new SimBacklog.Entry(position.getKey().partition(), position.getValue()));
                position.setValue(position.getValue() + 1);
            }
        }
        if (records.isEmpty()) {
            process.after(EMPTY_POLL_MS, this::poll);
            return;
        }
        pollSizer.pollEnded(records.size(), nowMs());
        idleSinceMs = nowMs();
        handle(records);
    }

    private void handle(ArrayDeque<SimBacklog.Entry> records) {
        SimBacklog.Entry record = records.poll();
        if (record == null) {
            poll();
            return;
        }
        process.after(backlog.nextHandlerMs(), () -> {
            backlog.handled(record);
            handle(records);
        });
    }

    private void commit(Set<PartitionId> partitions, Runnable then) {
        Map<PartitionId, OffsetCommitEntry> points = new TreeMap<>();
        positions.forEach((partition, position) -> {
            if (partitions.contains(partition) && position > backlog.committed(partition.partition())) {
                points.put(partition, new OffsetCommitEntry(position, 0, "", false));
            }
        });
        if (points.isEmpty()) {
            then.run();
        } else {
            member.commit(points, COMMIT_TIMEOUT_MS, failure -> execute(then));
        }
    }

    @Override
    public ClientMetadataSnapshot view() {
        return view;
    }

    @Override
    public void addStep(ConsumerAssignmentChange step) {
        steps.add(step);
    }

    @Override
    public boolean hasSteps() {
        return !steps.isEmpty();
    }

    @Override
    public long idleSinceMs() {
        return idleSinceMs;
    }

    @Override
    public void publishStale(boolean isStaleNow) {
        isStale = isStaleNow;
    }
}
