package io.lograft.broker.host;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps what a corrected start would need, until the cluster has confirmed this one. A folder may be missing, refused, or
 * another broker's, and the right one may still come back. So a log directory keeps the journals of former processes, and
 * the checkpoints of its missing logs, while a partition of its logs has no leader or waits for such a log. Owned by:
 * metadata loop.
 */
public final class UnconfirmedLogWatch {
    /** The logs of one directory at startup that are not confirmed yet. */
    private record Unconfirmed(Set<InventoryEntry> missing, Set<PartitionId> present) {}

    private final BrokerId self;
    private final LogDirectoryRegistry hosts;
    private final Map<DirectoryId, Unconfirmed> directories = new LinkedHashMap<>();

    public UnconfirmedLogWatch(BrokerId self, LogDirectoryRegistry hosts) {
        this.self = self;
        this.hosts = hosts;
    }

    /** Takes the outcome of the recovery. */
    public void recovered(Map<DirectoryId, RecoveredLogs> found) {
        found.forEach((directory, logs) -> {
            Set<PartitionId> present = new HashSet<>();
            logs.files().values().forEach(files -> files.id().ifPresent(present::add));
            directories.put(directory, new Unconfirmed(new HashSet<>(logs.missing()), present));
        });
    }

    /** Takes an image that has the losses of this start, because the broker has been unfenced. */
    public void imageChanged(ClusterImage image) {
        for (LogDirectoryRegistry.Host host : hosts.usable()) {
            Optional.ofNullable(directories.get(host.id())).ifPresent(logs -> release(host, logs, image));
        }
    }

    private void release(LogDirectoryRegistry.Host host, Unconfirmed logs, ClusterImage image) {
        logs.present().removeIf(id -> !isAwaited(id, host.id(), image));
        boolean hasGivenUp = logs.missing()
                .removeIf(log ->
                        log.id().filter(id -> isAwaited(id, host.id(), image)).isEmpty());
        if (hasGivenUp) {
            Set<InventoryEntry> left = Set.copyOf(logs.missing());
            hosts.onOne(host, storage -> storage.directory().folders().forgetMissingLogs(log -> !left.contains(log)));
        }
        if (logs.missing().isEmpty() && logs.present().isEmpty()) {
            directories.remove(host.id());
            host.replicas().recovery().deleteFormerJournalsSoon();
        }
    }

    private boolean isAwaited(PartitionId id, DirectoryId directory, ClusterImage image) {
        return image.hostedPartition(id)
                .filter(partition -> partition
                        .missingLogOf(self)
                        .map(gone -> gone.directory().equals(directory))
                        .orElseGet(() -> !partition.hasLeader()
                                && partition.replicas().contains(new ReplicaAssignment(self, directory))))
                .isPresent();
    }
}
