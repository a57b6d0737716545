package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.NewTopicReplicaGuard;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The broker components that a restore from remote storage depends on. Thread-safe.
 *
 * @param loop runs the tasks of this package. Planning takes a while in a large cluster, so uploads have another one
 */
public record RestoreContext(
        Supplier<ClusterImage> image,
        MetadataCommandSubmitter quorum,
        RestoreBucketLister bucket,
        EventLoop loop,
        LongSupplier random) {

    Clock clock() {
        return loop.clock();
    }

    /** Returns metadata that includes every change committed before the call, through any broker. */
    ClusterImage currentImage() {
        submit(new MetadataCommand.NoOp());
        return image.get();
    }

    /** Waits until the quorum has committed a command, and throws its refusal. */
    void submit(MetadataCommand command) {
        awaitAccepted(NewTopicReplicaGuard.refusal(image.get(), command)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> quorum.submit(command)));
    }

    /** Waits for the quorum's reply, and throws a refusal. */
    static void awaitAccepted(CompletableFuture<MetadataCommandReply> response) {
        MetadataCommandReply reply = await(response);
        if (!reply.isOk()) {
            throw new RequestFailedException(reply.error(), reply.message());
        }
    }
}
