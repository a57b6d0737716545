package io.lograft.broker.health;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.BrokerId;
import java.util.List;

/**
 * What a broker has measured of its own health.
 *
 * @param stalledLoopMs the longest time for which one of its network threads has stood still
 * @param unreachable the live brokers that do not answer it
 */
public record Vitals(List<OfDisk> disks, long stalledLoopMs, List<BrokerId> unreachable) {
    /**
     * One log directory.
     *
     * @param oldest its oldest running operation in words, such as "an fsync"
     * @param fsyncMs the usual time of its recent fsyncs; -1 if there were too few
     */
    public record OfDisk(
            DirectoryId id, String path, String oldest, long oldestMs, long fsyncMs, long flushedBytesPerSecond) {}

    /** The longest time for which a disk or a loop has stood still. */
    long stalledMs() {
        return disks.stream().mapToLong(OfDisk::oldestMs).reduce(stalledLoopMs, Math::max);
    }
}
