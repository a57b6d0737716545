package io.lograft.broker.remote;

/**
 * The size and time limits with which a {@link RemoteLogCore} uploads and deletes a partition's objects in
 * remote storage.
 *
 * @param objectBytes the target object size: an upload begins once this many bytes wait, and ends with the batch that
 *     reaches this size
 * @param pageEntries the number of entries in one page of the manifest, the list of the partition's objects
 * @param deleteDelayMs how long an object is kept for its readers after it is removed from the manifest
 * @param sweepIntervalMs how often all keys of a partition are compared with its manifest
 * @param uploadsMax how many objects a broker uploads at a time, of one partition or of several
 */
public record RemoteLogLimits(
        int objectBytes, int pageEntries, long deleteDelayMs, long sweepIntervalMs, int uploadsMax) {
    /** A partition's uploads pause for each manifest, so that follows only after they have gone round this often. */
    private static final int ROUNDS_PER_MANIFEST = 4;

    /** The most requests that a broker's sweeps make in an interval. In a day, that is enough for 200 million objects. */
    private static final long SWEEP_REQUESTS_MAX = 2_000_000;

    public static RemoteLogLimits of(int objectBytes, int uploadsMax) {
        return new RemoteLogLimits(objectBytes, 128, 60_000, 86_400_000, uploadsMax);
    }

    /** Returns the most objects that one manifest adds to a tier. */
    public int objectsPerManifest() {
        return uploadsMax == 1 ? 1 : ROUNDS_PER_MANIFEST * uploadsMax;
    }

    /** Returns how long a quiet partition may keep a manifest that is larger than necessary. That is about 15 minutes. */
    long foldDelayMsMax() {
        return 1 + sweepIntervalMs / 100;
    }

    /** Returns the time over which a broker spreads this many requests of its sweeps. */
    public long sweepTimeMs(int requestCount) {
        return requestCount * sweepIntervalMs / SWEEP_REQUESTS_MAX;
    }
}
