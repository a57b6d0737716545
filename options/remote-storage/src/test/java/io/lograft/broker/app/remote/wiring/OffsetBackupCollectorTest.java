package io.lograft.broker.app.remote.wiring;

import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.coordinator.CoordinatorRuntime.Snapshot;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupOffsetsSummary;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.OffsetCommitTransactionId;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.queue.store.QueueStateShard;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.point.RestorePointBuilder.PendingTransaction;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RestoreStep;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A queue or a group has finished 12 records, of which 8 are uploaded. */
final class OffsetBackupCollectorTest {
    private final TieredBroker broker =
            new TieredBroker("remote.storage.enable=true", "remote.upload.interval.ms=1000");
    private final OffsetBackupCollector collector =
            new OffsetBackupCollector(() -> completedFuture(List.of()), broker::image);
    private int firstEpoch;

    @BeforeEach
    void write() {
        broker.write(8);
        broker.pass(4_000);
        broker.write(4);
        firstEpoch = leaderEpoch();
    }

    private int leaderEpoch() {
        return broker.image().partition(ORDERS).orElseThrow().leaderEpoch();
    }

    private long saved(int lastEpoch) {
        var shard = new Snapshot<>(
                0,
                0,
                List.of(new QueueStateShard.Start(
                        "jobs", ORDERS, UnfinishedQueueRecords.allFrom(12), OptionalInt.empty(), lastEpoch)));
        return collector.ofQueues(shard).offsets().getFirst().offset();
    }

    private long savedOfGroup(int lastEpoch) {
        var offset = new CommittedOffset(12, lastEpoch, "", 0, 0, leaderEpoch());
        var group = new GroupOffsetsSummary("billing", 0, Map.of(ORDERS, offset), List.of());
        return collector
                .ofGroups(new Snapshot<>(0, 0, List.of(group)))
                .offsets()
                .getFirst()
                .offset();
    }

    private Set<PendingTransaction> awaited() {
        var sent = new GroupOverview.Pending(new OffsetCommitTransactionId(7, 0, 3), 0, List.of(ORDERS));
        var shard = new Snapshot<>(0, 0, List.of(new GroupOffsetsSummary("billing", 0, Map.of(), List.of(sent))));
        return collector.ofGroups(shard).pending();
    }

    @Test
    void aTransactionIsAwaitedOnlyIfItHasSentOffsetsOfATopicThatUploads() {
        assertThat(awaited()).containsExactly(new PendingTransaction(7, 3));

        broker.alter("remote.log.copy.disable=true");

        assertThat(awaited()).isEmpty();
    }

    @Test
    void anOffsetBeyondTheUploadsIsSavedAsItIs() {
        assertThat(saved(firstEpoch)).isEqualTo(12);
    }

    @Test
    void theOffsetInADeletedTopicIsSavedAsItsRestoreWillLeaveIt() {
        broker.deleteTopic();

        assertThat(saved(firstEpoch)).isEqualTo(8);
    }

    @Test
    void anOffsetFromBeforeARestoreSkipsNoNewRecord() {
        broker.deleteTopic();
        broker.submit(
                new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(ORDERS.topic(), 0, "", 0, false)));

        assertThat(saved(firstEpoch)).isEqualTo(8);
        assertThat(saved(leaderEpoch())).isEqualTo(12);
    }

    @Test
    void aCommitThatArrivesAfterARestoreStandsOnlyForTheRecordsOfItsEpoch() {
        broker.deleteTopic();
        broker.submit(
                new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(ORDERS.topic(), 0, "", 0, false)));

        assertThat(savedOfGroup(firstEpoch)).isEqualTo(8);
        assertThat(savedOfGroup(leaderEpoch())).isEqualTo(12);
        assertThat(savedOfGroup(-1)).isEqualTo(12);
    }
}
