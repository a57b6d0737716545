package io.lograft.broker.remote;

/**
 * The sizes and times of a {@link RemoteLog}.
 *
 * @param objectBytes an upload begins once so many bytes wait, and ends with the batch that reaches them
 * @param pageEntries how many objects a page lists
 * @param deleteDelayMs how long an object stays for its readers after the manifest has dropped it
 */
public record RemoteLimits(int objectBytes, int pageEntries, long deleteDelayMs, long sweepIntervalMs) {
    public static RemoteLimits withObjectBytes(int objectBytes) {
        return new RemoteLimits(objectBytes, 128, 60_000, 86_400_000);
    }
}
