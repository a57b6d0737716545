package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds the folders of a log directory that have a partition's log, but no running replica: logs that are set aside or archived,
 * and logs that are lost or unclaimed and still have their ordinary name. No folder may be renamed during a call.
 */
public record KeptLogFinder(FileStore store) {
    /** Topic ids are random, so more differing digits than this are another topic's id rather than damage. */
    private static final int DAMAGED_DIGITS_MAX = 8;

    /**
     * Returns the names of the partition's folders.
     *
     * @param name the partition's present name, which identifies a folder that has lost its topic id
     * @param inUse the folders of running replicas
     */
    public List<String> foldersOf(PartitionId id, String name, Set<String> inUse) throws IOException {
        Pattern archived =
                Pattern.compile(".+-" + id.partition() + "\\." + id.topic() + "\\.\\d+" + TruncatedLogArchive.SUFFIX);
        Map<String, PartitionId> setAside = new DamagedLogQuarantine(store).list();
        List<String> found = new ArrayList<>();
        for (String folder : store.list("")) {
            boolean hasItsName = folder.equals(name)
                    || id.equals(setAside.get(folder))
                    || archived.matcher(folder).matches();
            if ((hasItsName || folder.endsWith("-" + id.partition()))
                    && !inUse.contains(folder)
                    && store.isDirectory(folder)
                    && isOfTopic(folder, id.topic()).orElse(hasItsName)) {
                found.add(folder);
            }
        }
        return found;
    }

    /** Returns whether a folder's files belong to this topic, or empty if they no longer tell. */
    public Optional<Boolean> isOfTopic(String folder, TopicId topic) throws IOException {
        PartitionFiles files = new PartitionFiles(store, folder);
        try {
            Optional<PartitionFiles.Metadata> metadata = files.readMetadata();
            if (metadata.isPresent()) {
                return Optional.of(metadata.get().topicId().equals(topic));
            }
            return files.readUnverifiedTopicId()
                    .filter(found -> differingDigits(found, topic.toString()) > DAMAGED_DIGITS_MAX)
                    .map(other -> false);
        } catch (IOException failed) {
            if (DiskFault.of(failed) != DiskFault.FILE
                    && DiskFault.unreadableFile(failed).isEmpty()) {
                throw failed;
            }
            return Optional.empty();
        }
    }

    private static long differingDigits(String one, String other) {
        return IntStream.range(0, one.length())
                .filter(i -> one.charAt(i) != other.charAt(i))
                .count();
    }
}
