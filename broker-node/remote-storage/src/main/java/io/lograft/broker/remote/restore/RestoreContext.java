package io.lograft.broker.remote.restore;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.image.ClusterImage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The broker components that a restore from remote storage depends on. No step of a restore blocks. Thread-safe.
 *
 * @param loop the event loop that runs the timers
 * @param work the executor on which the restore continues after each response, because planning takes a while in a
 *     large cluster
 */
public record RestoreContext(
        Supplier<ClusterImage> image,
        MetadataCommandSubmitter quorum,
        RestoreBucketLister bucket,
        EventLoop loop,
        Executor work,
        LongSupplier random) {
    /** Completes on {@code work} after so many milliseconds. */
    public static LongFunction<CompletableFuture<Void>> pauses(EventLoop loop, Executor work) {
        return pauseMs -> {
            CompletableFuture<Void> over = new CompletableFuture<>();
            loop.schedule(pauseMs, () -> work.execute(() -> over.complete(null)));
            return over;
        };
    }

    Clock clock() {
        return loop.clock();
    }

    /** Returns metadata that includes every change committed before the call, through any broker. */
    CompletableFuture<ClusterImage> currentImage() {
        return accepted(quorum.submit(new MetadataCommand.NoOp())).thenApply(done -> image.get());
    }

    /** Fails with the quorum's refusal. */
    CompletableFuture<Void> accepted(CompletableFuture<MetadataCommandReply> response) {
        return response.thenAcceptAsync(
                reply -> {
                    if (!reply.isOk()) {
                        throw new RequestFailedException(reply.error(), reply.message());
                    }
                },
                work);
    }
}
