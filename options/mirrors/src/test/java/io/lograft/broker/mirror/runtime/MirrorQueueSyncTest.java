package io.lograft.broker.mirror.runtime;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.TestTasks;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.fuzz.FuzzedState;
import io.lograft.broker.mirror.MirrorOffsetSyncPhase;
import io.lograft.broker.mirror.MirroredQueueSyncPlan;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the copying of queues keeps and sends, after queues have come and gone at the source. */
final class MirrorQueueSyncTest {
    private static final PartitionId JOBS = new PartitionId(new TopicId(7, 7), 0);

    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private long timeMs;
    private long callCount;

    @Test
    void formerQueuesAndPositionsCostTheNextRoundNothing() {
        MirrorContext context = new MirrorContext(
                null,
                new MirrorTargetMetadataClient(new FuzzedState(metadata), metadata::submit),
                null,
                peers(),
                null,
                null,
                clock(),
                null);
        MirrorQueueSync sync = new MirrorQueueSync(context, "east", MirrorOffsetSyncPhase.REGULAR);

        Growth.assertNone(
                10,
                step -> {
                    timeMs += 31_000;
                    callCount = 0;
                    var starts = new TreeMap<>(Map.of(JOBS, UnfinishedQueueRecords.allFrom(step)));
                    for (String queue : List.of("lasting", "guest-" + step)) {
                        TestTasks.runInTask(
                                () -> sync.copy(queue, new MirroredQueueSyncPlan(new TreeMap<>(), starts, List.of())));
                    }
                },
                () -> Map.of("calls", callCount, "objects", ReachableObjects.count(sync, context)));
    }

    /** Its queues have not started yet. */
    private MirrorTargetClusterClient peers() {
        return (MirrorTargetClusterClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {MirrorTargetClusterClient.class},
                (proxy, method, arguments) -> {
                    callCount++;
                    return switch (method.getName()) {
                        case "prepareQueue" -> completedFuture(List.of());
                        case "queueStart" -> completedFuture(QueueAdminResult.of(QueueReports.NOT_STARTED));
                        case "resetQueue" -> completedFuture(null);
                        default -> throw new AssertionError(method.getName());
                    };
                });
    }

    private Clock clock() {
        return new Clock() {
            @Override
            public long nowMs() {
                return timeMs;
            }

            @Override
            public long wallMs() {
                return timeMs;
            }
        };
    }
}
