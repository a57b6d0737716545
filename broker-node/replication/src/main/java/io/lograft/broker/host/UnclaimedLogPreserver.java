package io.lograft.broker.host;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.broker.log.io.DirectoryNameTruncator;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.metadata.codec.MetadataCommandSplitter;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.control.RestoredReplicaAdopter;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * After the metadata is restored from a backup, preserves damaged logs and local logs that the restored metadata does
 * not list. A broker deletes unlisted logs after a day, but after a restore such a log may be the only copy of a topic
 * created since the backup.
 */
public final class UnclaimedLogPreserver {
    private static final Logger LOG = LoggerFactory.getLogger(UnclaimedLogPreserver.class);
    static final String FOLDER = "unclaimed";
    private static final String IS_DAMAGED = "is damaged, and may still have records that the other replicas lack";

    private UnclaimedLogPreserver() {}

    /**
     * Returns the commands that add logs to the restored metadata if they have moved here since the backup. Those logs
     * then count as claimed.
     */
    public static List<MetadataCommand> adoptions(
            Map<DirectoryId, RecoveredLogs> found, ClusterImage image, BrokerId self) {
        List<MetadataCommand> commands = new ArrayList<>();
        for (DirectoryId directory : image.broker(self)
                .filter(own -> !own.isLive())
                .map(own -> own.directories().usable())
                .orElse(List.of())) {
            List<LostReplica> moved = new ArrayList<>();
            logsOf(found, directory).forEach((id, log) -> {
                boolean hasMoved = image.hostedPartition(id)
                        .filter(partition -> RestoredReplicaAdopter.acceptsAdoption(image, partition))
                        .filter(partition -> partition
                                .replica(self)
                                .map(known -> logsOf(found, known.directory()).get(id))
                                .isEmpty())
                        .isPresent();
                boolean hasItsName = image.nameOf(id).equals(log.name().toString())
                        || SealedNames.belongsTo(log.name().topic(), id.topic());
                if (hasMoved && hasItsName) {
                    moved.add(LostReplica.withoutMissingLog(
                            id, LostReplica.Cause.DISK, log.lastEpoch(), log.logEndOffset()));
                }
            });
            Function<List<LostReplica>, MetadataCommand> command = part ->
                    new MetadataCommand.RestoreFromStorage(new RestoreStep.AdoptReplicas(self, directory, part));
            MetadataCommandSplitter.of(moved, command).stream()
                    .filter(part -> !part.isEmpty())
                    .map(command)
                    .forEach(commands::add);
        }
        return commands;
    }

    private static Map<PartitionId, PartitionLog> logsOf(Map<DirectoryId, RecoveredLogs> found, DirectoryId directory) {
        return found.containsKey(directory) ? found.get(directory).logs() : Map.of();
    }

    /**
     * Hard-links the files of unclaimed and damaged logs below {@code unclaimed/}. Runs on the storage thread, before
     * the broker is unfenced.
     */
    public static void keep(LockedLogDirectory storage, RecoveredLogs found, ClusterImage image, BrokerId self)
            throws IOException {
        keepUnclaimed(storage, found, image, self);
        String place = placeOf(image);
        Set<String> unclaimed = unclaimedIn(storage, image, self);
        Set<TopicPartition> damaged = new TreeSet<>(found.damaged());
        damaged.removeIf(name -> unclaimed.contains(name.toString()));
        // The election after a restore may choose a replica that has fewer records than a damaged one.
        for (TopicPartition name : damaged) {
            String keptName =
                    DirectoryNameTruncator.of(name.topic(), "-" + name.partition() + LogFolder.State.DAMAGED.suffix());
            link(storage, name.toString(), place, keptName, IS_DAMAGED);
        }
        for (SetAsideLogs.Log log : storage.directory().setAsideLogs().find()) {
            if (log.folder().state().awaitsReview()) {
                link(storage, log.folder().name(), place, log.folder().name(), IS_DAMAGED);
            }
        }
    }

    /**
     * Hard-links only the unclaimed logs, for a later start while deletions are paused. The pause itself keeps the logs
     * that are set aside, and links would keep their disk space after it.
     */
    public static void keepUnclaimed(LockedLogDirectory storage, RecoveredLogs found, ClusterImage image, BrokerId self)
            throws IOException {
        Set<String> unclaimed = unclaimedIn(storage, image, self);
        for (String name : unclaimed) {
            link(storage, name, placeOf(image), name, "is not in the metadata, which may have been restored");
        }
        // A first segment may still have deleted records, which an import must not bring back.
        Map<TopicPartition, Long> starts = new TreeMap<>();
        for (PartitionLog log : found.logs().values()) {
            if (log.logStartOffset() > 0 && unclaimed.contains(log.name().toString())) {
                starts.put(log.name(), log.logStartOffset());
            }
        }
        storage.directory().checkpoints().writeLogStartsIn(placeOf(image), starts);
    }

    private static String placeOf(ClusterImage image) {
        return FOLDER + "/" + image.index();
    }

    private static Set<String> unclaimedIn(LockedLogDirectory storage, ClusterImage image, BrokerId self)
            throws IOException {
        Map<String, PartitionId> logs = logsIn(storage.directory());
        logs.values()
                .removeIf(id -> image.hostedPartition(id)
                        .flatMap(partition -> partition.replica(self))
                        .filter(replica -> replica.directory().equals(storage.directoryId()))
                        .isPresent());
        return logs.keySet();
    }

    /**
     * Returns the logs by directory name. Includes complete copies from directory moves, which may be all that is left
     * of a replica.
     */
    private static Map<String, PartitionId> logsIn(LogDirectory directory) throws IOException {
        Map<String, PartitionId> logs = new TreeMap<>();
        for (LogFolder.State state : List.of(LogFolder.State.IN_USE, LogFolder.State.COPY)) {
            directory
                    .inventory()
                    .entries(state)
                    .forEach(log ->
                            log.id().ifPresent(id -> logs.put(log.folder().name(), id)));
        }
        return logs;
    }

    private static void link(LockedLogDirectory storage, String name, String place, String keptName, String reason)
            throws IOException {
        FileStore store = storage.directory().store();
        String kept = place + "/" + keptName;
        for (String directory : List.of(FOLDER, place, kept)) {
            if (!store.exists(directory)) {
                store.createDirectory(directory);
            }
        }
        List<String> files = store.list(name);
        for (String file : files) {
            if (!LogFolderFiles.isLeftover(file) && !store.isDirectory(name + "/" + file)) {
                storage.disk().link(name + "/" + file, kept + "/" + file);
            }
        }
        // A log that could not be opened still has its marks, and its newest records may be only in the journal.
        for (JournaledSegmentMark mark : JournaledSegmentMark.among(files)) {
            String journal = mark.journal().fileName();
            storage.disk().link(journal, place + "/" + journal);
        }
        for (String directory : List.of(kept, place, FOLDER, "")) {
            store.syncDirectory(directory);
        }
        LOG.warn("{}: this log {}; it is kept in {}/{}", name, reason, storage.disk(), kept);
    }
}
