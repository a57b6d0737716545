package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.cluster.MetadataDivergence;
import io.lograft.broker.cluster.MetadataImageListener;
import io.lograft.broker.cluster.OutdatedMetadataException;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.metadata.ratis.MetadataRevision;
import io.lograft.model.BrokerId;
import io.lograft.model.FutureErrors;
import io.lograft.proto.v1.LogsReport;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link MetadataCopyFile} of each log directory up to date. At startup it first compares the copies with the
 * quorum's metadata. After a restore, a newer copy is reported, and the operator decides. If the quorum has gone back
 * without one, the broker pauses deletions for the others, and stops.
 *
 * <p>Owned by: metadata loop.
 */
public final class MetadataCopyKeeper implements MetadataImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopyKeeper.class);
    private static final long DELAY_MS = 100;
    /** A write takes longer in a large cluster, so more changes share it. */
    private static final int PARTITIONS_PER_DELAY_MS = 20;

    private static final long RETRY_MS = 10_000;

    /** Time for a heartbeat to tell the controller why this broker stops, and for the others to learn of the pause. */
    private static final long STOP_DELAY_MS = 1_000;

    /**
     * What a log directory had at startup.
     *
     * @param divergence the first index at which the quorum is known to lack what the copy has
     */
    private record Found(Optional<MetadataRevision> copy, OptionalLong divergence, boolean hasUnknownLogs) {}

    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    private final Consumer<OutdatedMetadataException> stop;
    /** Empty until the directories are read. */
    private Optional<List<Found>> found = Optional.empty();

    private volatile boolean isWriting;
    private boolean isWriteDue;

    public MetadataCopyKeeper(
            LogDirectoryControllerLink controller,
            EventLoop loop,
            LogDirectoryRegistry hosts,
            Consumer<OutdatedMetadataException> stop) {
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
        this.stop = stop;
    }

    /**
     * Reads the copies, once. Completes if the broker may use the metadata, and never if it stops. The broker's
     * image must have its new registration, so that it is not behind the quorum.
     */
    public CompletableFuture<Void> compare() {
        if (found.isPresent()) {
            return stopIfDiverged();
        }
        ClusterImage image = controller.image();
        List<Found> read = new CopyOnWriteArrayList<>();
        return hosts.onEach(storage -> read.add(find(storage, image)))
                .thenComposeAsync(
                        done -> {
                            found = Optional.of(read);
                            return stopIfDiverged();
                        },
                        loop);
    }

    /** Returns true once the comparison has shown that the broker may use the metadata. Any thread. */
    public boolean hasAcceptedMetadata() {
        return isWriting;
    }

    private Found find(LockedLogDirectory storage, ClusterImage image) throws IOException {
        LogDirectory directory = storage.directory();
        Optional<ClusterImage> copy = MetadataCopyFile.read(directory.store())
                .map(MetadataBackup::image)
                .filter(copied -> copied.clusterId().equals(image.clusterId()));
        if (copy.filter(copied -> hasMoreTopicsThan(copied, image)).isPresent()) {
            storage.metadataCopy().keepPresentFile();
        }
        // A copy lists every log, unless an earlier version has created that. An earlier start may have set it aside.
        boolean hasUnknownLogs = (copy.isEmpty() && directory.store().exists(UnclaimedLogPreserver.FOLDER))
                || directory.inventory().entries(LogFolder.State.IN_USE).stream()
                        .flatMap(log -> log.id().stream())
                        .anyMatch(id -> image.hostedPartition(id).isEmpty()
                                && copy.flatMap(copied -> copied.hostedPartition(id))
                                        .isEmpty());
        OptionalLong divergence = copy.isEmpty() ? OptionalLong.empty() : divergenceOf(storage, copy.get(), image);
        return new Found(copy.map(MetadataRevision::of), divergence, hasUnknownLogs);
    }

    /** Repeated starts replace the registrations that prove a divergence, so the directory remembers the old quorum. */
    private OptionalLong divergenceOf(LockedLogDirectory storage, ClusterImage copy, ClusterImage image)
            throws IOException {
        BrokerId self = controller.registration().id();
        OptionalLong proven = MetadataDivergence.ofCopy(copy, image, self, controller.maxIndexAtStart());
        if (proven.isPresent()) {
            storage.metadataCopy().refuse(stateOf(image, self));
            return proven;
        }
        return image.isUnconfirmed() && storage.metadataCopy().hasRefused(stateOf(image, self))
                ? OptionalLong.of(copy.index())
                : OptionalLong.empty();
    }

    /** It stays the same while the metadata is unconfirmed and this broker fenced. A restore changes the epoch. */
    private static String stateOf(ClusterImage image, BrokerId self) {
        return HexFormat.of().toHexDigits(MetadataRevision.of(image).hash()) + ":"
                + image.broker(self).map(BrokerImage::lastUnfencedEpoch).orElse(-1L);
    }

    private static boolean hasMoreTopicsThan(ClusterImage copy, ClusterImage image) {
        return copy.hostedTopics().stream()
                .anyMatch(topic -> image.hostedTopic(topic.id()).isEmpty());
    }

    private CompletableFuture<Void> stopIfDiverged() {
        if (divergence().isEmpty()) {
            return beginWriting();
        }
        OutdatedMetadataException cause = new OutdatedMetadataException(
                copies().mapToLong(MetadataRevision::index).max().orElseThrow());
        LOG.error("{}", cause.getMessage());
        markDiverged().thenRun(() -> loop.schedule(STOP_DELAY_MS, () -> stop.accept(cause)));
        return new CompletableFuture<>();
    }

    private OptionalLong divergence() {
        return found.orElse(List.of()).stream()
                .flatMapToLong(directory -> directory.divergence().stream())
                .min();
    }

    /** The revision gets an index below that of the copy, so that {@code metadata recover} prefers the copy. */
    private CompletableFuture<Void> markDiverged() {
        ClusterImage image = controller.image();
        MetadataRevision revision = MetadataRevision.of(image);
        long lastShared = divergence().orElseThrow() - 1;
        if (MetadataRevision.isOutdated(image) && image.isUnconfirmed() && revision.index() <= lastShared) {
            return CompletableFuture.completedFuture(null);
        }
        SortedMap<String, String> settings = new MetadataRevision(lastShared, revision.hash()).asOutdated();
        return controller
                .submit(new MetadataCommand.AlterSettings(SettingsOwner.ALL_BROKERS, settings, new TreeSet<>(), false))
                .thenComposeAsync(
                        reply -> {
                            if (reply.isOk()) {
                                return CompletableFuture.completedFuture(null);
                            }
                            LOG.warn("deletions are not paused yet: {}", reply.message());
                            CompletableFuture<Void> due = new CompletableFuture<>();
                            loop.schedule(DELAY_MS * 10, () -> due.complete(null));
                            return due.thenCompose(nothing -> markDiverged());
                        },
                        loop);
    }

    private CompletableFuture<Void> beginWriting() {
        isWriting = true;
        hosts.usable()
                .forEach(host -> host.replicas().onDirectory(host.storage().metadataCopy()::beginWriting));
        writeIn(DELAY_MS);
        return CompletableFuture.completedFuture(null);
    }

    private Stream<MetadataRevision> copies() {
        return found.orElse(List.of()).stream().flatMap(directory -> directory.copy().stream());
    }

    /** Returns what the controller needs to confirm the metadata; empty if that is confirmed, or not compared yet. */
    public Optional<LogsReport> report() {
        return found.flatMap(directories -> MetadataRevision.unconfirmedIn(controller.image())
                .map(unconfirmed -> LogsReport.newBuilder()
                        .setUnconfirmedIndex(unconfirmed.index())
                        .setHasNewerMetadata(
                                divergence().isPresent() || copies().anyMatch(copy -> copy.isNewerThan(unconfirmed)))
                        .setHasUnknownLogs(directories.stream().anyMatch(Found::hasUnknownLogs))
                        .build()));
    }

    @Override
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (!isWriting) {
            return;
        }
        if (before.isUnconfirmed() && !now.isUnconfirmed()) {
            // The files are about to be replaced.
            found = Optional.of(List.of());
        }
        if (!isWriteDue
                && records.map(all -> all.stream().anyMatch(MetadataCopyKeeper::isCopied))
                        .orElse(true)) {
            writeIn(DELAY_MS + now.partitionCount() / PARTITIONS_PER_DELAY_MS);
        }
    }

    /** Uploads are frequent, and a restore finds them by itself. Other changes must show if the quorum has gone back. */
    private static boolean isCopied(MetadataRecord record) {
        return !(record instanceof MetadataRecord.RemoteLogRecord);
    }

    private void writeIn(long delayMs) {
        if (!isWriteDue) {
            isWriteDue = true;
            loop.schedule(delayMs, () -> {
                isWriteDue = false;
                var unused = write();
            });
        }
    }

    /** Writes the newest metadata into each log directory. A full disk is tried again later. Any thread. */
    public CompletableFuture<Void> write() {
        return hosts.forEachUsable(host -> host.replicas()
                .write(() -> host.storage()
                        .metadataCopy()
                        .write(controller.image(), loop.clock().wallMs()))
                .exceptionally(failure -> {
                    writeFailed(host, FutureErrors.unwrap(failure));
                    return null;
                }));
    }

    private void writeFailed(LogDirectoryRegistry.Host host, Throwable failure) {
        if (failure instanceof IOException failed
                && (failed instanceof DirectoryStorageThread.ClosedException
                        || DiskFault.of(failed) == DiskFault.DIRECTORY)) {
            hosts.fail(host.id(), "the copy of the metadata", failed);
        } else {
            LOG.warn("the copy of the metadata in {} is out of date: {}", host.storage(), failure.getMessage());
            loop.execute(() -> writeIn(RETRY_MS));
        }
    }
}
