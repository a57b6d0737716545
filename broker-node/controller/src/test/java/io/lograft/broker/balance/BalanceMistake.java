package io.lograft.broker.balance;

import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.FlushMode;
import java.util.ArrayList;
import java.util.List;

/** Mistakes that other balancers have made. Each is planted between the real core and the simulated cluster. */
enum BalanceMistake {
    NONE,
    /** Reports pretend that arriving replicas are complete, so their bytes count nowhere. */
    MOVES_UNDER_WAY_ARE_NOT_COUNTED,
    /** Relief ends as soon as the disk is back at the limit that began it. */
    ONE_THRESHOLD,
    /** Every other round is that of a second planner, which takes all disks for empty. */
    TWO_PLANNERS,
    MAINTENANCE_IS_IGNORED,
    MAINTENANCE_STOPS_EVERYTHING,
    NEW_CONTROLLER_DOES_NOT_LISTEN,
    RACKS_ARE_NOT_SEEN,
    FAILURES_ARE_NOT_STORED,
    WAITS_FOR_ALL_REPORTS,
    MOVES_ARE_NEVER_REDIRECTED,
    /** A broker puts a new replica where it has the fewest bytes, however small that disk is. */
    DIRECTORIES_ARE_NOT_NAMED,
    PINS_ARE_NOT_SEEN,
    HOLDUPS_ARE_NOT_TOLD;

    /** The metadata as the core gets to see them. */
    ClusterImage shown(ClusterImage image) {
        List<MetadataRecord> changes = new ArrayList<>();
        switch (this) {
            case MAINTENANCE_IS_IGNORED ->
                image.brokers()
                        .values()
                        .forEach(broker ->
                                changes.add(broker.withHealing(broker.healing().withMaintenanceUntil(0))
                                        .toRecord()));
            case RACKS_ARE_NOT_SEEN ->
                image.settingsOwners().forEach(owner -> changes.add(new MetadataRecord.RemoveSettingsRecord(owner)));
            case PINS_ARE_NOT_SEEN ->
                image.topics()
                        .forEach(topic -> topic.partitions()
                                .forEach(one -> changes.add(new PartitionImage(
                                                one.partition(),
                                                one.replicas(),
                                                one.isr(),
                                                one.eligible(),
                                                one.reports(),
                                                one.leader(),
                                                one.leaderEpoch(),
                                                one.partitionEpoch(),
                                                one.lastUncleanEpoch(),
                                                one.reassignment(),
                                                false,
                                                FlushMode.COMMIT,
                                                EpochGap.NONE)
                                        .toRecord(topic.id()))));
            default -> {}
        }
        return image.apply(image.index() + 1, changes);
    }
}
