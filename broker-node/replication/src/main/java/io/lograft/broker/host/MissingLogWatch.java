package io.lograft.broker.host;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Keeps what the log directories know of their missing logs for as long as those may return, and then has them forget
 * it. Owned by: metadata loop.
 */
public final class MissingLogWatch {
    private final BrokerId self;
    private final LogDirectoryRegistry hosts;

    /** The entries that each directory still has. */
    private final Map<DirectoryId, Set<InventoryEntry>> missing = new LinkedHashMap<>();

    public MissingLogWatch(BrokerId self, LogDirectoryRegistry hosts) {
        this.self = self;
        this.hosts = hosts;
    }

    /** Takes the outcome of the recovery. */
    public void recovered(Map<DirectoryId, RecoveredLogs> found) {
        found.forEach((directory, logs) -> missing.put(directory, new HashSet<>(logs.missing())));
    }

    /** Takes an image that has the losses of this start, because the broker has been unfenced. */
    public void imageChanged(ClusterImage image) {
        for (LogDirectoryRegistry.Host host : hosts.usable()) {
            Set<InventoryEntry> awaited = missing.getOrDefault(host.id(), new HashSet<>());
            if (awaited.removeIf(log -> !mayReturn(log, host.id(), image))) {
                Set<InventoryEntry> left = Set.copyOf(awaited);
                hosts.onOne(host, storage -> storage.directory().forgetMissingLogs(log -> !left.contains(log)))
                        .thenRun(host.replicas().recovery()::deleteFormerJournalsSoon);
            }
        }
    }

    private boolean mayReturn(InventoryEntry log, DirectoryId directory, ClusterImage image) {
        return log.id()
                .flatMap(image::hostedPartition)
                .filter(partition -> partition
                        .missingLogOf(self)
                        .map(gone -> gone.directory().equals(directory))
                        .orElseGet(() -> !partition.hasLeader()
                                && partition.replicas().contains(new ReplicaAssignment(self, directory))))
                .isPresent();
    }
}
