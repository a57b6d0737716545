package io.lograft.broker.host;

import io.lograft.broker.log.DamagedLogs;
import io.lograft.broker.log.LogDirectory;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.JournalMark;
import io.lograft.broker.log.move.FutureReplicas;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logs that restored metadata do not know. A broker deletes what the metadata do not place in its directory;
 * but where the two are of different times, such a log may be the only copy of a topic that was made since the backup.
 */
public final class UnclaimedLogs {
    private static final Logger LOG = LoggerFactory.getLogger(UnclaimedLogs.class);

    private UnclaimedLogs() {}

    /**
     * Links their files below {@code unclaimed/}, which takes no room. On the storage thread, before the broker is let
     * in.
     */
    public static void keep(LogStorage storage, ClusterImage image, BrokerId self) throws IOException {
        String place = "unclaimed/" + image.index();
        // The election after a restore may choose the successor of a damaged log, however little that has copied.
        for (String damaged :
                new DamagedLogs(storage.directory().store()).list().keySet()) {
            link(storage, damaged, place);
        }
        for (Map.Entry<String, PartitionId> log : logsIn(storage.directory()).entrySet()) {
            boolean isClaimed = image.partition(log.getValue())
                    .flatMap(partition -> partition.replica(self))
                    .filter(replica -> replica.directory().equals(storage.directoryId()))
                    .isPresent();
            if (!isClaimed) {
                link(storage, log.getKey(), place);
            }
        }
    }

    /** By the names of their directories. A complete copy from another directory may be all that is left of a replica. */
    private static Map<String, PartitionId> logsIn(LogDirectory directory) throws IOException {
        Map<String, PartitionId> logs = new TreeMap<>();
        new FutureReplicas(directory.store())
                .list()
                .forEach((id, name) -> logs.put(FutureReplicas.directoryName(name, id.topic()), id));
        directory
                .partitions()
                .forEach((name, topic) -> logs.put(name.toString(), new PartitionId(topic, name.partition())));
        return logs;
    }

    private static void link(LogStorage storage, String name, String place) throws IOException {
        FileStore store = storage.directory().store();
        String kept = place + "/" + name;
        for (String directory : List.of("unclaimed", place, kept)) {
            if (!store.exists(directory)) {
                store.createDirectory(directory);
            }
        }
        List<String> files = store.list(name);
        for (String file : files) {
            if (!LogDirectory.isLeftover(file)) {
                storage.disk().link(name + "/" + file, kept + "/" + file);
            }
        }
        // A log that could not be opened still has its marks, and its newest records may be only in the journal.
        for (JournalMark mark : JournalMark.among(files)) {
            String journal = mark.journal().fileName();
            storage.disk().link(journal, place + "/" + journal);
        }
        for (String directory : List.of(kept, place, "unclaimed", "")) {
            store.syncDirectory(directory);
        }
        LOG.warn("{}: this log is not in the restored metadata; it is kept in {}/{}", name, storage.disk(), kept);
    }
}
