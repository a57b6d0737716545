package io.lograft.broker.remote.format;

import io.lograft.metadata.command.MetadataRecord.CopyRestoreRecord;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a marker object in remote storage, by which a running cluster declares its data in the bucket as in use
 * until a given time: {@code CLUSTER/lease/UNTIL.BROKER.INDEX.INCARNATION.SOURCE.lease}. The name holds all the
 * information, so listing the bucket is enough.
 *
 * @param index the metadata log index that the writing broker had reached
 * @param incarnation identifies the writing broker's process, and the cluster's last restore of copied files
 * @param source the cluster that this one was restored from, or empty
 */
public record BucketLeaseKey(
        String clusterId, long untilMs, BrokerId broker, long index, String incarnation, String source) {
    private static final Pattern KEY =
            Pattern.compile("([^/]+)/lease/(\\d{1,18})\\.(\\d{1,10})\\.(\\d{1,18})\\.([^./]+)\\.([^/]*)\\.lease");

    public static String prefix(String clusterId) {
        return clusterId + "/lease/";
    }

    /** Parses a lease's key, or returns empty for any other key. */
    public static Optional<BucketLeaseKey> parse(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches() && Long.parseLong(parts.group(3)) <= Integer.MAX_VALUE
                ? Optional.of(new BucketLeaseKey(
                        parts.group(1),
                        Long.parseLong(parts.group(2)),
                        new BrokerId(Integer.parseInt(parts.group(3))),
                        Long.parseLong(parts.group(4)),
                        parts.group(5),
                        parts.group(6)))
                : Optional.empty();
    }

    public String key() {
        return prefix(clusterId) + untilMs + "." + broker.value() + "." + index + "." + incarnation + "." + source
                + ".lease";
    }

    /** Returns the {@code incarnation} for a lease that this broker writes. */
    public static String incarnationOf(BrokerImage broker, ClusterImage image) {
        return broker.incarnation() + identityOf(image);
    }

    private static String identityOf(ClusterImage image) {
        CopyRestoreRecord restore = image.remote().copyRestore();
        return restore.number() == 0 ? "" : "_" + HexFormat.of().toHexDigits(restore.identity());
    }

    /**
     * Returns whether another copy of this cluster wrote the lease. That is so if it has another identity, or if, according
     * to {@code image}, a different process had the writer's broker id at the lease's metadata index.
     */
    public boolean isFromClusterCopy(ClusterImage image) {
        return !incarnation.replaceFirst("^[^_]*", "").equals(identityOf(image))
                || image.broker(broker)
                        .map(known -> index >= known.epoch()
                                && !incarnationOf(known, image).equals(incarnation))
                        .orElse(index > image.index());
    }
}
