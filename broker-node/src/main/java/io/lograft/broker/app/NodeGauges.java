package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.ClockAgreement;
import io.lograft.broker.controller.ControllerNode;
import io.lograft.broker.host.DirectoryHosts;
import io.lograft.broker.host.LogStorages;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.MetricNames;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.ratis.MetadataQuorum;
import java.io.File;
import java.nio.file.Path;

/** Registers the metrics that are read off the parts of a broker at each scrape. */
record NodeGauges(BrokerMetrics metrics, BrokerConfig config, BrokerSession session) {

    void ofPartitions(PartitionRegistry registry) {
        metrics.gauge(
                MetricNames.UNDER_REPLICATED,
                "Partitions of the cluster whose ISR lacks a replica",
                () -> session.image().underReplicatedCount());
        metrics.gauge(
                MetricNames.OFFLINE,
                "Partitions of the cluster without a leader",
                () -> session.image().offlineCount());
        metrics.gauge(
                MetricNames.BELOW_MINIMUM,
                "Partitions of the cluster that refuse records with acks=all because too few replicas are in sync",
                () -> session.image().belowMinimumCount());
        metrics.gauge(
                MetricNames.UNCLEAN,
                "Partitions of the cluster whose current leader was elected uncleanly",
                () -> session.image().uncleanCount());
        metrics.gauge(
                MetricNames.REPLICAS,
                "Replicas in this broker",
                () -> registry.all().size());
        metrics.gauge(
                MetricNames.LEADERS,
                "Partitions led by this broker",
                () -> registry.all().stream()
                        .filter(partition -> partition.view().isLeader())
                        .count());
    }

    void ofStorage(PartitionRegistry registry, LogStorages storages, DirectoryHosts hosts, ClockAgreement clocks) {
        metrics.gauge(
                MetricNames.OFFLINE_DIRECTORIES,
                "Log directories of this broker that are configured and cannot be used",
                storages::offlineCount);
        metrics.gauge(
                MetricNames.FULL_DIRECTORIES,
                "Log directories of this broker that refuse records until there is room on their disks",
                () -> hosts.full().size());
        for (Path directory : config.storage().directories()) {
            BrokerMetrics.Label label = new BrokerMetrics.Label("directory", directory.toString());
            File disk = directory.toFile();
            metrics.gauge(
                    MetricNames.DIRECTORY_FREE_BYTES,
                    "Bytes that may still be written to the disk of a log directory",
                    label,
                    disk::getUsableSpace);
            metrics.gauge(
                    MetricNames.DIRECTORY_DISK_BYTES,
                    "Size of the disk of a log directory",
                    label,
                    disk::getTotalSpace);
        }
        metrics.gauge(
                MetricNames.LOG_BYTES,
                "Bytes in the .log files of all replicas in this broker",
                () -> registry.all().stream()
                        .mapToLong(partition -> partition.log().sizeBytes())
                        .sum());
        metrics.gauge(
                MetricNames.IS_CLOCK_SOUND,
                "1 if this broker's clock can be trusted; at 0, time-based retention pauses",
                () -> clocks.isSound() ? 1 : 0);
    }

    void ofMetadata(ControllerNode controller) {
        metrics.gauge(
                MetricNames.VERSION,
                "Always 1; the label has the broker's version",
                new BrokerMetrics.Label("version", BrokerMain.version()),
                () -> 1);
        metrics.gauge(
                MetricNames.METADATA_VERSION,
                "Metadata version of the cluster",
                () -> session.image().metadataVersion());
        metrics.gauge(
                MetricNames.BROKERS_NOT_LIVE,
                "Brokers that are down",
                () -> session.image().missedBrokerCount());
        metrics.gauge(
                MetricNames.METADATA_INDEX,
                "Index of the last metadata change applied",
                () -> session.image().index());
        metrics.gauge(
                MetricNames.IS_CONTROLLER,
                "1 if this broker is the controller",
                () -> session.controller().filter(config.brokerId()::equals).isPresent() ? 1 : 0);
        metrics.gauge(
                MetricNames.STALLED_VOTERS,
                "Voters of the metadata quorum that answer, but whose log does not advance",
                () -> controller.stalledVoters().size());
        metrics.gauge(
                MetricNames.SILENT_VOTERS,
                "Voters that do not answer the controller, though their brokers are live",
                () -> silentVoters(controller));
        metrics.gauge(
                MetricNames.IS_WITHOUT_ITS_VOTE,
                "1 if this broker has a warning about its vote in the metadata quorum (see /healthz)",
                () -> controller.note().isEmpty() ? 0 : 1);
        metrics.gauge(
                MetricNames.IS_FENCED,
                "1 if this broker is fenced",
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
