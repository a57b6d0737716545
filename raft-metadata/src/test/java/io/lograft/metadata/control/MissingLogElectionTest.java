package io.lograft.metadata.control;

import static io.lograft.metadata.control.MetadataWorld.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.PartitionWaitReason;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Elections with replicas whose brokers have not found their logs, and may find them at a later start. */
class MissingLogElectionTest {
    private static final long END = 900;

    private final MetadataWorld world = MetadataWorld.withBrokers(3);
    private PartitionId id;

    @BeforeEach
    void createTopic() {
        id = world.topic("orders", 1, 3, Map.of());
    }

    @Test
    void logsThatReturnElectALeaderCleanly() {
        world.fence(1, 2, 3);
        List.of(1, 2, 3).forEach(this::startWithoutLog);
        assertThat(waitReason()).contains(PartitionWaitReason.WAITING_FOR_MISSING_LOG);

        startWithLog(2, END);
        startWithLog(3, END);

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().lastUncleanEpoch()).isNegative();
    }

    @Test
    void aLogCountsAgainAlthoughTheMetadataNamedADeadLeaderWhenItWentMissing() {
        startWithoutLog(2);
        assertThat(partition().leader()).isEqualTo(1);
        world.fence(1, 3);

        startWithLog(2, END);

        assertThat(partition().doubtful()).contains(new BrokerId(2));
    }

    @Test
    void aLogNoLongerCountsOnceALeaderHasGoneOnWithoutIt() {
        startWithoutLog(2);
        assertThat(partition().missingLogs()).isEqualTo(ids(2));

        world.propose(world.proposal(id, 1, 3));

        assertThat(partition().missingLogs()).isEmpty();
        assertThat(partition().countsInElections(new BrokerId(2))).isFalse();
    }

    @Test
    void aLogThatReturnsCountsWithNoMoreThanItHadReported() {
        world.fence(1, 2, 3);
        world.start(1, LostReplica.withoutMissingLog(id, LostReplica.Cause.UNFLUSHED_TAIL, 0, END));
        startWithoutLog(1);

        startWithLog(1, END + 5);

        assertThat(partition().reports())
                .containsExactly(
                        new ReplicaReport(new BrokerId(1), LostReplica.Cause.UNFLUSHED_TAIL, 0, END, Optional.empty()));
    }

    @Test
    void aLogThatHadLostRecordsDoesNotBecomeWholeByGoingMissing() {
        world.fence(1, 2, 3);
        world.start(1, LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, 0, END));

        startWithoutLog(1);
        startWithLog(1, END);

        assertThat(partition().doubtful()).isEmpty();
    }

    @Test
    void noLogThatHasLostUnflushedRecordsLeadsByItselfWhileAWholeOneIsMissing() {
        id = world.topic("clicks", 1, 3, Map.of("flush.mode", "os"));
        world.fence(1, 2, 3);
        startWithoutLog(1);
        for (int broker : List.of(2, 3)) {
            world.start(broker, LostReplica.withoutMissingLog(id, LostReplica.Cause.UNFLUSHED_TAIL, 0, END - 5));
        }
        assertThat(partition().hasLeader()).isFalse();

        startWithLog(1, END);

        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().lastUncleanEpoch()).isNegative();
    }

    @Test
    void theAssignmentFollowsAMovedLog() {
        DirectoryId other = MetadataWorld.directory(20);
        MetadataCommand command = new MetadataCommand.UnfenceBroker(
                registerWith(2, other),
                List.of(new LostReplica(id, LostReplica.Cause.RESTART, 0, END, Optional.empty(), Optional.of(other))));

        world.submit(MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(command)));

        assertThat(partition().replica(new BrokerId(2)).orElseThrow().directory())
                .isEqualTo(other);
    }

    private BrokerRef registerWith(int broker, DirectoryId directory) {
        world.submit(MetadataWorld.registration(broker, "test-cluster", directory, true));
        return world.ref(broker);
    }

    private void startWithoutLog(int broker) {
        world.start(
                broker,
                new LostReplica(
                        id,
                        LostReplica.Cause.DISK,
                        -1,
                        0,
                        Optional.of(new LostReplica.Missing(false, false)),
                        Optional.empty()));
    }

    private void startWithLog(int broker, long logEndOffset) {
        world.start(broker, LostReplica.withoutMissingLog(id, LostReplica.Cause.RESTART, 0, logEndOffset));
    }

    private Optional<PartitionWaitReason> waitReason() {
        return PartitionWaitTracker.reasonOf(
                world.image(), world.topic("orders").orElseThrow(), partition());
    }

    private PartitionImage partition() {
        return world.partition(id);
    }
}
