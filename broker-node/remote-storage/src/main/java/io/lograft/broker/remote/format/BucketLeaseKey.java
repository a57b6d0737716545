package io.lograft.broker.remote.format;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The object key by which a running cluster marks its data in the bucket as in use:
 * {@code CLUSTER/lease/UNTIL.BROKER.INDEX.INCARNATION.SOURCE.lease}. The key holds all information, so a listing is
 * enough to read it.
 *
 * @param index of the metadata that its writer had
 * @param incarnation of the writer's process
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

    /**
     * True if the writer belongs to another copy of this cluster. In these metadata, another process was that broker at the
     * lease's index.
     */
    public boolean isFromClusterCopy(ClusterImage image) {
        return image.broker(broker)
                .map(known -> index >= known.epoch()
                        && !known.incarnation().toString().equals(incarnation))
                .orElse(index > image.index());
    }
}
