package io.lograft.broker.remote;

/**
 * The size and time limits with which a {@link RemoteLogStateMachine} uploads and deletes a partition's objects in
 * remote storage.
 *
 * @param objectBytes the target object size: an upload begins once this many bytes wait, and ends with the batch that
 *     reaches this size
 * @param pageEntries the number of objects in one page of the manifest, the list of the partition's objects
 * @param deleteDelayMs how long an object is kept for its readers after it is removed from the manifest
 */
public record RemoteLogLimits(int objectBytes, int pageEntries, long deleteDelayMs, long sweepIntervalMs) {
    public static RemoteLogLimits withObjectBytes(int objectBytes) {
        return new RemoteLogLimits(objectBytes, 128, 60_000, 86_400_000);
    }
}
