package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.cluster.MetadataImageListener;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.metadata.ratis.MetadataRevision;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.FutureErrors;
import io.lograft.proto.v1.LogsReport;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link MetadataCopyFile} of each log directory up to date. At startup it first compares the copies with the
 * quorum's metadata. A newer copy proves that the quorum has gone back, by a restore or by old copies of the voters' disks.
 *
 * <p>Owned by: metadata loop.
 */
public final class MetadataCopyKeeper implements MetadataImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopyKeeper.class);
    private static final long DELAY_MS = 100;
    /** A write takes longer in a large cluster, so more changes share it. */
    private static final int PARTITIONS_PER_DELAY_MS = 20;

    private static final long RETRY_MS = 10_000;

    /** What a log directory had at startup. */
    private record Found(Optional<MetadataRevision> copy, boolean hasUnknownLogs) {}

    private final LogDirectoryControllerLink controller;
    private final EventLoop loop;
    private final LogDirectoryRegistry hosts;
    /** Empty until the directories are read. */
    private Optional<List<Found>> found = Optional.empty();

    private boolean isWriting;
    private boolean isWriteDue;

    public MetadataCopyKeeper(LogDirectoryControllerLink controller, EventLoop loop, LogDirectoryRegistry hosts) {
        this.controller = controller;
        this.loop = loop;
        this.hosts = hosts;
    }

    /**
     * Reads the copies, once. Completes when the broker may use the metadata: either no copy is newer, or deletions are
     * paused. The broker's image must have its new registration, so that it is not behind the quorum.
     */
    public CompletableFuture<Void> compare() {
        if (found.isPresent()) {
            return pauseIfNewer();
        }
        ClusterImage image = controller.image();
        List<Found> read = new CopyOnWriteArrayList<>();
        return hosts.onEach(storage -> read.add(find(storage, image)))
                .thenComposeAsync(
                        done -> {
                            found = Optional.of(read);
                            return pauseIfNewer();
                        },
                        loop);
    }

    private static Found find(LockedLogDirectory storage, ClusterImage image) throws IOException {
        LogDirectory directory = storage.directory();
        Optional<ClusterImage> copy = MetadataCopyFile.read(directory.store())
                .map(MetadataBackup::image)
                .filter(copied -> copied.clusterId().equals(image.clusterId()));
        if (copy.filter(copied -> hasMoreThan(copied, image)).isPresent()) {
            storage.metadataCopy().keepPresentFile();
        }
        // A copy lists every log, unless an earlier version has created that. An earlier start may have set it aside.
        boolean hasUnknownLogs = (copy.isEmpty() && directory.store().exists(UnclaimedLogPreserver.FOLDER))
                || directory.logs(LogFolder.State.IN_USE).stream()
                        .flatMap(log -> log.id().stream())
                        .anyMatch(id -> image.hostedPartition(id).isEmpty()
                                && copy.flatMap(copied -> copied.hostedPartition(id))
                                        .isEmpty());
        return new Found(copy.map(MetadataRevision::of), hasUnknownLogs);
    }

    private static boolean hasMoreThan(ClusterImage copy, ClusterImage image) {
        return copy.index() > image.index()
                || copy.hostedTopics().stream()
                        .anyMatch(topic -> image.hostedTopic(topic.id()).isEmpty());
    }

    private CompletableFuture<Void> pauseIfNewer() {
        ClusterImage image = controller.image();
        boolean isAhead = copies().anyMatch(copy -> copy.index() > image.index());
        if (isWriting || !isAhead || image.isUnconfirmed() || !hasNewerThan(MetadataRevision.of(image))) {
            return beginWriting();
        }
        LOG.error(
                "the metadata quorum has gone back to index {}, so deletions are paused. The log directories keep the"
                        + " newer metadata, in {} or {}",
                image.index(),
                MetadataCopyFile.NAME,
                MetadataCopyFile.FORMER_NAME);
        SortedMap<String, String> settings = MetadataRevision.of(image).asOutdated();
        if (!image.supports(Feature.UNCONFIRMED_METADATA)) {
            settings.remove(RetentionSettingTable.UNCONFIRMED_METADATA.key());
        }
        return image.supports(Feature.PAUSED_DELETIONS) ? pause(settings) : beginWriting();
    }

    private CompletableFuture<Void> pause(SortedMap<String, String> settings) {
        return controller
                .submit(new MetadataCommand.AlterSettings(SettingsOwner.ALL_BROKERS, settings, new TreeSet<>(), false))
                .thenComposeAsync(
                        reply -> {
                            if (reply.isOk()) {
                                return beginWriting();
                            }
                            LOG.warn("deletions are not paused yet: {}", reply.message());
                            CompletableFuture<Void> due = new CompletableFuture<>();
                            loop.schedule(DELAY_MS * 10, () -> due.complete(null));
                            return due.thenCompose(nothing -> pause(settings));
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

    private boolean hasNewerThan(MetadataRevision revision) {
        return copies().anyMatch(copy -> copy.isNewerThan(revision));
    }

    /** Returns what the controller needs to confirm the metadata; empty if that is confirmed, or not compared yet. */
    public Optional<LogsReport> report() {
        return found.flatMap(directories -> MetadataRevision.unconfirmedIn(controller.image())
                .map(unconfirmed -> LogsReport.newBuilder()
                        .setUnconfirmedIndex(unconfirmed.index())
                        .setHasNewerMetadata(hasNewerThan(unconfirmed))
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
                && records.map(all -> all.stream().anyMatch(record -> isCopied(record, before)))
                        .orElse(true)) {
            writeIn(DELAY_MS + now.partitionCount() / PARTITIONS_PER_DELAY_MS);
        }
    }

    /** A restore elects the leaders again, and finds the producer ids and the uploads by itself. */
    private static boolean isCopied(MetadataRecord record, ClusterImage before) {
        return switch (record) {
            case MetadataRecord.PartitionRecord partition ->
                before.hostedPartition(partition.id())
                        .filter(known -> known.replicas().equals(partition.replicas()))
                        .isEmpty();
            case MetadataRecord.ProducerIdsRecord _, MetadataRecord.RemoteLogRecord _ -> false;
            default -> true;
        };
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
