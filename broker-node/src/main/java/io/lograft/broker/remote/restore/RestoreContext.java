package io.lograft.broker.remote.restore;

import io.lograft.broker.concurrent.Clock;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.image.ClusterImage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * What restores use of the broker. Safe for use by several threads.
 *
 * @param quorum completes once this broker's image has the change, and never exceptionally
 */
public record RestoreContext(
        Supplier<ClusterImage> image,
        Function<MetadataCommand, CompletableFuture<CommandReply>> quorum,
        BucketReader bucket,
        Clock clock,
        LongSupplier random) {

    /** Waits for the quorum, and throws its refusal. */
    void take(RestoreStep step) {
        accepted(quorum.apply(new MetadataCommand.RestoreFromStorage(step)));
    }

    static void accepted(CompletableFuture<CommandReply> answer) {
        CommandReply reply = RestoreException.await(answer);
        if (!reply.isOk()) {
            throw new RestoreException(reply.error(), reply.message());
        }
    }
}
