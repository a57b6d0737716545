package io.lograft.broker.host;

import io.lograft.broker.cluster.BrokerSessionConfig;
import io.lograft.broker.log.directory.ArrivedLogs;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks all of the broker's log directories, and tracks which are usable. A directory that fails at startup or later
 * stays offline until the next restart. The broker continues as long as one is left. Thread-safe.
 */
public final class LockedLogDirectories implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LockedLogDirectories.class);

    private final List<LockedLogDirectory> opened;
    /** Directories that could not be opened, with the reason. */
    private final Map<ConfiguredLogDirectory, String> absent;

    private final Set<DirectoryId> failed = ConcurrentHashMap.newKeySet();

    private LockedLogDirectories(List<LockedLogDirectory> opened, Map<ConfiguredLogDirectory, String> absent) {
        this.opened = List.copyOf(opened);
        this.absent = Map.copyOf(absent);
    }

    /** Locks and surveys the directories one after the other, like {@link #open(BrokerId, List, Executor)}. */
    public static LockedLogDirectories open(BrokerId broker, List<ConfiguredLogDirectory> disks) throws IOException {
        return open(broker, disks, Runnable::run);
    }

    /**
     * Locks the directories, and surveys their folders. A log that was moved between them takes its checkpoints along.
     *
     * @param threads opens the directories, so that their disks can work at the same time
     * @throws IOException if one belongs to another broker, cluster or process, two have the same id, a folder has the
     *     name of another log or has come without its journal, or none can be used
     */
    public static LockedLogDirectories open(BrokerId broker, List<ConfiguredLogDirectory> disks, Executor threads)
            throws IOException {
        Map<ConfiguredLogDirectory, CompletableFuture<LockedLogDirectory>> openings = new LinkedHashMap<>();
        disks.forEach(disk -> openings.put(disk, openOn(threads, broker, disk)));
        List<LockedLogDirectory> opened = openings.values().stream()
                .map(opening -> opening.exceptionally(handledBelow -> null).join())
                .filter(Objects::nonNull)
                .toList();
        Map<ConfiguredLogDirectory, String> absent = new LinkedHashMap<>();
        try {
            for (ConfiguredLogDirectory disk : disks) {
                try {
                    requireSuccess(openings.get(disk));
                } catch (WrongLogDirectoryException
                        | LogDirectory.InUseException
                        | LogDirectory.MisplacedFolderException notOurs) {
                    throw notOurs;
                } catch (IOException unusable) {
                    LOG.error(
                            "log directory {} cannot be used, its replicas are offline: {}",
                            disk,
                            DiskFault.describe(unusable));
                    absent.put(disk, DiskFault.describe(unusable));
                }
            }
            checkTogether(opened);
            if (opened.isEmpty()) {
                throw new IOException("no log directory can be used: " + String.join("; ", absent.values()));
            }
            ArrivedLogs.followMoves(
                    opened.stream().map(LockedLogDirectory::arrivedLogs).toList());
            return new LockedLogDirectories(opened, absent);
        } catch (IOException refused) {
            opened.forEach(LockedLogDirectory::close);
            throw refused;
        }
    }

    private static CompletableFuture<LockedLogDirectory> openOn(
            Executor thread, BrokerId broker, ConfiguredLogDirectory disk) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return LockedLogDirectory.open(broker, disk);
                    } catch (IOException failed) {
                        throw new CompletionException(failed);
                    }
                },
                thread);
    }

    private static void requireSuccess(CompletableFuture<LockedLogDirectory> opening) throws IOException {
        if (opening.isCompletedExceptionally() && opening.exceptionNow() instanceof IOException failed) {
            throw failed;
        }
        opening.join();
    }

    private static void checkTogether(List<LockedLogDirectory> opened) throws WrongLogDirectoryException {
        Map<DirectoryId, LockedLogDirectory> byId = new LinkedHashMap<>();
        LockedLogDirectory first = null;
        for (LockedLogDirectory storage : opened) {
            LockedLogDirectory twin = byId.put(storage.directoryId(), storage);
            if (twin != null) {
                throw new WrongLogDirectoryException(
                        "log directories " + twin + " and " + storage + " have the same id " + storage.directoryId()
                                + ": one is a copy of the other; use only one of them (log.dirs)");
            }
            if (storage.clusterId().isEmpty()) {
                continue;
            }
            if (first != null && !first.clusterId().equals(storage.clusterId())) {
                throw new WrongLogDirectoryException("log directory " + first + " belongs to cluster "
                        + first.clusterId() + ", but " + storage + " to cluster " + storage.clusterId());
            }
            first = storage;
        }
    }

    /** Returns the directories that were opened, including those that have failed since. */
    public List<LockedLogDirectory> opened() {
        return opened;
    }

    /** Returns the directories that are open and have not failed. */
    public List<LockedLogDirectory> usable() {
        return opened.stream()
                .filter(storage -> !failed.contains(storage.directoryId()))
                .toList();
    }

    /** Returns true if the directory with this id is open and has not failed. */
    boolean isUsable(DirectoryId id) {
        return usable().stream().anyMatch(storage -> storage.directoryId().equals(id));
    }

    /** Returns true if all configured directories are usable. */
    public boolean isComplete() {
        return absent.isEmpty() && failed.isEmpty();
    }

    /** Number of directories that are configured and cannot be used. */
    public int offlineCount() {
        return absent.size() + failed.size();
    }

    /** Returns the paths of the directories that could not be opened. */
    List<String> absentPaths() {
        return absent.keySet().stream()
                .map(ConfiguredLogDirectory::toString)
                .sorted()
                .toList();
    }

    /** Names the directories that cannot be used; empty where there are none. */
    public String note() {
        List<String> offline = new ArrayList<>();
        absent.keySet().forEach(disk -> offline.add(disk.toString()));
        opened.stream()
                .filter(storage -> failed.contains(storage.directoryId()))
                .forEach(storage -> offline.add(storage.toString()));
        return offline.isEmpty() ? "" : "log directories offline: " + String.join(", ", offline);
    }

    /** The directories as a registration lists them. */
    public BrokerSessionConfig.Directories registration() {
        return new BrokerSessionConfig.Directories(
                usable().stream().map(LockedLogDirectory::directoryId).toList(), isComplete());
    }

    /** Directories that have failed since the start. */
    Set<DirectoryId> failed() {
        return new HashSet<>(failed);
    }

    /** Marks a directory as failed. Returns false if it was marked already. */
    boolean fail(DirectoryId id) {
        return failed.add(id);
    }

    /** Returns the cluster id, or an empty string if the broker has never joined a cluster. */
    public String clusterId() {
        return opened.stream()
                .map(LockedLogDirectory::clusterId)
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse("");
    }

    @Override
    public void close() {
        opened.forEach(LockedLogDirectory::close);
    }
}
