package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.codec.MetadataCommandSplitter;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RestoreStep;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the controller where this broker's logs end, if they are {@linkplain RestoredCopyMark marked as a copy}. The broker
 * must not be unfenced before that, because it would give the lost offsets again. Safe to repeat after a crash.
 */
public record RestoredCopyReporter(LogDirectoryControllerLink controller, EventLoop loop, LogDirectoryRegistry hosts) {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredCopyReporter.class);
    private static final long RETRY_MS = 1_000;

    /** Completes when no log directory has a mark any more. */
    public CompletableFuture<Void> report(Map<DirectoryId, RecoveredLogs> found) {
        List<Integer> numbers = new CopyOnWriteArrayList<>();
        return hosts.onEach(storage ->
                        numbers.add(RestoredCopyMark.read(storage.directory().store())))
                .thenComposeAsync(
                        read -> {
                            int number = numbers.stream().reduce(0, Math::max);
                            return number == 0 ? CompletableFuture.completedFuture(null) : report(found, number);
                        },
                        loop);
    }

    private CompletableFuture<Void> report(Map<DirectoryId, RecoveredLogs> found, int number) {
        LOG.warn("the log directories are a restored copy, so offsets and ids skip those that were lost");
        CompletableFuture<Void> reported = CompletableFuture.completedFuture(null);
        for (MetadataCommand command : commands(found, number)) {
            reported = reported.thenCompose(before -> submitUntilAccepted(command));
        }
        return reported.thenComposeAsync(
                all -> hosts.onEach(
                        storage -> RestoredCopyMark.remove(storage.directory().store())),
                loop);
    }

    private List<MetadataCommand> commands(Map<DirectoryId, RecoveredLogs> found, int number) {
        List<MetadataCommand> commands = new ArrayList<>();
        if (!controller.image().supports(Feature.COPY_RESTORES)) {
            commands.add(new MetadataCommand.RaiseMetadataVersion(Feature.COPY_RESTORES.version(), false));
        }
        List<LostReplica> logs = found.values().stream()
                .flatMap(directory -> directory.logs().entrySet().stream())
                .map(log -> LostReplica.withoutMissingLog(
                        log.getKey(),
                        LostReplica.Cause.RESTART,
                        log.getValue().lastEpoch(),
                        log.getValue().logEndOffset()))
                .toList();
        long identity = new SecureRandom().nextLong();
        long wallMs = loop.clock().wallMs();
        Function<List<LostReplica>, MetadataCommand> step = part ->
                new MetadataCommand.RestoreFromStorage(new RestoreStep.SkipLost(number, identity, wallMs, part));
        MetadataCommandSplitter.of(logs, step).stream().map(step).forEach(commands::add);
        return commands;
    }

    private CompletableFuture<Void> submitUntilAccepted(MetadataCommand command) {
        return controller
                .submit(command)
                .thenComposeAsync(
                        reply -> {
                            if (reply.isOk()) {
                                return CompletableFuture.completedFuture(null);
                            }
                            LOG.warn("the restored copy cannot be used yet: {}", reply.message());
                            return loop.delay(RETRY_MS).thenCompose(due -> submitUntilAccepted(command));
                        },
                        loop);
    }
}
