package io.lograft.broker.remote;

/**
 * The sizes and times of a {@link RemoteLog}.
 *
 * @param objectBytes an upload begins once so many bytes wait, and ends with the batch that reaches them
 * @param pageEntries how many objects a page lists
 * @param deleteDelayMs how long an object stays for its readers after the manifest has dropped it
 */
public record RemoteLogLimits(int objectBytes, int pageEntries, long deleteDelayMs, long sweepIntervalMs) {
    public static RemoteLogLimits withObjectBytes(int objectBytes) {
        return new RemoteLogLimits(objectBytes, 128, 60_000, 86_400_000);
    }
}
