package io.lograft.broker.host;

import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.LogDirectoryAdminOperations;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;

/** Serves admin requests that describe this broker's log directories or move replicas between them. Thread-safe. */
public record LogDirectoryAdminHandler(
        LockedLogDirectories storages, LogDirectoryRegistry hosts, DirectoryMoveScheduler replicaMoves)
        implements LogDirectoryAdminOperations {
    /**
     * If a disk operation has been running for this long, the free space is not queried, because that might hang too.
     */
    private static final long OPERATION_MS_MAX = 1_000;

    @Override
    public CompletableFuture<List<Directory>> directories() {
        List<CompletableFuture<Directory>> descriptions = new ArrayList<>();
        List<LogDirectoryRegistry.Host> usable = hosts.usable();
        for (LogDirectoryRegistry.Host host : hosts.all()) {
            if (usable.contains(host)) {
                descriptions.add(describe(host));
            } else {
                descriptions.add(CompletableFuture.completedFuture(
                        offline(host.storage().toString(), host.id().toString())));
            }
        }
        storages.absentPaths().forEach(path -> descriptions.add(CompletableFuture.completedFuture(offline(path, ""))));
        return CompletableFuture.allOf(descriptions.toArray(CompletableFuture[]::new))
                .thenApply(nothing ->
                        descriptions.stream().map(CompletableFuture::join).toList());
    }

    /** Describes a directory on its storage thread, so that a hanging disk does not block the others. */
    private static CompletableFuture<Directory> describe(LogDirectoryRegistry.Host host) {
        if (host.storage().timing().oldestMs() >= OPERATION_MS_MAX) {
            return CompletableFuture.completedFuture(online(host, -1, -1, 0));
        }
        CompletableFuture<Directory> one = new CompletableFuture<>();
        try {
            host.replicas().onDirectory(() -> one.complete(online(host))).whenComplete((done, failure) -> {
                if (failure != null) {
                    one.completeExceptionally(failure);
                }
            });
        } catch (RejectedExecutionException stopping) {
            one.completeExceptionally(stopping);
        }
        return one;
    }

    private static Directory offline(String path, String id) {
        return new Directory(path, id, State.OFFLINE, Map.of(), -1, -1, 0);
    }

    private static Directory online(LogDirectoryRegistry.Host host) {
        long usableBytes = -1;
        long totalBytes = -1;
        long reservedBytes = 0;
        try {
            usableBytes = host.storage().directory().store().usableBytes();
            totalBytes = host.storage().directory().store().totalBytes();
            reservedBytes = host.storage().directory().store().reservedBytes();
        } catch (IOException unknown) {
            // Reported as -1. This failure does not take the directory offline.
            usableBytes = -1;
        }
        return online(host, usableBytes, totalBytes, reservedBytes);
    }

    private static Directory online(
            LogDirectoryRegistry.Host host, long usableBytes, long totalBytes, long reservedBytes) {
        return new Directory(
                host.storage().toString(),
                host.id().toString(),
                host.diskBudget().isFull() ? State.FULL : State.ONLINE,
                host.replicas().replicas().stream()
                        .collect(Collectors.toMap(
                                ReplicaRuntime::id, replica -> replica.log().sizeBytes())),
                usableBytes,
                totalBytes,
                reservedBytes);
    }

    @Override
    public List<Move> moves() {
        return replicaMoves.list();
    }

    @Override
    public CompletableFuture<MetadataCommandReply> move(TopicPartition partition, String directory) {
        return replicaMoves.move(partition, directory);
    }
}
