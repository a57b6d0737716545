package io.lograft.broker.api.balance;

import io.lograft.broker.balance.BrokerLoadReport;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.broker.service.LogDirectoryAdminOperations;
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
public record BalancerDiskReporter(LogDirectoryAdminOperations directories, LocalReplicaDescriber replicas) {

    CompletableFuture<ReportDisksResponse> localReport() {
        List<LogDirectoryAdminOperations.Move> moves = directories.moves().stream()
                .filter(move -> move.state() == LogDirectoryAdminOperations.MoveState.WAITING
                        || move.state() == LogDirectoryAdminOperations.MoveState.COPYING)
                .toList();
        return directories
                .directories()
                .thenApply(all -> ReportDisksResponse.newBuilder()
                        .setIsMovingReplica(!moves.isEmpty())
                        .addAllDisks(all.stream()
                                .filter(directory -> directory.state() != LogDirectoryAdminOperations.State.OFFLINE)
                                .map(directory -> disk(directory, moves))
                                .toList())
                        .build());
    }

    private ReportDisksResponse.Disk disk(
            LogDirectoryAdminOperations.Directory directory, List<LogDirectoryAdminOperations.Move> moves) {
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
    public static BrokerLoadReport read(ReportDisksResponse report) {
        List<BrokerLoadReport.Disk> disks = new ArrayList<>();
        Map<PartitionId, BrokerLoadReport.Rates> rates = new HashMap<>();
        for (ReportDisksResponse.Disk disk : report.getDisksList()) {
            Map<PartitionId, Long> sizes = new HashMap<>();
            for (ReportDisksResponse.Replica replica : disk.getReplicasList()) {
                PartitionId partition =
                        new PartitionId(WireBytes.topicId(replica.getTopicId()), replica.getPartition());
                sizes.put(partition, replica.getSizeBytes());
                if (replica.hasWrittenRate()) {
                    rates.put(partition, new BrokerLoadReport.Rates(replica.getWrittenRate(), replica.getReadRate()));
                }
            }
            disks.add(new BrokerLoadReport.Disk(
                    DirectoryId.parse(disk.getDirectoryId()), disk.getTotalBytes(), disk.getUsableBytes(), sizes));
        }
        return new BrokerLoadReport(disks, rates, report.getIsMovingReplica());
    }
}
