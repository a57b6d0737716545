package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.model.FlushMode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The metadata loop sends the broker's heartbeats. So neither a thousand new replicas nor their disk may hold it up. */
@Tag("slow")
final class SlowCreationTest {
    private static final int PARTITIONS = 1_000;
    private static final long HEARTBEAT_MS = 500;

    private final HostFixture broker = new HostFixture();
    private final List<DesiredReplicaState> specs = IntStream.range(0, PARTITIONS)
            .mapToObj(partition -> DiskTroubleTest.spec(partition, FlushMode.COMMIT))
            .toList();
    private final AtomicInteger heartbeats = new AtomicInteger();

    @Test
    void heartbeatsContinueWhileTheDiskStalls() throws IOException {
        broker.start();
        broker.held.add("storage");
        broker.metadataLoop.scheduleEvery(HEARTBEAT_MS, heartbeats::incrementAndGet);
        long operations = broker.first.files.operations();

        configureAllInOneTask();
        broker.pass(20 * HEARTBEAT_MS);

        assertThat(heartbeats).hasValue(20);
        assertThat(broker.first.files.operations()).isEqualTo(operations);
        assertThat(specs).noneMatch(spec -> broker.registry.find(spec.id()).isPresent());
        broker.releaseThreads();
        assertThat(specs).allMatch(spec -> broker.running(spec).view().isLeader());
    }

    @Test
    void aHeartbeatThatIsDueWaitsForOneReplicaAtMost() throws IOException {
        broker.start();
        broker.held.add("storage");
        broker.metadataLoop.whileBusy(0, heartbeats::incrementAndGet);

        configureAllInOneTask();

        assertThat(heartbeats).hasValueGreaterThanOrEqualTo(PARTITIONS);
    }

    private void configureAllInOneTask() {
        broker.metadataLoop.execute(() -> specs.forEach(spec -> broker.replicas.configure(spec, broker.first.id)));
        broker.pass(0);
    }
}
