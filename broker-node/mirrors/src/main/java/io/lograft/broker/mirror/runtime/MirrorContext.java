package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RefusedException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.CommandSubmitter;
import io.lograft.broker.service.read.ReadSource;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MirrorRules;
import io.lograft.metadata.image.ClusterImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The parts of a broker that its mirrors use. Safe for use by several threads.
 *
 * @param records reads this broker's own partitions, also from remote storage
 * @param sources connects to a source, or throws {@link RefusedException}
 * @param schemas empty for a source without a schema registry
 */
public record MirrorContext(
        ClusterState state,
        CommandSubmitter controller,
        PartitionRegistry partitions,
        ReadSource records,
        MirrorPeers peers,
        PeerCalls brokers,
        Function<Mirror.Source, SourceCluster> sources,
        Function<Mirror.Source, Optional<SourceSchemas>> schemas,
        LocalAccess access,
        Settings settings,
        Clock clock,
        LongSupplier random) {

    private static final int COMMANDS_AT_ONCE = 50;

    /**
     * What the broker's configuration says.
     *
     * @param newTopicSettings what every new topic of this cluster gets
     * @param fetchBytesMax the memory of all mirrors for records that they have asked for, and that are not committed yet
     */
    public record Settings(
            TopicDefaults topics,
            Map<String, String> newTopicSettings,
            Duration topicsInterval,
            Duration offsetsInterval,
            long fetchBytesMax) {}

    ClusterImage image() {
        return state.image();
    }

    /** Throws for a name that no mirror has. */
    Mirror mirror(String name) {
        return image().mirrors().named(name).orElseThrow(() -> MirrorFailures.of(MirrorRules.unknown(name)));
    }

    /** A loop that is not started yet, with a connection of its own to the mirror's source. */
    MirrorLoop loop(String kind, Mirror mirror, MirrorLoop.Work work) {
        return new MirrorLoop(kind + " " + mirror.name(), () -> sources.apply(mirror.source()), work);
    }

    /** Fails with a {@link RefusedException} if the change is refused. */
    CompletableFuture<Void> change(MirrorChange change) {
        return changeAll(List.of(change));
    }

    /** Submits all changes, and fails with the first refusal. */
    CompletableFuture<Void> changeAll(List<? extends MirrorChange> changes) {
        return submitAll(changes.stream()
                        .<MetadataCommand>map(MetadataCommand.AlterMirror::new)
                        .toList())
                .thenAccept(replies -> replies.forEach(MirrorContext::check));
    }

    /** Throws a refusal as a {@link RefusedException}. */
    static void check(CommandReply reply) {
        if (!reply.isOk()) {
            throw MirrorFailures.of(reply);
        }
    }

    /** Has a reply to each command. */
    CompletableFuture<List<CommandReply>> submitAll(List<MetadataCommand> commands) {
        List<CommandReply> replies = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < commands.size(); from += COMMANDS_AT_ONCE) {
            List<MetadataCommand> part = commands.subList(from, Math.min(commands.size(), from + COMMANDS_AT_ONCE));
            done = done.thenCompose(before -> {
                List<CompletableFuture<CommandReply>> pending =
                        part.stream().map(controller::submit).toList();
                return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                        .thenRun(() -> pending.forEach(reply -> replies.add(reply.join())));
            });
        }
        return done.thenApply(all -> replies);
    }

    /** Waits on the thread of a request, and throws the future's {@link RefusedException}. */
    static <T> T await(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException failed) {
            throw MirrorFailures.of(failed);
        }
    }
}
