package io.lograft.broker.app.remote.wiring;

import io.lograft.broker.coordinator.CoordinatorRuntime.Snapshot;
import io.lograft.broker.group.GroupOffsetsPage;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.remote.backup.CoordinatorOffsetSource;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.point.RestorePointBuilder.GroupRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Collects the positions for a restore point, with one page of the groups' offsets at a time. Thread-safe. */
public record PagedOffsetCollector(GroupCoordinatorRuntime coordinator, OffsetBackupCollector collector)
        implements CoordinatorOffsetSource {

    @Override
    public CompletableFuture<Optional<OffsetsPage>> groups(int partition, GroupRange range) {
        return coordinator
                .offsetsPage(partition, range.fromGroup(), range.bytesMax())
                .thenApply(shards -> shards.stream().findFirst().map(this::pageOf));
    }

    private OffsetsPage pageOf(Snapshot<GroupOffsetsPage> shard) {
        GroupOffsetsPage page = shard.entries().iterator().next();
        return new OffsetsPage(
                collector.ofGroups(new Snapshot<>(shard.partition(), shard.leaderEpoch(), page.groups())),
                page.nextGroup());
    }

    @Override
    public CompletableFuture<List<GroupOffsetsForBackup>> queues() {
        return collector
                .queues()
                .get()
                .thenApply(shards -> shards.stream().map(collector::ofQueues).toList());
    }
}
