package io.lograft.broker.sim;

import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * A machine's disks, with an account of the log of each replica on them: after a restart or a move that has to be there
 * again, unless a disk was damaged. Outlives the processes.
 */
public final class SimStorage {
    private final SimWorld world;
    private final List<SimDisk> disks;
    /** The logs; as long as no process runs, the part of them that must have survived. */
    private final Map<PartitionId, SimLog> contents = new TreeMap<>();
    /** The directory of each log that counts; another directory may have a leftover. */
    private final Map<PartitionId, DirectoryId> homes = new TreeMap<>();
    /** These logs may go at any time until they are opened again: the metadata or remote storage replace them. */
    private final Set<PartitionId> dropped = new TreeSet<>();
    /** Which replicas the disk may have lost something of, and by which loss, until the metadata know. */
    private final Map<PartitionId, Integer> losses = new TreeMap<>();

    /** Those of {@link #losses} that may be of more than a tail which was not flushed. */
    private final Set<PartitionId> lostByDisk = new TreeSet<>();

    /** Where a bit was flipped, until the log is made anew. */
    private final Map<PartitionId, String> damagedFiles = new TreeMap<>();

    /** Damaged logs that were deleted: a power cut may bring their files back, or some of them. */
    private final Set<PartitionId> deletedDamaged = new TreeSet<>();

    private int lossCount;
    private int reportedLosses;
    /** The last loss of the whole disk, until the metadata know; 0 for none. */
    private int wholeLoss;
    /** The last damage that was read, until the metadata know; 0 for none. */
    private int finding;

    SimStorage(SimWorld world, List<SimDisk> disks) {
        this.world = world;
        this.disks = disks;
    }

    public List<SimDisk> disks() {
        return disks;
    }

    SimDisk anyDisk() {
        return disks.get(world.between(0, disks.size() - 1));
    }

    boolean isPowerless() {
        for (SimDisk disk : disks) {
            if (disk.isPowerless()) {
                return true;
            }
        }
        return false;
    }

    // ---- what is in the logs

    boolean mayHaveReplicaIn(PartitionId partition, DirectoryId directory) {
        return homes.getOrDefault(partition, directory).equals(directory);
    }

    /** The metadata name another directory, which has to have the same log. */
    void moved(PartitionId partition, DirectoryId from, DirectoryId to) {
        if (to.isAssigned()) {
            homes.replace(partition, from, to);
        }
    }

    /** Null where the machine has no such log. */
    public SimLog content(PartitionId partition) {
        return contents.get(partition);
    }

    void dropped(PartitionId partition) {
        dropped.add(partition);
    }

    void deleted(PartitionId partition, DirectoryId directory) {
        if (homes.remove(partition, directory)) {
            forget(partition);
        }
    }

    private void forget(PartitionId partition) {
        contents.remove(partition);
        losses.remove(partition);
        lostByDisk.remove(partition);
        if (damagedFiles.remove(partition) != null) {
            deletedDamaged.add(partition);
        }
    }

    /** A log was recovered, opened or made, and has this in it. */
    void recovered(PartitionId partition, DirectoryId directory, SimLog found) {
        if (!mayHaveReplicaIn(partition, directory)) {
            forget(partition);
        }
        homes.put(partition, directory);
        SimLog before = contents.put(partition, found);
        String damaged = damagedFiles.get(partition);
        if (damaged != null) {
            throw new SimulationFailure("P3 broken: damage of " + damaged + " went unnoticed");
        }
        if (dropped.remove(partition) || before == null || lostByDisk.contains(partition)) {
            return;
        }
        long end = before.logEndOffset();
        if (found.logStartOffset() < before.recordedLogStartOffset()) {
            throw new SimulationFailure("P4, log start broken: " + partition + " was recovered from "
                    + found.logStartOffset() + " on, recorded was " + before.recordedLogStartOffset());
        }
        // An empty log has nothing that could be lacking; all of it may be deleted, or a start anew was under way.
        boolean hasRecords = end > found.logStartOffset() && end > before.logStartOffset();
        if (hasRecords && found.prefixHash(end) != before.prefixHash(end)) {
            throw new SimulationFailure("P1, R6 broken: " + partition + " was recovered up to " + found.logEndOffset()
                    + " and lacks or changed what was safe below " + end);
        }
    }

    /** Recovery found the log of this partition damaged. */
    void foundDamaged(PartitionId partition, DirectoryId directory) {
        if (!damagedFiles.containsKey(partition) && !deletedDamaged.contains(partition)) {
            throw new SimulationFailure("P3 broken: " + partition + " is taken for damaged, though nothing was");
        }
        homes.put(partition, directory);
        contents.remove(partition);
    }

    // ---- what the disk has lost

    /** True from the moment that the disk lost something until the metadata know. */
    boolean isLost(PartitionId partition) {
        return losses.containsKey(partition);
    }

    boolean hasLosses() {
        return !losses.isEmpty() || wholeLoss > 0 || finding > 0;
    }

    List<PartitionId> unreported() {
        return losses.keySet().stream()
                .filter(partition -> losses.get(partition) > reportedLosses)
                .toList();
    }

    /** The metadata know of the losses up to that one; the next process may report them again, or not. */
    void lossesAccepted(int upTo) {
        reportedLosses = upTo;
    }

    int lossCount() {
        return lossCount;
    }

    /** The metadata know of the losses up to that one, and the directory that they do. */
    void lossesReported(int upTo) {
        losses.values().removeIf(number -> number <= upTo);
        lostByDisk.retainAll(losses.keySet());
        wholeLoss = wholeLoss <= upTo ? 0 : wholeLoss;
        finding = finding <= upTo ? 0 : finding;
    }

    /** A read met damage: a loss like others until it is told, also where the process that met it is gone before. */
    void damageIsRead() {
        lossCount++;
        finding = lossCount;
    }

    // ---- faults

    /** The process ends. Only on a disk that says so may it take records along, and never those of {@code flush.mode=os}. */
    void processDied() {
        for (SimDisk disk : disks) {
            disk.processDied();
            if (disk.isMarkedAsBuffered()) {
                partitionsOn(disk).stream()
                        .filter(partition -> contents.containsKey(partition)
                                && contents.get(partition).flushMode() != FlushMode.OS)
                        .forEach(partition -> loseTail(partition, false));
            }
        }
    }

    /** The machine loses power and, with it, all or some of what was not forced. */
    void losePower(Supplier<Loss> loss) {
        for (SimDisk disk : disks) {
            boolean wasMarked = disk.isMarkedClean();
            // A second loss on top of damage might take away what proves that it is damage.
            disk.losePower(!damagedFiles.isEmpty() ? Loss.NONE : loss.get());
            List<PartitionId> logs =
                    partitionsOn(disk).stream().filter(contents::containsKey).toList();
            // The mark comes back where its removal is not durable yet; nothing can have been written since.
            boolean isMarked = disk.isMarkedClean()
                    && logs.stream().map(contents::get).allMatch(log -> log.flushedOffset() == log.logEndOffset());
            logs.forEach(partition -> loseTail(partition, wasMarked || isMarked));
        }
    }

    private void loseTail(PartitionId partition, boolean isAllFlushed) {
        SimLog log = contents.get(partition);
        long recordedStart = log.recordedLogStartOffset();
        log.truncateTo(log.flushedOffset());
        log.logStartRecorded(recordedStart);
        if (log.flushMode() == FlushMode.OS && !isAllFlushed) {
            losses.put(partition, ++lossCount);
        }
    }

    private List<PartitionId> partitionsOn(SimDisk disk) {
        return homes.keySet().stream()
                .filter(partition -> disks.size() == 1 || disk.hasId(homes.get(partition)))
                .toList();
    }

    /** The disk is about to be replaced, by an empty one or an old copy. */
    public void loseAllOn(SimDisk disk) {
        wholeLoss = ++lossCount;
        for (PartitionId partition : partitionsOn(disk)) {
            deleted(partition, homes.get(partition));
            losses.put(partition, lossCount);
            lostByDisk.add(partition);
        }
    }

    /** Replaces every disk with an empty one. */
    public void wipeAll() {
        for (SimDisk disk : disks) {
            loseAllOn(disk);
            disk.wipe();
        }
    }

    /** True while a log may lie on two disks; this account could not tell then whether the loss of one loses it. */
    boolean isMoving() throws IOException {
        for (SimDisk disk : disks) {
            if (disk.hasCopyOfMove()) {
                return true;
            }
        }
        return false;
    }

    boolean hasFlippedBits() {
        return !damagedFiles.isEmpty();
    }

    void flipBit(PartitionId partition, TopicPartition name) throws IOException {
        for (SimDisk disk : disks) {
            // A second bit might take the first one back.
            if (partitionsOn(disk).contains(partition) && !damagedFiles.containsKey(partition)) {
                disk.flipBit(name).ifPresent(place -> {
                    losses.put(partition, ++lossCount);
                    lostByDisk.add(partition);
                    damagedFiles.put(partition, place);
                });
            }
        }
    }
}
