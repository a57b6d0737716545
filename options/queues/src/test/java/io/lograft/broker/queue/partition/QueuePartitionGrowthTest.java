package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a queue keeps and stores of a partition whose first record stays unfinished while many others are finished. */
final class QueuePartitionGrowthTest {
    private static final int RECORDS = 500;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void finishedRecordsTheirKeysAndTheirWorkersLeaveNothing(boolean isOrdered) {
        DrivenQueue queue = new DrivenQueue(DrivenQueue.policy(isOrdered, 5, 0, ""));
        queue.log.appendDelayed("late", Long.toString(2 * DrivenQueue.START_MS));

        Growth.assertNone(
                10,
                step -> {
                    queue.log.appendMany(RECORDS, number -> step + "-" + number);
                    assertThat(queue.take(DrivenQueue.sdk("lost-" + step), 10)).hasSize(10);
                    queue.pass(2L * DrivenQueue.LEASE_MS);
                    assertThat(queue.drain(DrivenQueue.sdk("worker-" + step))).hasSize(RECORDS);
                    queue.write();
                },
                () -> Map.of("objects", ReachableObjects.count(queue.core, queue.log), "stored bytes", (long)
                        queue.storedBytes()));
    }
}
