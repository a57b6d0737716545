package io.lograft.metadata.command;

import java.util.ArrayList;
import java.util.List;

/**
 * The state of a broker's log directories in the cluster metadata, as last reported by the broker.
 *
 * @param usable the directories that are online
 * @param full the usable directories that currently reject writes; their replicas can still be read
 * @param offline the directories that are still configured but have become unusable, and whose replicas may come back.
 *     A directory that returns stays in this list until the broker is unfenced, because the broker needs the entry to
 *     check whether the directory is an outdated copy. For that, the list also has the last ones that were removed
 */
public record BrokerDirectories(List<DirectoryId> usable, List<DirectoryId> full, List<Offline> offline) {

    /**
     * A log directory that its broker currently cannot use.
     *
     * @param lastUnfencedEpoch the last broker epoch that was unfenced while the directory was usable. A directory that
     *     returns with an older epoch is a stale copy
     * @param isRemoved it is no longer configured, so its replicas get other directories
     */
    public record Offline(DirectoryId id, long lastUnfencedEpoch, boolean isRemoved) {}

    /** Each replaced disk leaves an entry, so only the newest are kept. An older directory returns as an outdated copy. */
    private static final int REMOVED_MAX = 32;

    public BrokerDirectories {
        usable = usable.stream().sorted().distinct().toList();
        full = full.stream().filter(usable::contains).sorted().distinct().toList();
        offline = List.copyOf(offline);
    }

    /** Returns a state in which all directories are usable and none is full. */
    public static BrokerDirectories of(List<DirectoryId> usable) {
        return new BrokerDirectories(usable, List.of(), List.of());
    }

    /**
     * Returns true if a replica in that directory can be used. An unassigned directory counts as usable, because the
     * broker chooses one.
     */
    public boolean isUsable(DirectoryId directory) {
        return !directory.isAssigned() || usable.contains(directory);
    }

    /** Returns true if a replica in that directory can accept writes. */
    public boolean hasRoom(DirectoryId directory) {
        return directory.isAssigned() ? !full.contains(directory) : full.size() < usable.size() || usable.isEmpty();
    }

    /** Returns true if the replicas in the log directory cannot be used now, but may come back. */
    public boolean isOffline(DirectoryId directory) {
        return !usable.contains(directory)
                && offline.stream().anyMatch(known -> known.id().equals(directory) && !known.isRemoved());
    }

    /** Directories that cannot be used now, but may come back. */
    public List<DirectoryId> offlineIds() {
        return offline.stream().map(Offline::id).filter(this::isOffline).toList();
    }

    /** Returns the last broker epoch that was unfenced while this directory was usable. */
    public long lastUnfencedEpoch(DirectoryId directory, long brokerLastUnfencedEpoch) {
        return offline.stream()
                .filter(known -> known.id().equals(directory))
                .map(Offline::lastUnfencedEpoch)
                .findFirst()
                .orElse(brokerLastUnfencedEpoch);
    }

    /**
     * Returns the state after a new broker process has registered.
     *
     * @param now the directories that the new process can use
     * @param isComplete true if all configured directories are usable, so that a missing one was removed permanently
     * @param lastUnfencedEpoch the broker's last unfenced epoch before this registration
     */
    public BrokerDirectories afterRegistration(List<DirectoryId> now, boolean isComplete, long lastUnfencedEpoch) {
        List<DirectoryId> gone = usable.stream().filter(id -> !now.contains(id)).toList();
        List<Offline> known = afterReport(gone, List.of(), lastUnfencedEpoch).offline.stream()
                .map(each -> new Offline(
                        each.id(),
                        each.lastUnfencedEpoch(),
                        !now.contains(each.id()) && (isComplete || each.isRemoved())))
                .toList();
        List<Offline> removed = known.stream().filter(Offline::isRemoved).toList();
        List<Offline> forgotten = removed.subList(0, Math.max(0, removed.size() - REMOVED_MAX));
        return new BrokerDirectories(
                now,
                List.of(),
                known.stream().filter(each -> !forgotten.contains(each)).toList());
    }

    /** The state once the broker is unfenced: its usable directories have reported their losses. */
    public BrokerDirectories afterUnfencing() {
        return new BrokerDirectories(
                usable,
                full,
                offline.stream().filter(known -> !usable.contains(known.id())).toList());
    }

    /**
     * Returns the state after the broker has reported its failed and full directories.
     *
     * @param failed the directories that this broker process can no longer use
     * @param lastUnfencedEpoch the broker's last unfenced epoch
     */
    public BrokerDirectories afterReport(List<DirectoryId> failed, List<DirectoryId> nowFull, long lastUnfencedEpoch) {
        List<DirectoryId> left =
                usable.stream().filter(id -> !failed.contains(id)).toList();
        List<Offline> gone = new ArrayList<>(offline);
        for (DirectoryId id : usable) {
            boolean isKnown = gone.stream().anyMatch(known -> known.id().equals(id));
            if (failed.contains(id) && !isKnown) {
                gone.add(new Offline(id, lastUnfencedEpoch, false));
            }
        }
        return new BrokerDirectories(left, nowFull, gone);
    }
}
