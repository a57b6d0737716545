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
 * Reports this broker's failed and full log directories to the controller whenever the metadata differs. It checks
 * several times a second, so a lost report is soon repeated.
 *
 * <p>Owned by: metadata loop.
 */
public final class DirectoryReporter {
    private static final long LOOK_MS = 250;
    /** A directory that was full counts as such until it has had room for so long. */
    private static final long ROOM_MS_MIN = 3_000;

    private final BrokerId self;
    private final BrokerSession session;
    private final EventLoop loop;
    private final Supplier<Set<DirectoryId>> failed;
    private final FullDirectories full;
    private boolean isAsking;

    /** Creates a reporter and schedules its periodic check. */
    public DirectoryReporter(BrokerSession session, EventLoop loop, DirectoryHosts hosts) {
        this.self = session.registration().id();
        this.session = session;
        this.loop = loop;
        this.failed = hosts::failed;
        this.full = new FullDirectories(
                () -> hosts.full().stream().map(DirectoryHosts.Host::id).collect(Collectors.toSet()), ROOM_MS_MIN);
        loop.scheduleEvery(LOOK_MS, this::look);
    }

    /** Completes once the metadata know of the directories that have failed by now, or the registration is outdated. */
    public CompletableFuture<Void> reportFailures(long brokerEpoch) {
        return new FailureReport(loop, session::submit, session::brokerEpoch)
                .send(new BrokerRef(self, brokerEpoch), List.copyOf(failed.get()));
    }

    private void look() {
        full.look(loop.clock().nowMs());
        Optional<BrokerImage> own =
                session.image().broker(self).filter(known -> known.epoch() == session.brokerEpoch());
        if (isAsking || own.isEmpty() || session.controller().isEmpty()) {
            return;
        }
        BrokerDirectories known = own.get().directories();
        Set<DirectoryId> gone = failed.get();
        BrokerDirectories wanted = known.reported(
                List.copyOf(gone), List.copyOf(full.now()), own.get().lastUnfencedEpoch());
        if (!wanted.equals(known)) {
            isAsking = true;
            session.submit(new MetadataCommand.ReportDirectories(own.get().ref(), List.copyOf(gone), wanted.full()))
                    // The next tick finds the outcome in the metadata.
                    .whenComplete((reply, failure) -> loop.execute(() -> isAsking = false));
        }
    }
}
