package io.lograft.metadata.ratis;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.RetentionSettingTable;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells which of two copies of a cluster's metadata is newer. The hash leaves out what a restore finds again by itself:
 * the brokers, producer ids, uploads, and the replicas and leaders of partitions. So copies that differ only in those
 * are equally new.
 *
 * <p>A restore gives the metadata a much higher index. While it is {@linkplain ClusterImage#isUnconfirmed unconfirmed},
 * it keeps the revision of its source in the setting {@code metadata.unconfirmed}.
 */
public record MetadataRevision(long index, long hash) {
    private static final String KEY = RetentionSettingTable.UNCONFIRMED_METADATA.key();
    private static final String OUTDATED = ":outdated";
    private static final Pattern TEXT = Pattern.compile("(\\d{1,18}):([0-9a-f]{16})(" + OUTDATED + ")?");

    /** Returns the revision of an image. Unless that is unconfirmed, it takes time in proportion to the image. */
    public static MetadataRevision of(ClusterImage image) {
        return unconfirmedIn(image)
                .orElseGet(() -> new MetadataRevision(
                        image.index(),
                        ImageDigest.hashOf(image.toRecords().stream()
                                        .filter(MetadataRevision::counts)
                                        .toList())
                                + partitionsOf(image)));
    }

    private static boolean counts(MetadataRecord record) {
        return !(record instanceof MetadataRecord.BrokerRecord
                || record instanceof MetadataRecord.ProducerIdsRecord
                || record instanceof MetadataRecord.RemoteLogRecord
                || record instanceof MetadataRecord.PartitionRecord);
    }

    private static long partitionsOf(ClusterImage image) {
        return image.hostedTopics().stream()
                .mapToLong(topic -> topic.id().low() * topic.partitions().size())
                .sum();
    }

    /** Returns the revision that waits for its confirmation, if any. A value that a user has set is newer than all. */
    public static Optional<MetadataRevision> unconfirmedIn(ClusterImage image) {
        if (!image.isUnconfirmed()) {
            return Optional.empty();
        }
        Matcher text = TEXT.matcher(image.settings(SettingsOwner.ALL_BROKERS).get(KEY));
        return Optional.of(
                text.matches()
                        ? new MetadataRevision(
                                Long.parseLong(text.group(1)), HexFormat.fromHexDigitsToLong(text.group(2)))
                        : new MetadataRevision(Long.MAX_VALUE, 0));
    }

    /** Returns true if the unconfirmed metadata is known to be older than some logs. Only an operator ends that. */
    public static boolean isOutdated(ClusterImage image) {
        return image.settings(SettingsOwner.ALL_BROKERS).getOrDefault(KEY, "").endsWith(OUTDATED);
    }

    /** Returns the settings of {@link #asUnconfirmed}, for a revision that {@link #isOutdated}. */
    public SortedMap<String, String> asOutdated() {
        SortedMap<String, String> settings = asUnconfirmed();
        settings.merge(KEY, OUTDATED, String::concat);
        return settings;
    }

    public boolean isNewerThan(MetadataRevision other) {
        return index > other.index && hash != other.hash;
    }

    /** Returns the settings that pause deletions, and make this revision wait for its confirmation. */
    public SortedMap<String, String> asUnconfirmed() {
        return new TreeMap<>(Map.of(
                KEY,
                index + ":" + HexFormat.of().toHexDigits(hash),
                RetentionSettingTable.DELETIONS_PAUSED.key(),
                "true"));
    }

    /** Returns the image with the settings of {@link #asUnconfirmed}, for a restore. */
    public ClusterImage markUnconfirmed(ClusterImage image) {
        SortedMap<String, String> settings = new TreeMap<>(image.settings(SettingsOwner.ALL_BROKERS));
        settings.putAll(asUnconfirmed());
        return image.apply(
                image.index() + 1, List.of(new MetadataRecord.SettingsRecord(SettingsOwner.ALL_BROKERS, settings)));
    }
}
