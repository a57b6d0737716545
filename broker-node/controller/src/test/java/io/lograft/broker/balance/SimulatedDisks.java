package io.lograft.broker.balance;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;

/** The disks of one simulated broker, with the bytes of each replica. */
final class SimulatedDisks {
    private final Map<DirectoryId, Long> totalBytes = new LinkedHashMap<>();
    private final Map<DirectoryId, Long> otherBytes = new HashMap<>();
    private final Map<DirectoryId, Map<PartitionId, Long>> replicas = new HashMap<>();

    SimulatedDisks(int broker, long... sizes) {
        for (long size : sizes) {
            DirectoryId id = new DirectoryId(new UUID(broker, totalBytes.size() + 1L));
            totalBytes.put(id, size);
            otherBytes.put(id, 0L);
            replicas.put(id, new TreeMap<>());
        }
    }

    List<DirectoryId> ids() {
        return List.copyOf(totalBytes.keySet());
    }

    long totalBytes(DirectoryId disk) {
        return totalBytes.get(disk);
    }

    long usedBytes(DirectoryId disk) {
        return otherBytes.get(disk)
                + replicas.get(disk).values().stream()
                        .mapToLong(Long::longValue)
                        .sum();
    }

    double share(int number) {
        return (double) usedBytes(ids().get(number)) / totalBytes(ids().get(number));
    }

    /** Adds or deletes other files until the disk is this full. */
    void fillTo(int number, double share) {
        DirectoryId disk = ids().get(number);
        otherBytes.merge(disk, (long) (share * totalBytes(disk)) - usedBytes(disk), Long::sum);
    }

    /** Where a real broker puts a replica for which the metadata name no directory. */
    DirectoryId withFewestReplicaBytes() {
        return Collections.min(ids(), Comparator.comparingLong(disk -> usedBytes(disk) - otherBytes.get(disk)));
    }

    long bytes(PartitionId partition) {
        return replicas.values().stream()
                .mapToLong(held -> held.getOrDefault(partition, 0L))
                .sum();
    }

    void put(DirectoryId disk, PartitionId partition, long bytes) {
        replicas.values().forEach(held -> held.remove(partition));
        replicas.get(disk).put(partition, bytes);
    }

    void deleteUnless(Predicate<PartitionId> isKept) {
        replicas.values().forEach(held -> held.keySet().removeIf(isKept.negate()));
    }

    List<BrokerLoadReport.Disk> report() {
        return ids().stream()
                .map(disk -> new BrokerLoadReport.Disk(
                        disk, totalBytes(disk), totalBytes(disk) - usedBytes(disk), Map.copyOf(replicas.get(disk))))
                .toList();
    }
}
