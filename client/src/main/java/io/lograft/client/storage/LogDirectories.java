package io.lograft.client.storage;

import java.util.List;

/**
 * The log directories of a broker.
 *
 * <pre>{@code
 * admin.describeLogDirectories(1).directories().forEach(d -> System.out.println(d.path() + " " + d.state()));
 * }</pre>
 *
 * @param moves the running and recent moves of replicas between the directories
 */
public record LogDirectories(int brokerId, List<Directory> directories, List<Move> moves) {

    /** Copies the lists. */
    public LogDirectories {
        directories = List.copyOf(directories);
        moves = List.copyOf(moves);
    }

    /**
     * One log directory.
     *
     * @param id empty where it could not be read
     * @param state online, full or offline
     * @param sizeBytes of all replicas in it
     * @param usableBytes the free space on its disk, or -1 if unknown
     * @param totalBytes of its disk, -1 where not known
     */
    public record Directory(
            String path,
            String id,
            String state,
            long sizeBytes,
            int replicaCount,
            long usableBytes,
            long totalBytes) {}

    /**
     * A move of a replica between two log directories.
     *
     * @param state waiting, copying, done or failed
     * @param failure why it failed, else empty
     */
    public record Move(
            String topic,
            int partition,
            String from,
            String to,
            String state,
            long copiedBytes,
            long totalBytes,
            String failure) {}
}
