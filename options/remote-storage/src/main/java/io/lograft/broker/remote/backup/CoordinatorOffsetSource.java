package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.point.RestorePointBuilder.GroupRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads the positions for a restore point from this broker's coordinators. It omits shards that are not active. */
public interface CoordinatorOffsetSource {
    /**
     * Some of a shard's offsets. Only a first page has pending transactions, and it has those of the whole shard.
     *
     * @param nextGroup where the next page begins; empty in the last one
     */
    record OffsetsPage(GroupOffsetsForBackup shard, Optional<String> nextGroup) {}

    /** Reads a page of the groups in one partition of {@code __consumer_offsets}. */
    CompletableFuture<Optional<OffsetsPage>> groups(int partition, GroupRange range);

    CompletableFuture<List<GroupOffsetsForBackup>> queues();
}
