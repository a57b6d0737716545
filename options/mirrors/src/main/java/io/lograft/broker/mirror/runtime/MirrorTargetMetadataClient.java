package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.control.MirrorCommandHandler;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lets mirrors read and change the metadata of this cluster, into which they copy topics. Thread-safe. */
public final class MirrorTargetMetadataClient {
    private static final int COMMANDS_AT_ONCE = 50;

    private final ClusterState state;
    private final MetadataCommandSubmitter controller;

    public MirrorTargetMetadataClient(ClusterState state, MetadataCommandSubmitter controller) {
        this.state = state;
        this.controller = controller;
    }

    BrokerId self() {
        return state.self();
    }

    ClusterImage image() {
        return state.image();
    }

    /** Returns the mirror of this name, or throws {@link RequestFailedException} if there is none. */
    Mirror mirror(String name) {
        return image().mirrors().named(name).orElseThrow(() -> MirrorFailures.of(MirrorCommandHandler.unknown(name)));
    }

    /** Submits a change. The future fails with a {@link RequestFailedException} if the controller refuses it. */
    CompletableFuture<Void> change(MirrorChange change) {
        return changeAll(List.of(change));
    }

    /** Submits all changes, and fails with the first refusal. */
    CompletableFuture<Void> changeAll(List<? extends MirrorChange> changes) {
        return submitAll(changes.stream()
                        .<MetadataCommand>map(MetadataCommand.AlterMirror::new)
                        .toList())
                .thenAccept(replies -> replies.forEach(MirrorFailures::check));
    }

    /** Submits a command, and completes with its reply, also if that is a refusal. */
    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command) {
        return controller.submit(command);
    }

    /** Submits the commands a few at a time, and completes with their replies in the same order. */
    CompletableFuture<List<MetadataCommandReply>> submitAll(List<MetadataCommand> commands) {
        List<MetadataCommandReply> replies = new ArrayList<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < commands.size(); from += COMMANDS_AT_ONCE) {
            List<MetadataCommand> part = commands.subList(from, Math.min(commands.size(), from + COMMANDS_AT_ONCE));
            done = done.thenCompose(before -> {
                List<CompletableFuture<MetadataCommandReply>> pending =
                        part.stream().map(controller::submit).toList();
                return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                        .thenRun(() -> pending.forEach(reply -> replies.add(reply.join())));
            });
        }
        return done.thenApply(all -> replies);
    }
}
