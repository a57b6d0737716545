package io.lograft.broker.host;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.CommandSubmitter;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Tells the controller of failed directories before the broker asks to be let in, until it has accepted that. A directory
 * that has not recorded the registration would else pass for an old copy at the next start.
 *
 * @param brokerEpoch of the broker's last registration
 */
record FailureReport(EventLoop loop, CommandSubmitter controller, LongSupplier brokerEpoch) {
    static final long AGAIN_MS = 250;

    /** Completes once the metadata know, or the registration is outdated. Any thread. */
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
                        loop.execute(() -> loop.schedule(AGAIN_MS, () -> send(registration, failed, known)));
                    }
                });
    }
}
