package io.lograft.broker.controller;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.ImageDigest;
import io.lograft.metadata.ratis.MetadataConflicts;
import io.lograft.metadata.ratis.MetadataRevision;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Collects on the controller what contradicts its metadata, and decides what follows. A voter with other metadata pauses
 * all deletions. Unconfirmed metadata is confirmed once no broker has found anything newer in its log directories.
 *
 * <p>Pure. Owned by: controller loop.
 */
final class MetadataConflictTracker {
    private static final String UNCONFIRMED = RetentionSettingTable.UNCONFIRMED_METADATA.key();

    /** What a broker has found in its log directories, compared with the unconfirmed metadata of this index. */
    record LogsReport(long unconfirmedIndex, boolean hasNewerMetadata, boolean hasUnknownLogs) {}

    private final NavigableSet<BrokerId> differing = new TreeSet<>();
    /** A report stays when its broker stops, because the log directories remain newer. */
    private final NavigableMap<BrokerId, LogsReport> reports = new TreeMap<>();

    /** Forgets everything, because the next controller compares with its own metadata. */
    void clear() {
        differing.clear();
        reports.clear();
    }

    void voterCompared(BrokerId voter, ImageDigest.Comparison comparison) {
        switch (comparison) {
            case SAME -> differing.remove(voter);
            case DIFFERENT -> differing.add(voter);
            case UNKNOWN -> {}
        }
    }

    void logsReported(BrokerId broker, LogsReport report) {
        reports.put(broker, report);
    }

    /**
     * Returns the change of settings that is due, if any.
     *
     * @param withSession the brokers that have a session
     */
    Optional<MetadataCommand> next(ClusterImage image, List<BrokerId> voters, Set<BrokerId> withSession) {
        differing.retainAll(voters);
        Optional<Long> unconfirmedIndex = MetadataRevision.unconfirmedIn(image).map(MetadataRevision::index);
        reports.values().removeIf(report -> !unconfirmedIndex.equals(Optional.of(report.unconfirmedIndex())));
        boolean hasSetting = image.settings(SettingsOwner.ALL_BROKERS).containsKey(UNCONFIRMED);
        boolean isContradicted =
                reports.values().stream().anyMatch(report -> report.hasNewerMetadata() || report.hasUnknownLogs());
        if (isContradicted && !MetadataRevision.isOutdated(image)) {
            // The next controller must know it too, even if that broker is down.
            return Optional.of(change(
                    Map.of(UNCONFIRMED, MetadataRevision.of(image).asOutdated().get(UNCONFIRMED)), Set.of()));
        }
        if (hasSetting && (!image.isUnconfirmed() || (!isContradicted && isConfirmed(image, withSession)))) {
            return Optional.of(change(Map.of(), Set.of(UNCONFIRMED)));
        }
        if (!differing.isEmpty() && !image.areDeletionsPaused()) {
            return Optional.of(change(Map.of(RetentionSettingTable.DELETIONS_PAUSED.key(), "true"), Set.of()));
        }
        return Optional.empty();
    }

    /** A broker that is down is waited for until the operator resumes the cluster without it. */
    private boolean isConfirmed(ClusterImage image, Set<BrokerId> withSession) {
        boolean isResumed = MetadataBackupRestorer.isResumed(image);
        return !withSession.isEmpty()
                && !MetadataRevision.isOutdated(image)
                && image.brokers().keySet().stream()
                        .filter(broker -> !reports.containsKey(broker))
                        .allMatch(broker -> isResumed && !withSession.contains(broker));
    }

    private static MetadataCommand change(Map<String, String> set, Set<String> remove) {
        return new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(set), new TreeSet<>(remove), false);
    }

    /** Returns true if most voters differ, so that the controller's metadata is the exception. */
    boolean isOutvoted(List<BrokerId> voters) {
        return differing.size() > voters.size() / 2;
    }

    MetadataConflicts conflicts() {
        return new MetadataConflicts(
                List.copyOf(differing),
                brokersThat(LogsReport::hasNewerMetadata),
                brokersThat(LogsReport::hasUnknownLogs));
    }

    private List<BrokerId> brokersThat(Predicate<LogsReport> condition) {
        return reports.keySet().stream()
                .filter(broker -> condition.test(reports.get(broker)))
                .toList();
    }
}
