package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.fuzz.FuzzedState;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The broker has no replica of the new partition until the test opens it. */
final class LeaderReadinessTrackerTest {
    private static final PartitionId NEW = FuzzedBroker.TRANSACTIONS;

    private final FuzzedBroker broker = new FuzzedBroker();
    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final ManualLoop time = new ManualLoop();
    private final CompletableFuture<Void> barrier = new CompletableFuture<>();
    private final LeaderReadinessTracker leaders =
            LeaderReadinessTracker.attach(new FuzzedState(metadata), broker.registry(), () -> barrier, time.loop());

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aRequestWaitsUntilTheReplicaLeads() {
        createAt(FuzzedBroker.SELF);
        CompletableFuture<Void> wait = request();
        assertThat(wait).isNotDone();

        broker.leadTransactions();

        assertThat(wait).isCompleted();
        assertThat(request()).isCompleted();
    }

    @Test
    void aRequestForAnotherLeaderDoesNotWait() {
        createAt(FuzzedBroker.OTHER);
        assertThat(request()).isCompleted();
    }

    @Test
    void aReplicaThatNeverOpensHoldsUpOnlyTheFirstRequests() {
        createAt(FuzzedBroker.SELF);
        CompletableFuture<Void> wait = request();
        time.pass(LeaderReadinessTracker.OPENING_MS_MAX - 1);
        assertThat(wait).isNotDone();
        time.pass(1);
        assertThat(wait).isCompleted();

        time.pass(3 * LeaderReadinessTracker.OPENING_MS_MAX);
        assertThat(request()).isCompleted();
    }

    @Test
    void aPartitionThatOnlyOtherBrokersKnowYetIsAwaitedToo() {
        CompletableFuture<Void> wait = request();
        createAt(FuzzedBroker.SELF);
        barrier.complete(null);
        assertThat(wait).isNotDone();

        broker.leadTransactions();

        assertThat(wait).isCompleted();
    }

    @Test
    void aControllerThatHangsHoldsUpAnUnknownPartitionOnlyBriefly() {
        CompletableFuture<Void> wait = request();
        time.pass(LeaderReadinessTracker.REFRESH_MS_MAX);
        assertThat(wait).isCompleted();
    }

    private CompletableFuture<Void> request() {
        return leaders.whenReady(() -> List.of(NEW));
    }

    private void createAt(BrokerId leader) {
        metadata.submit(new MetadataCommand.PlaceTopic(
                new MetadataCommand.CreateTopic(
                        NEW.topic(), "new", 0, 0, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false),
                List.of(List.of(leader))));
        assertThat(metadata.image().partition(NEW)).isPresent();
    }
}
