package io.lograft.broker.app.storage;

import io.lograft.broker.log.LogDirectory;
import io.lograft.broker.log.io.FileStore;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logs that restored metadata do not know. A broker deletes what the metadata do not place in its directory; but
 * where the two are of different times, such a log may be the only copy of a topic that was made since the backup.
 */
public final class UnclaimedLogs {
    private static final Logger LOG = LoggerFactory.getLogger(UnclaimedLogs.class);

    private UnclaimedLogs() {}

    /** Links their files below {@code unclaimed/}, which takes no room. On the storage thread, before the broker is let in. */
    public static void keep(LogStorage storage, ClusterImage image, BrokerId self) throws IOException {
        String place = "unclaimed/" + image.index();
        for (Map.Entry<TopicPartition, TopicId> log :
                storage.directory().partitions().entrySet()) {
            boolean isClaimed = image.partition(
                            new PartitionId(log.getValue(), log.getKey().partition()))
                    .flatMap(partition -> partition.replica(self))
                    .filter(replica -> replica.directory().equals(storage.directoryId()))
                    .isPresent();
            if (!isClaimed) {
                link(storage, log.getKey().toString(), place);
            }
        }
    }

    private static void link(LogStorage storage, String name, String place) throws IOException {
        FileStore store = storage.directory().store();
        Path kept = Files.createDirectories(storage.path().resolve(place).resolve(name));
        for (String file : store.list(name)) {
            Path original = storage.path().resolve(name).resolve(file);
            if (Files.isRegularFile(original) && !LogDirectory.isLeftover(file) && !Files.exists(kept.resolve(file))) {
                Files.createLink(kept.resolve(file), original);
            }
        }
        for (String directory : List.of(place + "/" + name, place, "unclaimed", "")) {
            store.syncDirectory(directory);
        }
        LOG.warn(
                "{}: the metadata are of another time than this log, and do not know it; it is kept in {}", name, kept);
    }
}
