package io.lograft.broker.host;

import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports this broker's failed and full log directories to the controller whenever the cluster metadata does not match
 * their actual state. It checks several times a second, so a lost report is soon repeated.
 *
 * <p>Owned by: metadata loop.
 */
public final class LogDirectoryStatusReporter {
    private static final long TICK_MS = 250;
    /** A directory that was full counts as such until it has had room for so long. */
    private static final long ROOM_MS_MIN = 3_000;

    private final BrokerId self;
    private final BrokerSession session;
    private final EventLoop loop;
    private final Supplier<Set<DirectoryId>> failed;
    private final FullDirectoryTracker full;
    private boolean isRequestInFlight;

    /** Creates a reporter and schedules its periodic check. */
    public LogDirectoryStatusReporter(BrokerSession session, EventLoop loop, LogDirectoryRegistry hosts) {
        this.self = session.registration().id();
        this.session = session;
        this.loop = loop;
        this.failed = hosts::failed;
        this.full = new FullDirectoryTracker(
                () -> hosts.full().stream().map(LogDirectoryRegistry.Host::id).collect(Collectors.toSet()),
                ROOM_MS_MIN);
        loop.scheduleEvery(TICK_MS, this::tick);
    }

    /** Completes once the metadata know of the directories that have failed by now, or the registration is outdated. */
    public CompletableFuture<Void> reportFailures(long brokerEpoch) {
        return new FailedDirectoryReporter(loop, session::submit, session::brokerEpoch)
                .send(new BrokerRef(self, brokerEpoch), List.copyOf(failed.get()));
    }

    private void tick() {
        full.update(loop.clock().nowMs());
        Optional<BrokerImage> own =
                session.image().broker(self).filter(known -> known.epoch() == session.brokerEpoch());
        if (isRequestInFlight || own.isEmpty() || session.controller().isEmpty()) {
            return;
        }
        BrokerDirectories known = own.get().directories();
        Set<DirectoryId> gone = failed.get();
        BrokerDirectories wanted = known.afterReport(
                List.copyOf(gone), List.copyOf(full.now()), own.get().lastUnfencedEpoch());
        if (!wanted.equals(known)) {
            isRequestInFlight = true;
            session.submit(new MetadataCommand.ReportDirectories(own.get().ref(), List.copyOf(gone), wanted.full()))
                    // The next tick finds the outcome in the metadata.
                    .whenComplete((reply, failure) -> loop.execute(() -> isRequestInFlight = false));
        }
    }
}
