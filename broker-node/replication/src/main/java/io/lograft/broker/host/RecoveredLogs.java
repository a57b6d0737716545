package io.lograft.broker.host;

import io.lograft.broker.cluster.LostReplicaFinder;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.host.life.InactiveReplicaFiles;
import io.lograft.broker.host.life.InactiveReplicaFiles.Condition;
import io.lograft.broker.host.repair.SetAsideLogPolicy;
import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs and other partition files found in one log directory at startup.
 *
 * @param logs the logs that were opened and recovered
 * @param files the state of every partition directory, including those of the recovered logs
 * @param missing the logs that the inventory lists, but that have no folder, and the copies that do not open
 * @param copies the state of the complete copies that moves between log directories have left here
 */
public record RecoveredLogs(
        Map<PartitionId, PartitionLog> logs,
        Map<TopicPartition, InactiveReplicaFiles> files,
        Collection<InventoryEntry> missing,
        Map<PartitionId, LostReplicaFinder.LogState> copies) {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveredLogs.class);

    /** Opens every log of the directory on the round's threads; fails where the directory as a whole does. */
    static CompletableFuture<RecoveredLogs> recover(
            LogDirectory directory, LogConfig config, Clock clock, ParallelLogTaskRunner.Round round)
            throws IOException {
        RecoveredLogs found = new RecoveredLogs(
                new ConcurrentSkipListMap<>(),
                new ConcurrentSkipListMap<>(),
                new ConcurrentLinkedQueue<>(directory.inventory().missing()),
                new ConcurrentSkipListMap<>());
        List<InventoryEntry> listed = new ArrayList<>(directory.inventory().entries(LogFolder.State.IN_USE));
        listed.addAll(directory.inventory().entries(LogFolder.State.COPY));
        return ParallelLogTaskRunner.run(
                        round,
                        listed,
                        entry -> found.open(
                                entry, () -> directory.opener().openLog(entry.folder(), config, clock.wallMs())))
                .whenComplete((nothing, failure) -> {
                    if (failure != null) {
                        found.logs.values().forEach(PartitionLog::abandon);
                    }
                })
                .thenApply(nothing -> found);
    }

    /** Opens a log, and adds it or its damage. */
    void open(InventoryEntry entry, FileIoTask<PartitionLog> opening) throws IOException {
        try {
            add(entry.state(), opening.run());
        } catch (CorruptLogException corrupt) {
            LOG.error(
                    "{}: this replica is lost and will be refilled: {}",
                    entry.folder().name(),
                    corrupt.getMessage());
            addUnusable(entry, Condition.DAMAGED);
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE) {
                throw failed;
            }
            LOG.error("{}: this replica cannot be opened: {}", entry.folder().name(), DiskFault.describe(failed));
            addUnusable(entry, Condition.UNREADABLE);
        }
    }

    private void add(LogFolder.State state, PartitionLog log) {
        PartitionId id = new PartitionId(log.topicId(), log.name().partition());
        if (state == LogFolder.State.COPY) {
            copies.put(id, LostReplicaFinder.LogState.of(log));
            log.abandon();
        } else {
            logs.put(id, log);
            files.put(log.name(), new InactiveReplicaFiles(Optional.of(id), Condition.RECOVERED));
        }
    }

    private void addUnusable(InventoryEntry entry, Condition condition) {
        if (entry.state() == LogFolder.State.IN_USE) {
            files.put(entry.folder().partition(), new InactiveReplicaFiles(entry.id(), condition));
        } else if (condition == Condition.DAMAGED) {
            missing.add(entry);
        }
    }

    /** The names of the logs that are lost, also of those that do not identify their topic. */
    public List<TopicPartition> damaged() {
        return files.keySet().stream()
                .filter(name -> files.get(name).condition() == Condition.DAMAGED)
                .toList();
    }

    /** Summarizes the directory for the search for lost replicas. */
    LostReplicaFinder.Directory inventory(LockedLogDirectory storage, ClusterImage image, BrokerId self) {
        Map<PartitionId, LostReplicaFinder.LogState> states = new HashMap<>();
        logs.forEach((id, log) -> states.put(id, LostReplicaFinder.LogState.of(log)));
        states.putAll(copies);

        Set<PartitionId> damaged = guessByName(image);
        missing.forEach(entry -> entry.id().ifPresent(damaged::add));
        // A restored topic keeps its id, but its replicas are new, and get no directory before their old logs are gone.
        damaged.removeIf(id -> image.hostedPartition(id).stream()
                .flatMap(partition -> partition.replicas().stream())
                .noneMatch(replica -> replica.directory().equals(storage.directoryId())));
        files.forEach((name, found) -> {
            if (found.condition() == Condition.DAMAGED
                    || storage.directory().repairs().wasRepaired(name)) {
                found.id().ifPresent(damaged::add);
            }
        });
        // A log that is set aside has had records, so its replica is not a new one.
        ReplicaAssignment place = new ReplicaAssignment(self, storage.directoryId());
        storage.directory().setAsideLogs().known().stream()
                .filter(log -> !states.containsKey(log.id()) && SetAsideLogPolicy.isReliedOn(log, image, place))
                .forEach(log -> damaged.add(log.id()));
        Set<PartitionId> unopened = new HashSet<>();
        files.values()
                .forEach(found -> found.id().filter(id -> !logs.containsKey(id)).ifPresent(unopened::add));
        Map<PartitionId, Long> missingEnds = new HashMap<>();
        missing.forEach(entry -> entry.id()
                .ifPresent(id -> missingEnds.put(
                        id,
                        Math.max(
                                entry.offsets().recoveryPoint(), entry.offsets().highWatermark()))));
        return new LostReplicaFinder.Directory(
                storage.directoryId(),
                storage.startupState(),
                states,
                damaged,
                unopened,
                missingEnds,
                storage.arrivedLogs().ids());
    }

    /**
     * Returns the replicas that lost logs without a topic id may belong to. A directory has such logs until it is
     * converted to an inventory file, and if it has lost that file too.
     */
    private Set<PartitionId> guessByName(ClusterImage image) {
        Set<TopicPartition> names = new HashSet<>();
        Set<PartitionId> guessed = new HashSet<>();
        missing.stream()
                .filter(entry -> entry.id().isEmpty())
                .forEach(entry -> names.add(entry.folder().partition()));
        files.forEach((name, found) -> {
            if (found.id().isEmpty()) {
                LostReplicaFinder.byFormerName(image, name).forEach(guessed::add);
                if (found.condition() == Condition.DAMAGED) {
                    names.add(name);
                }
            }
        });
        guessed.addAll(LostReplicaFinder.byName(image, names));
        files.values().forEach(found -> found.id().ifPresent(guessed::remove));
        guessed.removeAll(copies.keySet());
        return guessed;
    }
}
