package io.lograft.broker.api.balance;

import io.lograft.broker.balance.BrokerReport;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.broker.service.LogDirectoryOperations;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ReportDisksResponse;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Builds this broker's report of disk usage and replica sizes for the balancer on the controller, and parses the
 * reports of other brokers. Thread-safe.
 */
public record DiskReports(LogDirectoryOperations directories, LocalReplicaDescriber replicas) {

    CompletableFuture<ReportDisksResponse> localReport() {
        List<LogDirectoryOperations.Move> moves = directories.moves().stream()
                .filter(move -> move.state() == LogDirectoryOperations.MoveState.WAITING
                        || move.state() == LogDirectoryOperations.MoveState.COPYING)
                .toList();
        return directories
                .directories()
                .thenApply(all -> ReportDisksResponse.newBuilder()
                        .setIsMovingReplica(!moves.isEmpty())
                        .addAllDisks(all.stream()
                                .filter(directory -> directory.state() != LogDirectoryOperations.State.OFFLINE)
                                .map(directory -> disk(directory, moves))
                                .toList())
                        .build());
    }

    private ReportDisksResponse.Disk disk(
            LogDirectoryOperations.Directory directory, List<LogDirectoryOperations.Move> moves) {
        long comingBytes = moves.stream()
                .filter(move -> move.to().equals(directory.path()))
                .mapToLong(move -> Math.max(0, move.totalBytes() - move.copiedBytes()))
                .sum();
        ReportDisksResponse.Disk.Builder disk = ReportDisksResponse.Disk.newBuilder()
                .setDirectoryId(directory.id())
                // Excluding the reserved space makes the usage match that of df.
                .setTotalBytes(directory.usableBytes() < 0 ? -1 : directory.totalBytes() - directory.reservedBytes())
                .setUsableBytes(directory.usableBytes() - comingBytes);
        directory.replicaBytes().forEach((partition, bytes) -> {
            ReportDisksResponse.Replica.Builder replica = disk.addReplicasBuilder()
                    .setTopicId(WireBytes.topicId(partition.topic()))
                    .setPartition(partition.partition())
                    .setSizeBytes(bytes);
            replicas.leader(partition)
                    .map(leader -> leader.traffic().rates())
                    .ifPresent(rates ->
                            replica.setWrittenRate(rates.producedBytes()).setReadRate(rates.fetchedBytes()));
        });
        return disk.build();
    }

    /** Throws IllegalArgumentException for a malformed report. */
    public static BrokerReport read(ReportDisksResponse report) {
        List<BrokerReport.Disk> disks = new ArrayList<>();
        Map<PartitionId, BrokerReport.Rates> rates = new HashMap<>();
        for (ReportDisksResponse.Disk disk : report.getDisksList()) {
            Map<PartitionId, Long> sizes = new HashMap<>();
            for (ReportDisksResponse.Replica replica : disk.getReplicasList()) {
                PartitionId partition =
                        new PartitionId(WireBytes.topicId(replica.getTopicId()), replica.getPartition());
                sizes.put(partition, replica.getSizeBytes());
                if (replica.hasWrittenRate()) {
                    rates.put(partition, new BrokerReport.Rates(replica.getWrittenRate(), replica.getReadRate()));
                }
            }
            disks.add(new BrokerReport.Disk(
                    DirectoryId.parse(disk.getDirectoryId()), disk.getTotalBytes(), disk.getUsableBytes(), sizes));
        }
        return new BrokerReport(disks, rates, report.getIsMovingReplica());
    }
}
