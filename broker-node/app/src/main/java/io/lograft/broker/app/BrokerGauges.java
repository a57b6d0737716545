package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.ClusterAgreedClock;
import io.lograft.broker.controller.ControllerNode;
import io.lograft.broker.host.LockedLogDirectories;
import io.lograft.broker.host.LockedLogDirectory;
import io.lograft.broker.host.LogDirectoryRegistry;
import io.lograft.broker.host.LogDirectoryRepairer;
import io.lograft.broker.host.LogDirectoryScrubber;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.ratis.MetadataQuorum;
import java.io.File;
import java.nio.file.Path;

/**
 * Registers the broker's gauges for partitions, storage, metadata and the scrub (the background verification of stored
 * batches). The gauges are evaluated whenever metrics are scraped.
 */
record BrokerGauges(BrokerMetrics metrics, BrokerConfig config, BrokerSession session) {

    void ofPartitions(LocalReplicaRegistry registry) {
        metrics.register(Metric.UNDER_REPLICATED, () -> session.image().underReplicatedCount());
        metrics.register(Metric.OFFLINE, () -> session.image().offlineCount());
        metrics.register(Metric.BELOW_MINIMUM, () -> session.image().belowMinimumCount());
        metrics.register(Metric.UNCLEAN, () -> session.image().uncleanCount());
        metrics.register(Metric.REPLICAS, () -> registry.all().size());
        metrics.register(
                Metric.LEADERS,
                () -> registry.all().stream()
                        .filter(partition -> partition.view().isLeader())
                        .count());
    }

    void ofStorage(
            LocalReplicaRegistry registry,
            LockedLogDirectories storages,
            LogDirectoryRegistry hosts,
            ClusterAgreedClock clocks) {
        metrics.register(Metric.OFFLINE_DIRECTORIES, storages::offlineCount);
        metrics.register(Metric.FULL_DIRECTORIES, () -> hosts.full().size());
        metrics.register(Metric.UNCLAIMED_LOGS, hosts::unclaimedLogCount);
        for (Path directory : config.storage().directories()) {
            File disk = directory.toFile();
            metrics.register(Metric.DIRECTORY_FREE_BYTES, directory.toString(), disk::getUsableSpace);
            metrics.register(Metric.DIRECTORY_DISK_BYTES, directory.toString(), disk::getTotalSpace);
        }
        for (LockedLogDirectory storage : storages.opened()) {
            metrics.register(
                    Metric.DIRECTORY_OLDEST_OPERATION,
                    storage.toString(),
                    () -> storage.timing().oldestMs() / 1e3);
            metrics.register(
                    Metric.DIRECTORY_FSYNC,
                    storage.toString(),
                    () -> Math.max(0, storage.timing().fsyncMs()) / 1e3);
        }
        metrics.register(
                Metric.LOG_BYTES,
                () -> registry.all().stream()
                        .mapToLong(partition -> partition.log().sizeBytes())
                        .sum());
        metrics.register(
                Metric.LOG_SEGMENTS,
                () -> registry.all().stream()
                        .mapToLong(partition -> partition.log().segmentCount())
                        .sum());
        metrics.register(Metric.IS_CLOCK_SOUND, () -> clocks.isTrusted() ? 1 : 0);
    }

    void ofScrub(LogDirectoryScrubber scrub) {
        metrics.register(Metric.SCRUB_BYTES, scrub.toString(), scrub::verifiedBytes);
        metrics.register(
                Metric.SCRUB_PASS_END, scrub.toString(), () -> scrub.progress().endedMs() / 1_000.0);
    }

    void ofRepairs(LogDirectoryRepairer repairer) {
        metrics.register(Metric.SCRUB_FINDINGS, repairer.toString(), repairer::findings);
        metrics.register(Metric.SCRUB_PATCHES, repairer.toString(), repairer::patches);
        metrics.register(Metric.SCRUB_DAMAGED, repairer.toString(), repairer::damagedCount);
    }

    void ofMetadata(ControllerNode controller) {
        metrics.register(Metric.VERSION, BrokerNode.version(), () -> 1);
        metrics.register(Metric.METADATA_VERSION, () -> session.image().metadataVersion());
        metrics.register(Metric.BROKERS_NOT_LIVE, () -> session.image().missedBrokerCount());
        metrics.register(Metric.DELETIONS_PAUSED, () -> session.image().areDeletionsPaused() ? 1 : 0);
        metrics.register(Metric.METADATA_INDEX, () -> session.image().index());
        metrics.register(
                Metric.IS_CONTROLLER,
                () -> session.controller().filter(config.brokerId()::equals).isPresent() ? 1 : 0);
        metrics.register(Metric.STALLED_VOTERS, () -> controller.stalledVoters().size());
        metrics.register(Metric.SILENT_VOTERS, () -> silentVoters(controller));
        metrics.register(Metric.IS_WITHOUT_ITS_VOTE, () -> controller.note().isEmpty() ? 0 : 1);
        metrics.register(
                Metric.IS_FENCED,
                () -> session.image()
                                .broker(config.brokerId())
                                .filter(broker -> broker.isLive())
                                .isPresent()
                        ? 0
                        : 1);
    }

    /** A voter whose disk hangs stalls at first, and falls silent at the next election, whose term it cannot record. */
    private long silentVoters(ControllerNode controller) {
        return controller.quorum().filter(MetadataQuorum::isController).stream()
                .flatMap(quorum -> quorum.status().voters().stream())
                .filter(voter -> !voter.isInContact())
                .flatMap(voter -> session.image().broker(voter.broker()).stream())
                .filter(BrokerImage::isLive)
                .count();
    }
}
