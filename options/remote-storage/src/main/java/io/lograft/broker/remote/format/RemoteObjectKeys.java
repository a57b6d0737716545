package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.DirectoryObjectStore;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds and parses the object keys that a partition's leader writes to remote storage:
 * {@code CLUSTER/TOPIC-ID/PARTITION/NUMBER-EPOCH-RANDOM.KIND}. {@code NUMBER} is the base offset for a data object or a
 * page (a list of data objects), and the version number (generation) for the partition's manifest. A key is never
 * reused for other content.
 *
 * @param prefix see {@link #ofPartition}
 */
public record RemoteObjectKeys(String prefix, int leaderEpoch) {
    public static final String OBJECT = ".log";
    public static final String PAGE = ".page";

    /** Ends the random part of the key of a trimmed object. */
    private static final String TRIMMED_MARK = "c0ffffff";

    /** Ends the random part of the key of an object that was uploaded while the one before it was on its way. */
    private static final String AHEAD_MARK = "a0ffffff";

    public static final String MANIFEST = ".manifest";

    private static final Pattern NAME =
            Pattern.compile("(?:.*/)?0(\\d{19})-(\\d{10})-\\p{XDigit}{16}(\\.log|\\.page|\\.manifest)(\\.part)?");

    /**
     * The parts of a key's last element.
     *
     * @param kind {@link #OBJECT}, {@link #PAGE} or {@link #MANIFEST}
     * @param isWhole false for the remains of a write to a directory
     */
    public record Name(long number, long leaderEpoch, String kind, boolean isWhole) {}

    /** The id of the cluster keeps apart the clusters that share a bucket, so none deletes another's objects. */
    public static String ofTopic(String clusterId, TopicId topic) {
        return clusterId + "/" + topic + "/";
    }

    public static String ofPartition(String clusterId, PartitionId partition) {
        return ofTopic(clusterId, partition.topic()) + partition.partition() + "/";
    }

    /** Returns the {@link #prefix} of a partition's key. */
    public static String prefixOf(String key) {
        return key.substring(0, key.lastIndexOf('/') + 1);
    }

    /** Returns true if the key belongs to this partition, in any cluster. */
    public static boolean isOfPartition(String key, PartitionId partition) {
        return key.contains(ofPartition("", partition));
    }

    /** Returns a text that sorts just before a partition's keys with this number, and after those with lower ones. */
    public static String before(String partitionPrefix, long number) {
        return String.format(Locale.ROOT, "%s%020d", partitionPrefix, number);
    }

    /** Returns a text that sorts after all keys of a partition, and before those of the next. */
    public static String afterAll(String partitionPrefix) {
        return partitionPrefix + "~";
    }

    /** Parses an object key, or returns empty if it does not have the format that partition leaders write. */
    public static Optional<Name> parse(String key) {
        Matcher name = NAME.matcher(key);
        return name.matches()
                ? Optional.of(new Name(
                        Long.parseUnsignedLong(name.group(1)),
                        Long.parseLong(name.group(2)),
                        name.group(3),
                        name.group(4) == null))
                : Optional.empty();
    }

    public String key(String kind, long number, long random) {
        return String.format(Locale.ROOT, "%s%020d-%010d-%016x%s", prefix, number, leaderEpoch, random, kind);
    }

    /** Returns the key that an unfinished write to a directory will have, or any other key as it is. */
    public static String whole(String key) {
        String suffix = DirectoryObjectStore.UNFINISHED_SUFFIX;
        return key.endsWith(suffix) ? key.substring(0, key.length() - suffix.length()) : key;
    }

    /** Returns the key for the copy of an object without its expired records. */
    public String trimmedKey(long baseOffset, long random) {
        return key(OBJECT, baseOffset, random << Integer.SIZE | Long.parseLong(TRIMMED_MARK, 16));
    }

    /** Returns true for a {@link #trimmedKey}. Such an object may have a later leader epoch than the objects after it. */
    public static boolean isTrimmed(String key) {
        return key.endsWith(TRIMMED_MARK + OBJECT);
    }

    /** Returns the key for an object whose upload begins before the object in front of it is stored. */
    public String aheadKey(long baseOffset, long random) {
        return key(OBJECT, baseOffset, random << Integer.SIZE | Long.parseLong(AHEAD_MARK, 16));
    }

    /** Returns true for an {@link #aheadKey}. The object in front of such an object may never have been stored. */
    public static boolean isAhead(String key) {
        return key.endsWith(AHEAD_MARK + OBJECT);
    }
}
