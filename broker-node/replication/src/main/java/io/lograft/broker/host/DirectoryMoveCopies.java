package io.lograft.broker.host;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the complete copies that moves between log directories have made in one directory. The methods may be called
 * by any thread, and do their work on the storage thread.
 */
final class DirectoryMoveCopies {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryMoveCopies.class);

    /** A change of a move's complete copy. */
    interface CopyStep {
        void run(InventoryEntry copy) throws IOException;
    }

    private final LogDirectory directory;
    private final DirectoryStorageThread storage;
    private final DeletedLogPurger purger;
    private final ReplicaDependencies.StorageFailures failures;

    DirectoryMoveCopies(
            LogDirectory directory,
            DirectoryStorageThread storage,
            DeletedLogPurger purger,
            ReplicaDependencies.StorageFailures failures) {
        this.directory = directory;
        this.storage = storage;
        this.purger = purger;
        this.failures = failures;
    }

    /** Writes the checkpoint of a complete copy. It must be durable before the metadata points to the copy. */
    CompletableFuture<Void> add(PartitionId id, TopicPartition name, ReplicaCheckpoint point) {
        return storage.write(() -> directory.copies().add(name, id.topic(), point));
    }

    /** Deletes the complete copies of these replicas. */
    void drop(Predicate<PartitionId> isUnwanted) {
        forEach(isUnwanted, this::dropCopy);
    }

    /** Runs a step on the storage thread for each complete copy of these replicas. */
    void forEach(Predicate<PartitionId> isMeant, CopyStep step) {
        storage.unlessClosed(() -> {
            try {
                for (InventoryEntry copy : directory.inventory().entries(LogFolder.State.COPY)) {
                    if (copy.id().filter(isMeant).isPresent()) {
                        step.run(copy);
                    }
                }
            } catch (IOException failed) {
                if (DiskFault.of(failed) == DiskFault.SHORTAGE) {
                    LOG.warn("{} keeps unused copies of replicas for now: {}", directory, DiskFault.describe(failed));
                } else {
                    failures.failed("copies of replicas", failed);
                }
            }
        });
    }

    private void dropCopy(InventoryEntry copy) {
        try {
            directory.copies().delete(copy);
            purger.begin();
        } catch (IOException failed) {
            failures.report(copy.id().orElseThrow(), copy.folder().partition(), failed);
        }
    }
}
