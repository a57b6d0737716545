package io.lograft.broker.health;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.control.SickBrokerDetectionSettings;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;

/** A broker's measurements, as sent in its heartbeats. Sums and shares cover the last {@link SickBrokerDetectionSettings#WINDOW_MS}. */
public record BrokerHealthSample(List<OfDisk> disks, OfThreads threads, OfLinks links, OfCommits commits) {

    /**
     * One log directory.
     *
     * @param oldest its oldest running operation in words, such as "an fsync"
     * @param fsyncMs the usual time of its recent fsyncs; -1 if there were too few
     * @param awaitsProbe the disk has not shown that it works since most brokers fell sick
     */
    public record OfDisk(
            DirectoryId id,
            String path,
            String oldest,
            long oldestMs,
            long fsyncMs,
            long flushedBytesPerSecond,
            boolean awaitsProbe) {}

    /**
     * The network threads and their process.
     *
     * @param standstillMs how long a partition loop has finished no task now
     * @param blockedMs the part of that time in which a thread was blocked
     * @param lateMs the time in which a partition loop was late for its timers
     * @param pausedMs the time in which the whole process stood still
     * @param runnablePercent how often the busiest thread used a processor, or waited for one
     */
    public record OfThreads(
            long standstillMs, long blockedMs, long lateMs, long pausedMs, int runnablePercent, long cpuMsPerSecond) {}

    /**
     * The links to the other live brokers.
     *
     * @param unreachable those that do not respond
     */
    public record OfLinks(List<BrokerId> unreachable, Map<BrokerId, Long> roundTripsMs) {}

    /**
     * The commits of the partitions that the broker leads.
     *
     * @param waitsMs the time in which they waited for one broker alone, which may be this one
     * @param allFollowersMs the time in which they waited for all followers, but not for the leader's disk
     */
    public record OfCommits(Map<BrokerId, Long> waitsMs, long allFollowersMs) {}

    /** Returns for how long a disk has hung or a thread has been blocked now. */
    long stalledMs() {
        return disks.stream().mapToLong(OfDisk::oldestMs).reduce(threads.blockedMs(), Math::max);
    }

    long flushedBytesPerSecond() {
        return disks.stream().mapToLong(OfDisk::flushedBytesPerSecond).sum();
    }
}
