package io.lograft.broker.host;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Reports failed log directories to the controller before the broker requests unfencing, and retries until the report
 * is accepted.
 *
 * <p>A broker writes its epoch into each log directory, so that it can recognize a directory that was replaced by an
 * old copy. It cannot write the new epoch into a failed directory. Without the report, that directory would be mistaken
 * for an old copy at the next startup.
 *
 * @param brokerEpoch supplies the epoch of the broker's last registration
 */
record FailedDirectoryReporter(EventLoop loop, MetadataCommandSubmitter controller, LongSupplier brokerEpoch) {
    static final long RETRY_MS = 250;

    /** Sends the report, and completes once it is in the metadata or the registration is outdated. Any thread. */
    CompletableFuture<Void> send(BrokerRef registration, List<DirectoryId> failed) {
        CompletableFuture<Void> known = new CompletableFuture<>();
        send(registration, failed, known);
        return known;
    }

    private void send(BrokerRef registration, List<DirectoryId> failed, CompletableFuture<Void> known) {
        if (failed.isEmpty() || registration.epoch() != brokerEpoch.getAsLong()) {
            known.complete(null);
            return;
        }
        controller
                .submit(new MetadataCommand.ReportDirectories(registration, failed, List.of()))
                .whenComplete((reply, failure) -> {
                    if (failure == null && reply.isOk()) {
                        known.complete(null);
                    } else {
                        loop.execute(() -> loop.schedule(RETRY_MS, () -> send(registration, failed, known)));
                    }
                });
    }
}
