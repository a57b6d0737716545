package io.lograft.broker.host;

import io.lograft.broker.cluster.LostReplicaFinder;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.host.life.InactiveReplicaFiles;
import io.lograft.broker.host.life.InactiveReplicaFiles.Condition;
import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.move.FutureReplicas;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs and other partition files found in one log directory at startup.
 *
 * @param logs the logs that were opened and recovered
 * @param files the state of every partition directory, including those of the recovered logs
 * @param missing the names that have a checkpoint, but no partition directory
 * @param copies the replicas of which a move between log directories has left a complete copy here
 */
public record RecoveredLogs(
        Map<PartitionId, PartitionLog> logs,
        Map<TopicPartition, InactiveReplicaFiles> files,
        Set<TopicPartition> missing,
        Set<PartitionId> copies) {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveredLogs.class);

    /** Opens every log of the directory on the round's threads; fails where the directory as a whole does. */
    static CompletableFuture<RecoveredLogs> recover(
            LogDirectory directory, LogConfig config, Clock clock, ParallelLogTaskRunner.Round round)
            throws IOException {
        RecoveredLogs found = new RecoveredLogs(
                new ConcurrentSkipListMap<>(),
                new ConcurrentSkipListMap<>(),
                directory.missingPartitions(),
                new FutureReplicas(directory.store()).list().keySet());
        LogDirectory.Inventory inventory = directory.inventory();
        for (TopicPartition name : inventory.damaged()) {
            LOG.error("{}: this replica is lost: partition.metadata does not identify its topic", name);
            found.files.put(name, new InactiveReplicaFiles(Optional.empty(), Condition.DAMAGED));
        }
        inventory
                .unreadable()
                .forEach((name, failed) ->
                        found.files.put(name, new InactiveReplicaFiles(Optional.empty(), unreadable(name, failed))));
        return ParallelLogTaskRunner.run(round, inventory.topics().keySet(), name -> {
                    PartitionId id = new PartitionId(inventory.topics().get(name), name.partition());
                    Condition condition =
                            found.open(id, name, () -> directory.openPartition(name, config, clock.wallMs()));
                    found.files.put(name, new InactiveReplicaFiles(Optional.of(id), condition));
                })
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        found.logs.values().forEach(PartitionLog::abandon);
                    }
                })
                .thenApply(nothing -> found);
    }

    private Condition open(PartitionId id, TopicPartition name, FileIoTask<PartitionLog> opening) throws IOException {
        try {
            logs.put(id, opening.run());
            return Condition.RECOVERED;
        } catch (CorruptLogException corrupt) {
            LOG.error("{}: this replica is lost and will be refilled: {}", name, corrupt.getMessage());
            return Condition.DAMAGED;
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE) {
                throw failed;
            }
            return unreadable(name, failed);
        }
    }

    private static Condition unreadable(TopicPartition name, IOException failed) {
        LOG.error("{}: this replica cannot be opened: {}", name, DiskFault.describe(failed));
        return Condition.UNREADABLE;
    }

    /** The names of the logs that are lost, also of those that do not identify their topic. */
    public List<TopicPartition> damaged() {
        return files.keySet().stream()
                .filter(name -> files.get(name).condition() == Condition.DAMAGED)
                .toList();
    }

    /**
     * Summarizes the directory for the search for lost replicas. Files without a topic id count as a damaged replica of
     * the topic that now has their name.
     */
    LostReplicaFinder.Directory inventory(LockedLogDirectory storage, ClusterImage image) {
        Map<PartitionId, LostReplicaFinder.LogState> states = new HashMap<>();
        logs.forEach((id, log) -> states.put(id, LostReplicaFinder.LogState.of(log)));
        Set<PartitionId> damaged = new HashSet<>();
        Set<TopicPartition> nameless = new HashSet<>();
        files.forEach((name, found) -> {
            if (found.condition() == Condition.DAMAGED || storage.directory().wasRepaired(name)) {
                found.id().ifPresentOrElse(damaged::add, () -> nameless.add(name));
            }
        });
        damaged.addAll(LostReplicaFinder.byName(image, nameless));
        files.keySet().stream()
                .filter(name -> files.get(name).id().isEmpty())
                .flatMap(name -> LostReplicaFinder.byFormerName(image, name))
                .filter(id -> !logs.containsKey(id))
                .forEach(damaged::add);
        damaged.addAll(removedByHand(storage.directoryId(), image));
        return new LostReplicaFinder.Directory(storage.directoryId(), storage.startupState(), states, damaged);
    }

    /**
     * Returns the replicas that the metadata places in this directory, and of which only the checkpoint is left. An
     * empty log in their place must not lead, because its followers would delete their records.
     */
    private Set<PartitionId> removedByHand(DirectoryId directory, ClusterImage image) {
        Set<PartitionId> removed = new HashSet<>(LostReplicaFinder.byName(image, missing));
        removed.removeAll(copies);
        files.values().forEach(found -> found.id().ifPresent(removed::remove));
        removed.removeIf(id -> image.hostedPartition(id).orElseThrow().replicas().stream()
                .noneMatch(replica -> replica.directory().equals(directory)));
        return removed;
    }
}
