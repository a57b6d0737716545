package io.lograft.broker.service;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Submits metadata commands to the controller on behalf of a client's request, within that request's timeout.
 * Thread-safe.
 */
public interface TimedMetadataCommandSubmitter {

    /**
     * Submits a metadata command to the controller like {@link MetadataCommandSubmitter#submit}. The future completes
     * within {@code timeoutMs}.
     */
    CompletableFuture<MetadataCommandReply> submit(MetadataCommand command, long timeoutMs);

    /** A submitter whose commands all complete within this time from now. */
    default MetadataCommandSubmitter within(long timeoutMs) {
        long startNs = System.nanoTime();
        return command -> {
            long leftMs = timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            return leftMs > 0
                    ? submit(command, leftMs)
                    : CompletableFuture.completedFuture(MetadataCommandReply.refused(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "the request's timeout of " + timeoutMs + " ms expired before this change began"));
        };
    }
}
