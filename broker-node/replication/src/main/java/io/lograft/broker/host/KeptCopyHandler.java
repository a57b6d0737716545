package io.lograft.broker.host;

import com.google.protobuf.ByteString;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.host.LogDirectoryRegistry.Host;
import io.lograft.broker.log.KeptLogReader;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.KeptLogCopy;
import io.lograft.proto.v1.VerifyReplicaResponse;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Lists and reads this broker's kept copies, the logs on which no replica runs, for repairs on any broker. Thread-safe. */
final class KeptCopyHandler {
    private static final int WAITING_MAX = 64;

    /** A directory's reader, and the thread that owns it. */
    private record DirectoryReader(KeptLogReader logs, Executor thread) {}

    private final LogDirectoryRegistry hosts;
    private final Map<DirectoryId, DirectoryReader> readers = new HashMap<>();
    private final Semaphore waiting = new Semaphore(WAITING_MAX);

    KeptCopyHandler(LogDirectoryRegistry hosts, ThreadSource threads) {
        this.hosts = hosts;
        hosts.all()
                .forEach(host -> readers.put(
                        host.id(),
                        new DirectoryReader(
                                new KeptLogReader(host.storage().directory().store()),
                                threads.workers("kept-copy", 1))));
    }

    /**
     * Lists a partition's copies. An offline directory may have one, so it counts as a copy that cannot be read. The future
     * fails while a directory is being recovered.
     */
    CompletableFuture<VerifyReplicaResponse> list(PartitionId id) {
        return serve(() -> {
            VerifyReplicaResponse.Builder offline = VerifyReplicaResponse.newBuilder();
            if (!hosts.areAllUsable()) {
                offline.addKeptCopiesBuilder().setFolder("an offline log directory");
            }
            CompletableFuture<VerifyReplicaResponse.Builder> all = CompletableFuture.completedFuture(offline);
            for (Host host : hosts.usable()) {
                all = all.thenCombine(foldersIn(host, id), (response, folders) -> {
                    folders.forEach(folder -> response.addKeptCopiesBuilder()
                            .setDirectoryId(host.id().toString())
                            .setFolder(folder));
                    return response;
                });
            }
            return all;
        });
    }

    /** Reads from a listed copy. The future fails if the folder is gone, because it may only have been renamed. */
    CompletableFuture<VerifyReplicaResponse> read(PartitionId id, KeptLogCopy copy, long offset) {
        Host host = hosts.usable().stream()
                .filter(each -> each.id().toString().equals(copy.getDirectoryId()))
                .findFirst()
                .orElseThrow(() -> GrpcErrors.exception(ErrorCode.STORAGE_ERROR, "the log directory is offline"));
        DirectoryReader reader = readers.get(host.id());
        return serve(() -> foldersIn(host, id)
                .thenCompose(folders -> FileIoTask.supply(reader.thread(), () -> {
                    if (!folders.contains(copy.getFolder())) {
                        throw new IOException(copy.getFolder() + " is not a kept copy of " + id);
                    }
                    return responseWith(reader.logs().read(copy.getFolder(), offset, VerifyReplicaHandler.STEP_BYTES));
                })));
    }

    /** See {@link KeptLogReader#hasAnyOf}. */
    CompletableFuture<Boolean> hasAnyOf(DirectoryId directory, String folder, List<DamagedRange> ranges) {
        DirectoryReader reader = readers.get(directory);
        return ranges.isEmpty()
                ? CompletableFuture.completedFuture(false)
                : FileIoTask.supply(reader.thread(), () -> reader.logs().hasAnyOf(folder, ranges));
    }

    private CompletableFuture<List<String>> foldersIn(Host host, PartitionId id) {
        return host.replicas().keptFolders(id);
    }

    private CompletableFuture<VerifyReplicaResponse> serve(
            Supplier<CompletableFuture<VerifyReplicaResponse.Builder>> work) {
        if (!waiting.tryAcquire()) {
            throw GrpcErrors.exception(ErrorCode.BUSY, WAITING_MAX + " requests for kept copies wait for the disks");
        }
        return work.get()
                .whenComplete((response, failure) -> waiting.release())
                .thenApply(VerifyReplicaResponse.Builder::build)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        FutureErrors.unwrap(failure) instanceof IOException failed
                                ? GrpcErrors.exception(ErrorCode.STORAGE_ERROR, DiskFault.describe(failed))
                                : failure));
    }

    private static VerifyReplicaResponse.Builder responseWith(RepairBatches read) {
        VerifyReplicaResponse.Builder response = VerifyReplicaResponse.newBuilder()
                .setNextOffset(read.nextOffset())
                .setSizeBytes(read.batches().remaining())
                .setBatches(ByteString.copyFrom(read.batches()));
        read.compaction()
                .ifPresent(known ->
                        response.setCleanedTo(known.cleanedTo()).setTombstonesGoneBelow(known.tombstonesGoneBelow()));
        return response;
    }
}
