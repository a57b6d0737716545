package io.lograft.broker.health;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.BrokerId;
import java.util.List;

/**
 * A broker's measurements of its disks, threads and peer connections, as sent in its heartbeats.
 *
 * @param stalledLoopMs the longest current stall of its network threads
 * @param unreachable the live brokers that do not respond to it
 */
public record BrokerHealthSample(List<OfDisk> disks, long stalledLoopMs, List<BrokerId> unreachable) {
    /**
     * One log directory.
     *
     * @param oldest its oldest running operation in words, such as "an fsync"
     * @param fsyncMs the usual time of its recent fsyncs; -1 if there were too few
     */
    public record OfDisk(
            DirectoryId id, String path, String oldest, long oldestMs, long fsyncMs, long flushedBytesPerSecond) {}

    /** Returns the longest current stall of any disk or loop. */
    long stalledMs() {
        return disks.stream().mapToLong(OfDisk::oldestMs).reduce(stalledLoopMs, Math::max);
    }
}
