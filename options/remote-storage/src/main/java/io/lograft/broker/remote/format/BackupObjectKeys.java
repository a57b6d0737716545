package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.ObjectStore;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Defines the kinds of cluster backup, and their keys in the object store:
 * {@code CLUSTER/backup/KIND/ORDER-TIME.backup}. The legacy offset backups ({@link #GROUPS} and {@link #QUEUES}) are
 * written for each partition of the coordinator's topic, so their keys have the partition number after {@code KIND}.
 * Within a directory, the newest backup sorts last.
 */
public enum BackupObjectKeys {
    /** The order is the metadata's index. */
    METADATA,
    /** The order is the metadata's index too. */
    SCHEMAS,
    /** Restore points. The order is the metadata's index at which the point was begun. */
    POINTS,
    /** Before metadata version 7. The order is the coordinator's leader epoch, as it is for queues. */
    GROUPS,
    QUEUES;

    private static final Pattern NAME = Pattern.compile("(.*/)0(\\d{19})-(\\d{13})\\.backup");

    /**
     * The parts of a backup's key.
     *
     * @param order comes from the quorum, so a deposed writer's late backup is not taken for the newest
     */
    public record Version(String directory, long order, long timeMs) {
        public String key() {
            return String.format(Locale.ROOT, "%s%020d-%013d.backup", directory, order, timeMs);
        }
    }

    /** The prefix of all kinds. */
    public static String ofCluster(String clusterId) {
        return clusterId + "/backup/";
    }

    public String prefix(String clusterId) {
        return ofCluster(clusterId) + name().toLowerCase(Locale.ROOT) + "/";
    }

    /** Parses a backup's key. Returns empty for any other key, such as a partial file in a directory store. */
    public static Optional<Version> parse(String key) {
        Matcher name = NAME.matcher(key);
        return name.matches()
                ? Optional.of(new Version(
                        name.group(1), Long.parseUnsignedLong(name.group(2)), Long.parseLong(name.group(3))))
                : Optional.empty();
    }

    /** The backups among these objects, in their order. */
    public static List<Version> versions(List<ObjectStore.Listed> listed) {
        return listed.stream().flatMap(object -> parse(object.key()).stream()).toList();
    }
}
