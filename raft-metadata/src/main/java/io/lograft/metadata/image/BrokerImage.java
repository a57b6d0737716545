package io.lograft.metadata.image;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.MetadataRecord.BrokerRecord;
import io.lograft.metadata.command.ReplicaHealthLevel;
import io.lograft.model.BrokerId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** The immutable metadata of a registered broker. Its fields are documented in {@link BrokerRecord}. */
public record BrokerImage(
        BrokerId id,
        long epoch,
        UUID incarnation,
        BrokerAddress address,
        BrokerDirectories directories,
        boolean fenced,
        boolean draining,
        long lastUnfencedEpoch,
        List<BrokerAddress> kafkaAddresses,
        HealingState healing) {

    static BrokerImage of(BrokerRecord record) {
        return new BrokerImage(
                record.id(),
                record.epoch(),
                record.incarnation(),
                record.address(),
                record.directories(),
                record.fenced(),
                record.draining(),
                record.lastUnfencedEpoch(),
                record.kafkaAddresses(),
                record.healing());
    }

    public BrokerRecord toRecord() {
        return new BrokerRecord(
                id,
                epoch,
                incarnation,
                address,
                directories,
                fenced,
                draining,
                lastUnfencedEpoch,
                kafkaAddresses,
                healing);
    }

    public BrokerImage withFenced() {
        return new BrokerImage(
                id,
                epoch,
                incarnation,
                address,
                directories,
                true,
                draining,
                lastUnfencedEpoch,
                kafkaAddresses,
                healing);
    }

    /** Returns the broker unfenced, with its current epoch as the last unfenced one. */
    public BrokerImage withUnfenced() {
        return new BrokerImage(
                id,
                epoch,
                incarnation,
                address,
                directories.afterUnfencing(),
                false,
                draining,
                epoch,
                kafkaAddresses,
                healing.afterBrokerReturned(directories.offlineIds()));
    }

    public BrokerImage withDirectories(BrokerDirectories changed) {
        return new BrokerImage(
                id, epoch, incarnation, address, changed, fenced, draining, lastUnfencedEpoch, kafkaAddresses, healing);
    }

    public BrokerImage withDraining() {
        return new BrokerImage(
                id, epoch, incarnation, address, directories, fenced, true, lastUnfencedEpoch, kafkaAddresses, healing);
    }

    public BrokerImage withoutDraining() {
        return new BrokerImage(
                id,
                epoch,
                incarnation,
                address,
                directories,
                fenced,
                false,
                lastUnfencedEpoch,
                kafkaAddresses,
                healing);
    }

    public BrokerImage withKafkaAddresses(List<BrokerAddress> addresses) {
        return new BrokerImage(
                id, epoch, incarnation, address, directories, fenced, draining, lastUnfencedEpoch, addresses, healing);
    }

    public BrokerImage withHealing(HealingState changed) {
        return new BrokerImage(
                id,
                epoch,
                incarnation,
                address,
                directories,
                fenced,
                draining,
                lastUnfencedEpoch,
                kafkaAddresses,
                changed);
    }

    /**
     * Returns the broker with the controller's latest observation. A stored time in the future came from a wrong clock,
     * and is replaced.
     */
    public BrokerImage observed(long timeMs, boolean isFilling, String obstacle) {
        HealingState.Observed before = healing.observed();
        Map<DirectoryId, Long> offline = new TreeMap<>();
        directories
                .offlineIds()
                .forEach(directory -> offline.put(
                        directory, Math.min(timeMs, before.offlineSinceMs().getOrDefault(directory, timeMs))));
        long downSinceMs = before.downSinceMs() == 0 ? timeMs : Math.min(timeMs, before.downSinceMs());
        return withHealing(
                healing.with(new HealingState.Observed(fenced ? downSinceMs : 0, offline, isFilling, obstacle)));
    }

    /** Returns true while the broker is being decommissioned or replaced. */
    public boolean isRetiring() {
        return healing.retirement().isPresent();
    }

    /** Returns the broker's id and epoch. */
    public BrokerRef ref() {
        return new BrokerRef(id, epoch);
    }

    public boolean isLive() {
        return !fenced;
    }

    /** Returns true if the broker may get new replicas, join ISRs and become a leader. */
    public boolean isAvailable() {
        return !fenced && !draining;
    }

    /**
     * Returns true if the broker had a controlled shutdown: it left its leaderships and ISRs first, and was then
     * fenced.
     */
    public boolean isCleanlyStopped() {
        return fenced && draining;
    }

    /**
     * Returns true if a replica in that directory can be used. An unassigned directory counts as usable, because the
     * broker chooses one.
     */
    public boolean hasDirectory(DirectoryId directory) {
        return directories.isUsable(directory);
    }

    /** Returns true if the broker's replicas in this log directory may join ISRs and become leaders. */
    public boolean isAvailable(DirectoryId directory) {
        return isAvailable() && directories.isUsable(directory) && directories.hasRoom(directory);
    }

    /** Returns true if the broker is available and not retiring, and has a directory with room and a healthy one. */
    public boolean acceptsNewReplicas() {
        return isAvailable()
                && !isRetiring()
                && directories.hasRoom(DirectoryId.UNASSIGNED)
                && isHealthy(DirectoryId.UNASSIGNED);
    }

    /** The controller's verdicts on its health. Those of a fenced broker are out of date, and do not count. */
    public List<HealthVerdict> verdicts() {
        return fenced ? List.of() : healing.verdicts();
    }

    /** How well a replica in that directory can serve. One without a directory will get the broker's best. */
    public ReplicaHealthLevel fitness(DirectoryId directory) {
        if (verdicts().isEmpty()) {
            return ReplicaHealthLevel.HEALTHY;
        }
        List<DirectoryId> places = directory.isAssigned() ? List.of(directory) : directories.usable();
        return places.stream()
                .map(this::worstVerdict)
                .min(Comparator.naturalOrder())
                .orElse(ReplicaHealthLevel.HEALTHY);
    }

    public boolean isHealthy(DirectoryId directory) {
        return fitness(directory) == ReplicaHealthLevel.HEALTHY;
    }

    private ReplicaHealthLevel worstVerdict(DirectoryId directory) {
        return verdicts().stream()
                .filter(verdict -> verdict.covers(directory))
                .map(HealthVerdict::fitness)
                .max(Comparator.naturalOrder())
                .orElse(ReplicaHealthLevel.HEALTHY);
    }
}
